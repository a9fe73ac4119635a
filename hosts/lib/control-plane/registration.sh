# shellcheck shell=bash
# Registration of the Node of a new master.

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
