# shellcheck shell=bash
# Gives a node a different version of Kubernetes, or different packages of the same version. `prepare` or `stage` puts
# the new programs next to the running ones, and `maintain` replaces the running ones.

[[ -v lib_node_upgrade ]] && return
readonly lib_node_upgrade=1
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/version.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/backup-files.sh"
. "$STEP_LIB/node/containerd.sh"
. "$STEP_LIB/node/drain.sh"
. "$STEP_LIB/node/host-check.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/kubectl.sh"
. "$STEP_LIB/node/kubelet-arguments.sh"
. "$STEP_LIB/node/kubelet-service.sh"
. "$STEP_LIB/node/kubelet.sh"
. "$STEP_LIB/node/node.sh"
. "$STEP_LIB/packages/containerd-upgrade.sh"
. "$STEP_LIB/packages/manager.sh"

# "FROM TO cordoned|open", while a node is being upgraded. The last word is the state of the node before.
readonly upgrade_marker=/var/lib/kubeadm-ha/upgrade
# On the first master, from the rehearsal of a rollback until that master is back, or the edit is taken back.
readonly rollback_marker=/var/lib/kubeadm-ha/upgrade.rollback
# "FROM TO": the last upgrade of this node that has ended.
readonly last_upgrade=/var/lib/kubeadm-ha/last-upgrade
# The new programs. The folder exists as soon as they are known to differ. Its file `digest` exists when all of them are
# there.
readonly staged=/usr/local/lib/kubeadm-ha-staged

installed_version() { kubelet --version | sed 's/^Kubernetes v//'; }

upgrade_begun() { [ -e "$upgrade_marker" ]; }

begun_version() { cut -d' ' -f2 "$upgrade_marker"; }

# Checks whether this host is a node with a different version than the configuration.
is_to_be_upgraded() { has_joined && [ "$(installed_version)" != "$KUBERNETES_VERSION" ]; }

# Checks whether an upgrade has stopped before it replaced anything, and the configuration has the previous version again.
is_taken_back() {
  upgrade_begun && [ "$(begun_version)" != "$KUBERNETES_VERSION" ] && [ "$(installed_version)" = "$KUBERNETES_VERSION" ] \
    && { [ "$ROLE" = worker ] || grep -qs "image: .*:v$KUBERNETES_VERSION\$" /etc/kubernetes/manifests/kube-apiserver.yaml; }
}

# Prints the version of this node, or that of an interrupted upgrade if it is newer.
newest_of_node() {
  {
    installed_version
    if upgrade_begun; then cut -d' ' -f1,2 "$upgrade_marker" | tr ' ' '\n'; fi
  } | newest_version
}

goes_back() { is_way_back "$(newest_of_node)" "$KUBERNETES_VERSION"; }

# Checks whether this node goes back, and upgrade.rollBackFrom allows that.
is_rolled_back() { [ -n "${ROLL_BACK_FROM:-}" ] && has_joined && goes_back && is_at_least "$ROLL_BACK_FROM" "$(newest_of_node)"; }

# Checks whether this node has begun to go back, and the configuration has the newer version again.
goes_forward_again() {
  upgrade_begun && is_way_back "$KUBERNETES_VERSION" "$(begun_version)" && grep -qs "^$KUBERNETES_VERSION " "$upgrade_marker"
}

# For components/nodes/upgradeGates.ts.
report_upgrade() { ! is_to_be_upgraded || report_from "$(installed_version)"; }

# Reports the last upgrade every time: the connection may have broken before the first report arrived.
report_last_upgrade() {
  local from to
  ! { read -r from to 2>/dev/null <"$last_upgrade" && [ "$to" = "$KUBERNETES_VERSION" ]; } || report_from "$from"
}

# report_from VERSION: leaves out the way back from an upgrade that has stopped, which the user's commands must not stop.
report_from() {
  [ "$1" = "$KUBERNETES_VERSION" ] || { [ -z "${ROLL_BACK_FROM:-}" ] && is_way_back "$1" "$KUBERNETES_VERSION"; } || echo "from=$1"
}

stage_upgrade() {
  run renice --priority 10 --pid $$ || true # the node is in use meanwhile
  note_activity "stages the packages and images of Kubernetes $KUBERNETES_VERSION"
  stage_packages "$staged"
  say "has staged the packages and images of Kubernetes $KUBERNETES_VERSION"
}

