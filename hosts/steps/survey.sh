# survey: runs before a recovery. Prints how current the data of this host's etcd member is, which API servers are ready, and
# which of the given ports this host reaches. Changes nothing, but starts a member whose restart kubelet delays (CrashLoopBackOff).
set -euo pipefail
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/etcd.sh"
. "$STEP_LIB/etcd/raft.sh"
. "$STEP_LIB/etcd/single-member.sh"
. "$STEP_LIB/load-balancer/nginx.sh"
. "$STEP_LIB/node/manifests.sh"

readonly node_settings=/etc/kubeadm-ha/host.conf balancer_settings=/etc/kubeadm-ha/load-balancer.conf
# Optional, one per line: "NAME HOST PORT" (cli/recover/allLost.ts).
readonly asked_ports=/run/kubeadm-ha/survey-ports

start_member() {
  end_lone_etcd
  run systemctl restart kubelet # ends the delay
}

tell_member() {
  local index
  if [ "${ETCD:-}" = external ]; then
    echo etcd=external
  elif [ ! -e "$etcd_manifest" ]; then
    echo etcd=none
  elif ! within 5 raft_metrics && ! { start_member && waiting_until "its etcd member runs" within 60 raft_metrics; }; then
    echo etcd=silent
  elif within 15 has_leader; then # members that have just started need a while to find one another
    index=$(raft_index)
    printf 'etcd=healthy\nmembers=%s\nindex=%s\n' "$(count_members)" "$index"
  else
    index=$(raft_index) # if this fails, 0 would make an older member look like the most current one
    printf 'etcd=no-quorum\nindex=%s\n' "$index"
  fi
}

tell_ready() { ! within 3 curl --silent --insecure --max-time 3 --output /dev/null --fail "https://$1/readyz" || echo "ready=$1"; }

# Tries all at once, because each dead host takes the whole time. The subshell waits only for these.
tell_listeners() (
  local name host port
  while read -r name host port; do
    if timeout 5 bash -c ": </dev/tcp/$host/$port" 2>/dev/null; then echo "listens=$name $host $port"; fi &
  done <"$asked_ports"
  wait
)

receive_files
if [ -e "$node_settings" ]; then
  . "$node_settings"
  tell_member
  tell_ready "$ENDPOINT"
  if [ "${ROLE:-}" = master ]; then tell_ready "$(api_server_address):$(api_server_port)"; fi # the endpoint's load balancer may be off
else
  echo etcd=none # a new host, or the load balancer's
fi
if [ -e "$balancer_settings" ]; then
  for back_end in $(back_ends_of "$nginx_conf"); do tell_ready "$back_end"; done
fi
if [ -e "$asked_ports" ]; then tell_listeners; fi
