# shellcheck shell=bash
# Updates the control plane of an existing master to the present configuration: manifests, certificates, kubeadm's
# ConfigMaps.
# Source: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-reconfigure/

[[ -v lib_settings ]] && return
readonly lib_settings=1
. "$STEP_LIB/certificates/external-ca.sh"
. "$STEP_LIB/certificates/renewal.sh"
. "$STEP_LIB/certificates/sans.sh"
. "$STEP_LIB/control-plane/applied-settings.sh"
. "$STEP_LIB/control-plane/backup-manifests.sh"
. "$STEP_LIB/control-plane/ca-rotation.sh"
. "$STEP_LIB/control-plane/encryption.sh"
. "$STEP_LIB/control-plane/files.sh"
. "$STEP_LIB/control-plane/kubeadm-phase.sh"
. "$STEP_LIB/control-plane/node-restriction.sh"
. "$STEP_LIB/control-plane/present-configuration.sh"
. "$STEP_LIB/control-plane/replace.sh"
. "$STEP_LIB/control-plane/restart.sh"
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/edits.sh"
. "$STEP_LIB/core/rollback.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/version.sh"
. "$STEP_LIB/etcd/compatibility.sh"
. "$STEP_LIB/node/manifests.sh"
. "$STEP_LIB/node/static-pods.sh"
. "$STEP_LIB/packages/node-upgrade.sh"

maintain_control_plane() {
  if [ "${ADOPTED:-no}" = yes ]; then
    follow_settings
  elif is_ca_external; then
    stand_in_for_super_admin
    follow_settings
    remove_stand_in
  elif trusts_two && ! rotation_begun; then
    if [ ! -s "$present_pki/signing-ca.crt" ]; then put_shared signing-ca.crt; fi
    follow_settings
    follow_shared_pki
  else
    follow_shared_pki
    follow_settings
    trusts_two || rm -f "$present_pki/signing-ca.crt"
  fi
}

follow_settings() {
  local changed='' due=no allowed_losses=''
  if certificates_due; then due=yes; fi
  if [ "${ADOPTED:-no}" != yes ]; then
    complete_configuration
    render_manifests
    reconcile_edits
    allowed_losses=$(losses_in_stack)
    refuse_hidden_changes
    inspect_wanted_files # before the certificates change
    changed=$(changed_manifests "$manifests")
    if control_plane_files_differ "$wanted_manifests/files"; then changed+="${changed:+$'\n'}files"; fi
    follow_names
  elif is_changing manifests && control_plane_healthy; then
    end_change manifests # of an interrupted update of etcd
  fi
  if [ -n "$changed" ] || { [ "${ADOPTED:-no}" != yes ] && is_changing manifests; }; then
    change_control_plane "$changed" "$due"
  elif [ "$due" = yes ]; then
    say "renews its certificates, the first of which expires at $(date_of "$(first_end)"), and restarts its control plane"
    restart_control_plane renew_certificates
    wait_for_control_plane
  fi
  if [ "${ADOPTED:-no}" != yes ]; then
    tell_cluster
  fi
}

# Edits by hand stay until the stack has new settings for this master. An edit that the stack has too is none any more.
reconcile_edits() {
  local file wanted
  while IFS= read -r file; do
    is_edited "$file" || continue
    wanted=$(copy_in "$wanted_manifests" "$file")
    if has_wanted_settings "$file"; then
      forget_edit "$file"
    elif ! has_new_settings; then
      say "leaves $file as it is, which was edited by hand"
      if [ -e "$file" ]; then copy_with_folders 0600 "$file" "$wanted"; else rm -f "$wanted"; fi
    fi
  done < <(replaceable_files)
}

# Prints "keys" if the API server has only keys from the stack: then new settings that lack one ask for just that. Those of the
# setting `encryption` have their own guard (encryption.sh).
losses_in_stack() {
  local running file
  [ "${ADOPTED:-no}" != yes ] && has_new_settings && running=$(running_container kube-apiserver) || return 0
  file=$(key_file "$running")
  ! is_edited "$file" || return 0
  if [[ $file == "$encryption" || $file == "$(wanted_key_file "$wanted_manifests")" ]] || ! is_edited "$manifests/kube-apiserver.yaml"; then echo keys; fi
}

