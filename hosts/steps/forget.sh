# forget: removes a lost node from the cluster: first its etcd member, then its Node. Runs on a master, which may not
# have joined yet. Never connects to the lost host, and refuses to remove one that runs, unless its identity was
# revoked. It also removes the Node of a worker that has got a new disk.
# Source: https://etcd.io/docs/latest/op-guide/runtime-configuration/ (replace a failed member)
set -euo pipefail
. "$STEP_LIB/control-plane/revoked-node.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/etcd.sh"
. "$STEP_LIB/node/kubectl.sh"
. /etc/kubeadm-ha/host.conf

readonly whom=/run/kubeadm-ha/forget.conf

is_down() {
  local ready
  ready=$(kube --request-timeout=30s get node "$LOST_NODE" --ignore-not-found --output "jsonpath={.status.conditions[?(@.type=='Ready')].status}") || return 2
  [ "$ready" != True ]
}

refuse_living() {
  if [ "${REBUILT:-no}" = yes ]; then
    say "waits until the cluster has noticed that the former machine of $LOST_NODE is gone"
    within 120 is_down || true
  fi
  is_down && return
  [ $? = 1 ] || die "the Node $LOST_NODE cannot be read from the API server at $ENDPOINT"
  if etcd_runs; then refuse_present_alarm; fi # without writes, the Node of a dead host stays Ready
  [ "${REBUILT:-no}" != yes ] || die "$LOST_NODE has a new instance, but the kubelet of its node still runs" \
    "give the new machine a new name: then it joins, and $LOST_NODE is drained and leaves; if it is the same disk, remove 'instance' of $LOST_NODE for one run"
  die "$LOST_NODE is declared lost, but its node is Ready" \
    "if the host has just gone down, wait a minute and run 'pulumi up' again; if it runs, remove its whole entry instead: then it leaves by itself; if the entry has a new machine already, switch the former one off"
}

trap 'rm -f "$whom" && remove_identity' EXIT
receive_files
. "$whom"
if [ "${REVOKED:-no}" = yes ]; then
  name_readable_secrets
  run kube --request-timeout=30s delete node "$LOST_NODE" --ignore-not-found || die "the Node $LOST_NODE could not be deleted"
  delete_pods_of_revoked
else
  refuse_living
fi
if [ "$ETCD" = stacked ] && [ "${REBUILT:-no}" != yes ]; then
  find_etcd
  forget_member "$LOST_NODE" "$LOST_ADDRESS"
fi
run kube --request-timeout=30s delete node "$LOST_NODE" --ignore-not-found || die "the Node $LOST_NODE could not be deleted"
say "$LOST_NODE is removed from the cluster"
