# shellcheck shell=bash
# Registration of the Node of a master.

[[ -v lib_registration ]] && return
readonly lib_registration=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/node.sh"

# register_promptly COMMAND…: runs `kubeadm init` or `kubeadm join`, and restarts kubelet as soon as this host's API
# server answers. kubelet cannot register the Node earlier. Without the restart it would wait before it tries again: up
# to 7 s for the Node, and then up to 20 s for the CSINode, without which the Node is not Ready.
# Source: kubelet's registerWithAPIServer (pkg/kubelet/kubelet_node_status.go) and initializeCSINode
#         (pkg/volume/csi/csi_plugin.go)
register_promptly() {
  local restart status=0
  { within 1200 api_server_ready && run systemctl restart kubelet; } &
  restart=$!
  "$@" || status=$?
  [ "$status" = 0 ] || kill "$restart" 2>/dev/null || true
  wait "$restart" || true
  return "$status"
}

# mark_as_master KUBECTL: kubelet creates a missing Node without the labels and taints of a master, so it would take any
# pod, and steps would not count it. The cluster runs without them, so a failure does not end the step.
mark_as_master() {
  local masters
  ! grep -qs 'mark-control-plane$' /etc/kubeadm-ha/{kubeadm,join}.yaml || return 0 # in skipPhases
  masters=$("$1" --request-timeout=30s get nodes --selector node-role.kubernetes.io/control-plane --output name 2>>"$STEP_LOG") || return 0
  ! grep -qxF "node/$NODE_NAME" <<<"$masters" || return 0
  local mark=(kubeadm init phase mark-control-plane --config /etc/kubeadm-ha/kubeadm.yaml)
  say "gives its Node the labels and taints of a master again"
  { within 30 is_registered && run "${mark[@]}"; } \
    || say "its Node could not be marked as a master, and takes any pod; run on this host: ${mark[*]}"
}
