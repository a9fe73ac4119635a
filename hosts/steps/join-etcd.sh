# join-etcd [GENERATION]: adds this host to the external etcd, first as a learner. It votes when it has caught up.
# Source: https://etcd.io/docs/latest/op-guide/runtime-configuration/
set -euo pipefail
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/compatibility.sh"
. "$STEP_LIB/etcd/etcd.sh"
. "$STEP_LIB/etcd/external-member.sh"
. "$STEP_LIB/etcd/learner.sh"
. "$STEP_LIB/node/foreign-files.sh"
. "$STEP_LIB/node/identity.sh"
. /etc/kubeadm-ha/host.conf
. "$STEP_LIB/maintenance/markers.sh"

# Prints the version of etcd that kubeadm will run here.
own_version() { kubeadm config images list --config /etc/kubeadm-ha/etcd.yaml 2>>"$STEP_LOG" | sed -n 's/.*\/etcd:v\?\([0-9.]*\).*/\1/p'; }

add_member() { added=$(etcdctl member add "$NODE_NAME" --learner --peer-urls="https://$ETCD_ADDRESS:2380"); }

receive_file
decide
if [ "$action" = keep ]; then
  wait_for_member 120 "etcd is healthy"
  report_round
  say "is a member of etcd"
  exit 0
fi
receive_files
ask_peers
if ! attempt_finished; then
  if attempt_cut_off; then clear_member; fi
  claim_etcd_data
  remove_own_member # a learner that an interrupted join has left would block every new member
  refuse_dead_member
  refuse_older_members "$(own_version)"
  mark_attempt begun
  say "joins etcd as a learner"
  # For some seconds after a member was added, etcd accepts no other.
  wait_until 60 "etcd accepts the new member" add_member
  run_member existing "$(initial_cluster_in "$added")"
  mark_attempt finished
fi
# An earlier attempt may have stopped kubelet, or left it pausing between two starts of etcd.
if etcd_runs; then run systemctl start kubelet; else run systemctl restart kubelet; fi
waiting_until "the learner has caught up and votes" within 120 promote_own_member || promote_without_kubelet || refuse_stalled_learner
etcd_endpoints=https://127.0.0.1:2379
wait_for_member 60 "etcd is healthy"
restrict_files
skip_round "$@"
report_round
mark_joined
rm -f "$peers_file"
say "is a member of etcd"