# Runs in `prepare`, on all masters before the first of them changes. It needs no API server, and uses the installed kubeadm,
# which may not accept the settings for a new version. `maintain` then has the same guards.
inspect_new_settings() {
  local allowed_losses
  [ "${ADOPTED:-no}" != yes ] && has_new_settings && { [ -s "$edits" ] || has_moved_data; } || return 0
  with_present_members <"$kubeadm_configuration" | with_present_address \
    | sed "s/^kubernetesVersion: .*/kubernetesVersion: v$(installed_version)/" >"$present_configuration"
  if (trap remove_stand_in EXIT && { ! is_ca_external || stand_in_for_super_admin; } && render_manifests) 2>>"$STEP_LOG"; then
    allowed_losses=$(losses_in_stack)
    inspect_wanted_files
    announce_revert /var/lib/kubelet/config.yaml
    announce_revert /etc/containerd/kubeadm-ha.toml
  fi
  rm -f "$STEP_REASON"
}

follow_names() {
  local certificate certificates=(apiserver)
  if is_ca_external; then
    follow_given_names
    return
  fi
  if [ "$ETCD" = stacked ]; then certificates+=(etcd-server etcd-peer); fi
  for certificate in "${certificates[@]}"; do follow_names_in "$present_configuration" "$certificate"; done
}

render_manifests() {
  rm -rf "$wanted_manifests"
  render "$present_configuration" control-plane all
  add_control_plane_files "$wanted_manifests/files"
  if [ "$ETCD" = stacked ]; then
    render "$present_configuration" etcd local
    keep_newer_etcd
  fi
}

# As with kubeadm, an etcd that is newer than the configured one stays.
keep_newer_etcd() {
  local present wanted
  present=$(etcd_version_in "$manifests/etcd.yaml") wanted=$(etcd_version_in "$wanted_manifests/etcd.yaml")
  is_way_back "$present" "$wanted" || return 0
  say "keeps etcd $present, which is newer than kubeadm's $wanted"
  use_etcd "$(image_in "$manifests/etcd.yaml" | sed -n 's/.*\/etcd://p')"
}

# render CONFIGURATION PHASE…: writes the manifests that kubeadm would write. Refuses those that would lose NodeRestriction.
render() {
  mkdir -p "$wanted_manifests"
  KUBEADM_INIT_DRYRUN_DIR=$wanted_manifests kubeadm_phase "$1" "${@:2}" --dry-run
  if restricts_nodes "$manifests"; then refuse_without_node_restriction "$wanted_manifests"; fi
}

# Refuses a second file for a pod that an interrupted step has changed.
refuse_hidden_changes() {
  local component
  is_changing manifests || return 0
  for component in $(changed_manifests "$kept_manifests"); do refuse_second_manifests "$component"; done
}

# change_control_plane NAMES yes|no: "yes" also renews the certificates.
change_control_plane() {
  local replace=put_wanted_files
  if [ "$2" = yes ]; then replace=renew_and_replace; fi
  if grep -qx etcd <<<"$1"; then refuse_older_members "$(etcd_version_in "$wanted_manifests/etcd.yaml")"; fi
  say "its control plane gets new settings: $(tr '\n' ' ' <<<"${1:-those of an interrupted change}")"
  replace_control_plane_files manifests "the configured settings" \
    "correct the setting that the lines above report, under kubeadm.clusterConfiguration or in a patch, then run 'pulumi up' again" \
    restart_control_plane "$replace"
}

renew_and_replace() {
  renew_certificates
  put_wanted_files
}

# Uploads the configuration for joining nodes and for the next upgrade. A separate step (follow-addons) updates
# kubeadm's add-ons.
tell_cluster() {
  (kubeadm_phase "$present_configuration" upload-config all) && return
  if [ "$ETCD" = stacked ]; then refuse_present_alarm; fi
  exit 1
}
