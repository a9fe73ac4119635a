# defragment: defragments this host's etcd member, after the compaction up to REVISION. The member answers no request
# meanwhile, so its clients move to the others first. `npm run defragment` runs this on one host after another.
# Prints the new size of the database in bytes.
set -euo pipefail
. /etc/kubeadm-ha/host.conf
. "$STEP_LIB/control-plane/restart.sh"
. "$STEP_LIB/control-plane/traffic.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/defragmentation.sh"
. "$STEP_LIB/etcd/leadership.sh"
. "$STEP_LIB/etcd/restart-lock.sh"
. "$STEP_LIB/node/manifests.sh"
. "$STEP_LIB/node/node.sh"

finish() {
  end_guard
  start_stopped_kubelet
  unblock_clients
}

# kubelet would start the API server again, and kill a member that fails its liveness probe for two minutes.
stop_kubelet() { run systemctl stop kubelet || die "kubelet could not be stopped"; }

start_kubelet() { run systemctl start kubelet || die "kubelet does not start" "$(see_journal kubelet)"; }

hand_over() { move_leadership_away || die "etcd's leadership could not be handed over"; }

# Sets `unready` to the first master whose API server is not.
other_api_servers_ready() {
  local peer
  while read -r _ unready _ peer _; do
    answers "${peer%:*}:$(api_server_port)/readyz" || return 1
  done < <(voters . "$NODE_NAME")
}

keeps_quorum_in_restart() { [ "$(voters 'healthy|alarm' | wc -l)" -gt "$(quorum_of "$(voters . | wc -l)")" ]; }

# The API server of a master is the only client of its member.
move_clients_of_master() {
  waiting_until "the other API servers are ready" within 60 other_api_servers_ready \
    || die "the API server of $unready is not ready, and this host's would be down as well" "$(bring_back "$unready"); $then_repeat"
  say "stops its API server while its etcd pauses"
  start_guard
  stop_kubelet
  stop_api_server
  hand_over
}

# API servers ignore that a member reports a defragmentation (https://github.com/kubernetes/kubernetes/issues/124763), and a
# connection that is cut loses its writes. A member that shuts down answers these first, and asks its clients to leave.
move_clients_of_external_member() {
  local before
  say "restarts its etcd, and accepts no clients while it pauses"
  hand_over
  turn_away || die "the packet rule that keeps clients away could not be set" "install nftables or iptables on this host, then run the same command again"
  before=$(etcd_container)
  stop_containers_of 30 etcd
  wait_until 120 "this host's etcd has restarted" etcd_restarted "$before"
  stop_kubelet
}

# An API server may have to write when it starts, and must not hold up the end of an alarm that has come meanwhile.
serves_again() { own_member_serves && { [ "$ROLE" = etcd ] || control_plane_healthy || is_full; }; }

trap finish EXIT
receive_files
. /run/kubeadm-ha/defragment.conf
hold_restart_lock
require_other_members
compact_to "$REVISION"
require_room_for_copy
# Load balancers and API servers come back to this host before the next one pauses.
seconds_to_return=10
if [ "$ROLE" = etcd ] && ! keeps_quorum_in_restart; then
  hand_over # kubelet keeps running: after an upgrade, its next start restarts etcd
elif is_full || [ "$(voters . | wc -l)" = 1 ]; then
  hand_over
  stop_kubelet
  if [ "$ROLE" = master ]; then seconds_to_return=2; fi
elif [ "$ROLE" = master ]; then
  move_clients_of_master
else
  move_clients_of_external_member
fi
say "defragments its etcd"
defragment_member
if [ "$ROLE" = etcd ]; then unblock_clients; fi
start_kubelet
wait_until 300 "this host serves again" steady "$seconds_to_return" serves_again
database=$(own_database) || exit 1
echo "${database%% *}"