# Installs different packages of the same Kubernetes version, for example a new containerd. Pods keep running.
follow_packages() {
  if containerd_upgrade_due; then
    upgrade_containerd
    return
  fi
  [ -d "$staged" ] || return 0
  if [ ! -e "$staged/digest" ]; then stage_packages "$staged"; fi
  say "gets new packages of Kubernetes $KUBERNETES_VERSION"
  replace_kubelet true
  wait_for_upgraded_node
  unpin_former_images
}

# Refuses what kubeadm would refuse only after some nodes have been upgraded.
# Source: https://kubernetes.io/releases/version-skew-policy/
refuse_unsupported_upgrade() {
  local from to=$KUBERNETES_VERSION begun
  ! is_rolled_back || return 0
  if upgrade_begun && ! goes_forward_again; then
    begun=$(begun_version)
    # A later patch release may have the fix for what stopped the upgrade.
    { [ "$(minor_of "$begun")" = "$(minor_of "$to")" ] && ! is_way_back "$begun" "$to"; } || die "this node's upgrade to Kubernetes $begun has begun, and the configuration says $to" \
      "set kubernetesVersion to $begun and run 'pulumi up', which finishes it"
  fi
  is_to_be_upgraded || return 0
  from=$(installed_version)
  ! is_way_back "$from" "$to" \
    || die "this node runs Kubernetes $from, and the configuration says $to: only a master can go back, and only while another one still runs $to" \
      "set kubernetesVersion to $from"
  # A worker that was paused catches up at once: kubeadm only gives it the cluster's settings for kubelet.
  ! steps_over_minor "$from" "$to" || { [ "$ROLE" = worker ] && [ $(($(minor_of "$to") - $(minor_of "$from"))) -le 3 ]; } \
    || die "this node runs Kubernetes $from, and the configuration says $to: Kubernetes must be upgraded one minor version at a time" \
      "set kubernetesVersion to a release of 1.$(($(minor_of "$from") + 1)) first"
  refuse_cgroup_v1
}

refuse_cgroup_v1() {
  ! lacks_cgroup_v2 || grep -qs '^failCgroupV1: false$' /var/lib/kubelet/config.yaml \
    || die "the kernel of this node uses cgroup v1, and kubelet $KUBERNETES_VERSION would not start" \
      "boot the host with systemd.unified_cgroup_hierarchy=1; or set kubernetesVersion to $(installed_version) again, and kubeadm.kubeletConfiguration.failCgroupV1: false, and run 'pulumi up'; then upgrade"
}

# kubeadm wrote this argument until 1.34, and kubelet has ignored it. Since 1.35, kubelet does not start with it.
# `kubeadm upgrade` removes it, but on a master only after the new kubelet has started.
# Source: CHANGELOG-1.35 of Kubernetes
readonly former_argument='s/ *--pod-infra-container-image=[^ "]*//'

drop_former_argument() {
  [ "$(minor_of "$KUBERNETES_VERSION")" -lt 35 ] || sed -i "$former_argument" "$kubelet_arguments"
}

# A node gets new arguments only after its upgrade, and kubelet does not start if it no longer has one of them.
refuse_unknown_kubelet_arguments() {
  local unit error
  [ -x "$staged/bin/kubelet" ] || return 0 # an interrupted step has installed it
  # The upgrade also reloads the units, and so gives kubelet the drop-ins that systemd has not read yet.
  { run systemctl daemon-reload && unit=$(kubelet_unit); } || die "systemd does not tell which arguments kubelet gets" "see 'systemctl status kubelet' on this host; $then_repeat"
  error=$(rejection_by "$staged/bin/kubelet" "$(arguments_of "$unit" "/^KUBELET_KUBEADM_ARGS=/$former_argument")")
  [ -z "$error" ] || die "kubelet $KUBERNETES_VERSION would not start with the arguments of this host: $error" \
    "$(how_to_remove_argument "$unit" "$error"). If kubeletExtraArgs in the stack file has it, remove it there, too. Then run 'pulumi up' again"
}

