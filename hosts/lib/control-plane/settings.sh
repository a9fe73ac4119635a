# shellcheck shell=bash
# Updates the control plane of an existing master to the present configuration: manifests, certificates, kubeadm's
# ConfigMaps.
# Source: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-reconfigure/

[[ -v lib_settings ]] && return
readonly lib_settings=1
. "$STEP_LIB/certificates/external-ca.sh"
. "$STEP_LIB/certificates/renewal.sh"
. "$STEP_LIB/certificates/sans.sh"
. "$STEP_LIB/control-plane/backup-manifests.sh"
. "$STEP_LIB/control-plane/ca-rotation.sh"
. "$STEP_LIB/control-plane/files.sh"
. "$STEP_LIB/control-plane/kubeadm-phase.sh"
. "$STEP_LIB/control-plane/node-restriction.sh"
. "$STEP_LIB/control-plane/present-configuration.sh"
. "$STEP_LIB/control-plane/restart.sh"
. "$STEP_LIB/core/rollback.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/version.sh"
. "$STEP_LIB/etcd/compatibility.sh"
. "$STEP_LIB/node/manifests.sh"
. "$STEP_LIB/node/static-pods.sh"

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
  local changed='' due=no
  if certificates_due; then due=yes; fi
  if [ "${ADOPTED:-no}" != yes ]; then
    complete_configuration
    render_manifests
    refuse_hidden_changes
    changed=$(changed_manifests "$manifests")
    if control_plane_files_differ; then changed+="${changed:+$'\n'}files"; fi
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
  say "its etcd stays at $present, which is newer than $wanted"
  use_etcd "$(image_in "$manifests/etcd.yaml" | sed -n 's/.*\/etcd://p')"
}

# render CONFIGURATION PHASE…: writes the manifests that kubeadm would write. Refuses those that would lose NodeRestriction.
render() {
  mkdir -p "$wanted_manifests"
  KUBEADM_INIT_DRYRUN_DIR=$wanted_manifests kubeadm_phase "$1" "${@:2}" --dry-run
  if restricts_nodes "$manifests"; then refuse_without_node_restriction "$wanted_manifests"; fi
}

# Refuses a second file only for a pod that changes, or that an interrupted step has changed.
refuse_hidden_changes() {
  local component
  for component in $(changed_manifests "$manifests" && if is_changing manifests; then changed_manifests "$kept_manifests"; fi); do
    refuse_second_manifests "$component"
  done
}

# change_control_plane NAMES yes|no: "yes" also renews the certificates.
change_control_plane() {
  if grep -qx etcd <<<"$1"; then refuse_older_members "$(etcd_version_in "$wanted_manifests/etcd.yaml")"; fi
  say "its control plane gets new settings: $(tr '\n' ' ' <<<"${1:-those of an interrupted change}")"
  begin_change manifests
  if [ "$2" = yes ]; then restart_control_plane renew_and_replace; else restart_control_plane replace_manifests; fi
  confirm_change manifests "the configured settings" \
    "correct the setting that the lines above report, under kubeadm.clusterConfiguration or in a patch, then run 'pulumi up' again"
}

renew_and_replace() {
  renew_certificates
  replace_manifests
}

replace_manifests() {
  place_control_plane_files "$wanted_control_plane_files"
  put_wanted_manifests
}

# refuse_manifests CHANGE ADVICE
refuse_manifests() {
  local ill words
  ill=$(ill_components)
  words=$(words_of "$ill" && stale_pods 2>>"$STEP_LOG" | sed 's/$/: no container runs with the image and the arguments of its manifest/')
  say "its control plane does not become healthy; restores the previous manifests"
  roll_back manifests || die "the control plane is healthy neither with $1 nor with the previous manifests" \
    "$(see_log "$(head -n 1 <<<"${ill:-kube-apiserver}")")"
  log_line "last lines of the containers' logs:"$'\n'"$words"
  die "the control plane does not become healthy with $1 (look at: $(paste -sd ' ' <<<"${ill:-all of it}")); the previous manifests are restored, and no other master was changed" "$2"
}

# Uploads the configuration for joining nodes and for the next upgrade. A separate step (follow-addons) updates
# kubeadm's add-ons.
tell_cluster() {
  (kubeadm_phase "$present_configuration" upload-config all) && return
  if [ "$ETCD" = stacked ]; then refuse_present_alarm; fi
  exit 1
}
