# shellcheck shell=bash
# etcd on stacked masters. It is asked through this host's own member or, if there is none, through another master's pod
# (lib/node/kubectl.sh).

[[ -v lib_etcd ]] && return
readonly lib_etcd=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/etcdctl.sh"
. "$STEP_LIB/etcd/members.sh"
. "$STEP_LIB/node/kubectl.sh"

# Finds a member to ask through: this host's own, else another master's.
find_etcd() { etcd_runs || find_etcd_elsewhere; }

# Finds another master's member through the API server, because this host's own may answer with old data or not at all.
# Right after the initialization, no pod is listed yet.
find_etcd_elsewhere() {
  waiting_until "the etcd member of another master answers" within 60 choose_member || die "no etcd member of another master answers through the API server at $ENDPOINT (asked last: ${etcd_pod:-none})" \
    "if etcd has lost its quorum, start the masters that are down; else follow the advice of 'npx kubeadm-ha status'; then run 'pulumi up' again"
}

# What the member has answered that find_etcd_elsewhere has found. Each question starts a process in a pod.
found_members=''

choose_member() {
  local pod
  for pod in $(etcd_pods); do
    [ "$pod" != "etcd-$NODE_NAME" ] || continue
    etcd_pod=$pod
    ! found_members=$(list_members) || return 0
  done
  return 1
}

etcd_pods() {
  kube --request-timeout=10s --namespace kube-system get pods \
    --selector component=etcd,tier=control-plane --output jsonpath='{.items[*].metadata.name}' 2>>"$STEP_LOG"
}
