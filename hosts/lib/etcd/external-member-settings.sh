# shellcheck shell=bash
# Updates the static pod of an existing etcd member to what kubeadm would write now, if the configuration names a
# version of etcd. Pulumi runs this on one member after another.
# Source: https://etcd.io/docs/latest/upgrades/upgrading-etcd/

[[ -v lib_external_member_settings ]] && return
readonly lib_external_member_settings=1
. "$STEP_LIB/control-plane/replace.sh"
. "$STEP_LIB/core/rollback.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/version.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/compatibility.sh"
. "$STEP_LIB/etcd/etcd.sh"
. "$STEP_LIB/etcd/external-member.sh"
. "$STEP_LIB/etcd/leadership.sh"
. "$STEP_LIB/etcd/quota.sh"
. "$STEP_LIB/etcd/snapshots.sh"
. "$STEP_LIB/node/kubelet.sh"
. "$STEP_LIB/node/manifests.sh"
. "$STEP_LIB/node/node.sh"
. "$STEP_LIB/node/static-pods.sh"
. "$STEP_LIB/packages/node-upgrade.sh"

backups["etcd_pod"]=$before_change/etcd.yaml
# The arguments of refuse_etcd_pod.
readonly new_member_settings=("the configured settings"
  "correct the setting that etcd's log names (/var/log/pods/kube-system_etcd-*/etcd on this host), then run 'pulumi up' again")

follow_member_settings() {
  render_pod
  if ! cmp -s "$wanted_manifests/etcd.yaml" "$static_pod"; then
    change_member
  elif is_changing etcd_pod; then
    refuse_second_manifests etcd
    confirm_change etcd_pod "${new_member_settings[@]}" # an interrupted step installed it, and kubelet would not start it again
  fi
  rm -rf "$wanted_manifests"
}

# A full member is changed only if its configured quota leaves room.
refuse_lasting_alarm() {
  local pod=$static_pod quota
  is_full || return 0
  if [ -n "${ETCD_VERSION:-}" ]; then
    render_pod
    pod=$wanted_manifests/etcd.yaml
  fi
  quota=$(argument "$pod" quota-backend-bytes | tail -n 1)
  refuse_small_quota "${quota:-$default_quota}"
}

# Uses the initial cluster that the member was created with: etcd reads it only while it has no data.
render_pod() {
  copy_present_files "$wanted_manifests"
  member_configuration "$(argument "$static_pod" initial-cluster-state)" "$(argument "$static_pod" initial-cluster)"
  KUBEADM_INIT_DRYRUN_DIR=$wanted_manifests run kubeadm init phase etcd local --config /run/kubeadm-ha/etcd.yaml --dry-run \
    || die "kubeadm could not write etcd's static pod"
}

# The member keeps running while kubelet restarts, unless kubelet's minor version has changed since its last restart.
follow_member_kubelet_settings() {
  local wanted=/etc/kubeadm-ha/etcd-kubelet.yaml
  ! cmp -s "$wanted" "$kubelet_settings" || return 0
  refuse_while_another_member_is_dead
  say "kubelet gets new settings"
  begin_change kubelet
  move_leadership_away || die "etcd's leadership could not be handed over"
  install -m 0644 "$wanted" "$kubelet_settings"
  try_kubelet_settings
  wait_until 120 "this host's etcd answers for 10 s" steady 10 own_member_serves
  end_change kubelet
}

refuse_unsupported_etcd() {
  local from to
  from=$(etcd_version_in "$static_pod") to=$(etcd_version_in "$wanted_manifests/etcd.yaml")
  ! is_way_back "$from" "$to" \
    || die "this member runs etcd $from, and the configuration makes it $to: its data cannot be downgraded" "set etcd.version to $from"
  ! steps_over_minor "$from" "$to" \
    || die "this member runs etcd $from, and the configuration makes it $to: etcd must be upgraded one minor version at a time" "set etcd.version to a release in between first"
  ! too_old_beside "$from" "$to" \
    || die "this member runs etcd $from, and the configuration makes it $to: members older than $oldest_beside_37 cannot run beside it" \
      "set etcd.version to $oldest_beside_37-0 and run 'pulumi up', then set it to $to-0 and run it again"
  warn_of_missing_fixes "$from" "$to"
}

change_member() {
  local allowed_losses=''
  # An unfinished change can be reverted to the version that the member had before it.
  if is_changing etcd_pod; then allowed_losses=version; else refuse_unsupported_etcd; fi
  inspect_wanted_files
  have_image "$(image_in "$wanted_manifests/etcd.yaml")"
  refuse_while_another_member_is_dead
  say "updates its etcd from $(etcd_version_in "$static_pod") to $(etcd_version_in "$wanted_manifests/etcd.yaml"), with the configured settings"
  keep_member_snapshot
  replace_control_plane_files etcd_pod "${new_member_settings[@]}" replace_pod
}

replace_pod() {
  local before
  move_leadership_away || die "etcd's leadership could not be handed over"
  before=$(etcd_container)
  put_wanted_files
  waiting_until "its etcd member has restarted" within 240 etcd_restarted "$before" || refuse_etcd_pod "${new_member_settings[@]}"
}

save_etcd_pod() { keep_copy "$static_pod" "${backups[etcd_pod]}"; }

# kubelet restarts it. The data may have been moved since an interruption.
restore_etcd_pod() { ! has_other_data_than "${backups[etcd_pod]}" && put_manifest "${backups[etcd_pod]}" && { waiting_until "its etcd member answers" within 120 own_member_serves || true; }; }

verify_etcd_pod() { waiting_until "its etcd member answers with the new settings" within 120 member_follows_manifest; }

member_follows_manifest() { runs_manifest etcd && steady 10 own_member_serves; }

mend_etcd_pod() {
  ! waiting_until "its etcd member answers" within 60 own_member_serves || return 0
  say "its etcd does not answer after an interrupted change; restores the previous static pod"
  roll_back etcd_pod || true
}

# refuse_etcd_pod CHANGE ADVICE
refuse_etcd_pod() {
  say "its etcd does not become healthy; restores the previous static pod"
  roll_back etcd_pod || die "etcd is healthy neither with $1 nor with the previous ones" "$(see_log etcd)"
  die "etcd does not become healthy with $1; the previous ones are restored, and no other member was changed" "$2"
}

keep_member_snapshot() {
  local version
  version=$(etcd_version_in "$wanted_manifests/etcd.yaml")
  if [ "$(etcd_version_in "$static_pod")" != "$version" ]; then keep_snapshot "before-etcd-$version"; fi
}
