# shellcheck shell=bash
# Replaces containerd 1.x of an adopted node by 2.x, if 'containerd: { upgrade: true }' is set. The node is drained and
# all its containers are removed, so that 2.x takes over no containers of 1.x.
# Source: https://kubernetes.io/docs/tasks/administer-cluster/safely-drain-node/

[[ -v lib_containerd_upgrade ]] && return
readonly lib_containerd_upgrade=1
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/containerd-config.sh"
. "$STEP_LIB/node/containerd-version.sh"
. "$STEP_LIB/node/containerd.sh"
. "$STEP_LIB/node/drain.sh"
. "$STEP_LIB/node/kubectl.sh"
. "$STEP_LIB/node/node.sh"
. "$STEP_LIB/packages/node-upgrade.sh"
if [ "${ROLE:-}" = master ]; then
  . "$STEP_LIB/control-plane/restart.sh"
fi

# Exists during the upgrade. Holds the previous state of the node: "cordoned" or "open".
readonly containerd_upgrade_marker=/var/lib/kubeadm-ha/containerd-upgrade

containerd_upgrade_due() { containerd_is_old || [ -e "$containerd_upgrade_marker" ]; }

# Without the setting, no step would finish the upgrade.
refuse_unfinished_containerd_upgrade() {
  [ ! -e "$containerd_upgrade_marker" ] || [ "$CONTAINERD_UPGRADE" = yes ] || die "the upgrade of containerd on this node was interrupted" \
    "set 'containerd: { upgrade: true }' again and run 'pulumi up'; remove it when that has succeeded"
}

upgrade_containerd() {
  if containerd_is_old || ! imports_own_config "$containerd_config"; then
    stage_packages "$staged"
    begin_containerd_upgrade
    drain_node
    if [ "$ROLE" = master ]; then
      restart_control_plane replace_containerd
    else
      run systemctl stop kubelet
      replace_containerd
      run systemctl start kubelet || die "kubelet does not start" "$(see_journal kubelet)"
    fi
  fi
  wait_until 120 "kubelet is healthy" kubelet_healthy
  if [ "$ROLE" = master ]; then wait_for_control_plane; fi
  wait_until 180 "the Node is Ready with containerd $(containerd_version)" node_has_containerd
  reopen "$(cat "$containerd_upgrade_marker")"
  rm -f "$containerd_upgrade_marker"
}

begin_containerd_upgrade() {
  [ ! -e "$containerd_upgrade_marker" ] || return 0
  openness >"$containerd_upgrade_marker.tmp" || die "node $NODE_NAME cannot be read from the API server at $ENDPOINT"
  put_marker "$containerd_upgrade_marker"
  say "is upgraded from containerd $(containerd_version)"
}

# Called while kubelet is stopped.
replace_containerd() {
  remove_pods
  install_staged "$staged"
  hash -r # the programs may be in a different folder now
  run systemctl daemon-reload
  run systemctl stop kubelet # a package may have started it
  configure_containerd
}

node_has_containerd() {
  [ "$(kube --request-timeout=5s get node "$NODE_NAME" --output \
    'jsonpath={.status.nodeInfo.containerRuntimeVersion} {.status.conditions[?(@.type=="Ready")].status}' 2>>"$STEP_LOG")" = "containerd://$(containerd_version) True" ]
}