# Also reverses the upgrade that has begun, if the configuration has the previous version again.
begin_upgrade() {
  local from former before
  ! upgrade_begun || [ "$(begun_version)" != "$KUBERNETES_VERSION" ] || return 0
  # Not staged yet if `pulumi up --target` has left out the step that does it.
  if [ ! -e "$staged/digest" ]; then stage_packages "$staged"; fi
  refuse_unknown_kubelet_arguments
  if upgrade_begun; then
    read -r former from before <"$upgrade_marker"
    is_way_back "$from" "$KUBERNETES_VERSION" || goes_forward_again || from=$former # a later patch release
  else
    from=$(installed_version)
    before=$(openness) || die "node $NODE_NAME cannot be read from the API server at $ENDPOINT"
  fi
  echo "$from $KUBERNETES_VERSION $before" >"$upgrade_marker.tmp"
  put_marker "$upgrade_marker"
  say "$(is_way_back "$from" "$KUBERNETES_VERSION" && echo goes back || echo begins its upgrade) from Kubernetes $from to $KUBERNETES_VERSION"
}

end_upgrade() {
  local from before
  read -r from _ before <"$upgrade_marker"
  reopen "$before"
  unpin_former_images
  remove_kubeadm_backups
  if ! goes_forward_again; then # otherwise, nothing was replaced
    echo "$from $KUBERNETES_VERSION" >"$last_upgrade.tmp"
    put_marker "$last_upgrade"
  fi
  rm -f "$rollback_marker" "$upgrade_marker" "$upgrade_marker.first"
}

upgrade_worker() {
  local former=/run/kubeadm-ha/former-kubelet.yaml
  mirror_file "$kubelet_settings" "$former"
  kubeadm_upgrade node
  if [[ -e $former && -n $(stale_checkpoints) ]]; then
    keep_copy "$former" "$kubelet_settings" # kubelet may restart during the drain, or after its failure
    drain_for_version
    write_kubelet_settings "$(new_kubeadm)"
  else
    drain_for_version
  fi
  replace_kubelet true
  wait_for_upgraded_node
}

# The newer version may have broken what a drain needs, so the way back does without. The pods that stay keep running.
drain_for_version() {
  if ! goes_back; then
    drain_node
  elif ! waiting_until "kubelet is healthy" within 60 steady 5 kubelet_healthy; then
    say "is not drained, because its kubelet does not run" # only kubelet can end pods
  elif keeps_pods; then
    say "is not drained, because its pods would not run elsewhere"
  else
    drain_node or-keep
  fi
}

keeps_pods() {
  local record
  record=$(drain_record) || exit 1
  [[ $record == *'"keepsPods":true'* ]]
}

# Each attempt of kubeadm to upgrade a master leaves the previous manifests.
remove_kubeadm_backups() { rm -rf /etc/kubernetes/tmp/kubeadm-*; }

# Prints the path of the new kubeadm. It is staged, installed, or between the two if put_in_place was interrupted.
new_kubeadm() { PATH=$staged/bin:/usr/local/bin/.new:$PATH type -P kubeadm; }

# kubeadm_upgrade apply|node [OPTION…]: runs the new kubeadm.
kubeadm_upgrade() {
  remove_kubeadm_backups
  keep_files
  begin_checkpoint_change
  say "runs kubeadm upgrade $1"
  run "$(new_kubeadm)" upgrade "$1" --config /run/kubeadm-ha/upgrade.yaml "${@:2}" || die "kubeadm upgrade $1 ended with status $?" \
    "fix the problem that the lines above show, then run 'pulumi up' again: it upgrades this node before any other. To go back, see docs/upgrades.md, If an upgrade stops"
  forget_kept_files
}

# replace_kubelet COMMAND: replaces the programs, and runs COMMAND last before kubelet starts again. Everything that can
# fail comes before COMMAND, because pods keep running until then.
replace_kubelet() {
  wait_for_other_installations
  note_activity "installs Kubernetes $KUBERNETES_VERSION, and restarts kubelet"
  run systemctl stop kubelet
  install_staged "$staged"
  run systemctl daemon-reload
  configure_containerd
  run systemctl stop kubelet # a package may have started it
  drop_former_argument
  delete_stale_checkpoints
  "$@"
  run systemctl start kubelet || die "kubelet $KUBERNETES_VERSION does not start" "$(see_journal kubelet)"
  wait_until 120 "kubelet is healthy" kubelet_healthy
}

wait_for_upgraded_node() {
  wait_until 180 "the Node has v$KUBERNETES_VERSION" node_is_upgraded
  wait_for_node 180
}

node_is_upgraded() {
  [ "$(kube --request-timeout=5s get node "$NODE_NAME" --output 'jsonpath={.status.nodeInfo.kubeletVersion}' 2>>"$STEP_LOG")" = "v$KUBERNETES_VERSION" ]
}
