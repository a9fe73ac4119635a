# shellcheck shell=bash
# Upgrades a master in one restart. kubeadm would restart one static pod after another, and etcd while the API server
# still serves requests.

[[ -v lib_upgrade ]] && return
readonly lib_upgrade=1
. "$STEP_LIB/certificates/external-ca.sh"
. "$STEP_LIB/certificates/renewal.sh"
. "$STEP_LIB/control-plane/backup-manifests.sh"
. "$STEP_LIB/control-plane/files.sh"
. "$STEP_LIB/control-plane/present-configuration.sh"
. "$STEP_LIB/control-plane/replace.sh"
. "$STEP_LIB/control-plane/restart.sh"
. "$STEP_LIB/control-plane/settings.sh"
. "$STEP_LIB/control-plane/way-back.sh"
. "$STEP_LIB/core/comparison.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/version.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/compatibility.sh"
. "$STEP_LIB/etcd/downgrade.sh"
. "$STEP_LIB/etcd/etcd.sh"
. "$STEP_LIB/etcd/snapshots.sh"
. "$STEP_LIB/node/drain.sh"
. "$STEP_LIB/node/kubectl.sh"
. "$STEP_LIB/node/kubelet.sh"
. "$STEP_LIB/node/manifests.sh"
. "$STEP_LIB/packages/node-upgrade.sh"

upgrade_master() {
  local allowed_losses api_server_suffices=no
  if goes_back; then api_server_suffices=yes; fi
  # Removes the backup of an interrupted change that was healthy: its manifests are of the previous version.
  if control_plane_healthy; then rm -rf "$kept_manifests"; fi
  # Otherwise kubeadm refuses to upgrade. After a network failure, a Node becomes Ready with a delay.
  if ! goes_back; then wait_until 180 "the Node is Ready" node_ready; fi
  refuse_while_others_are_ill
  if first_of_the_upgrade && [ "$ETCD" = stacked ] && ! goes_back; then keep_snapshot_of_before; fi
  if goes_back; then take_settings_back; fi
  render_upgraded_manifests
  allowed_losses="$(losses_in_stack) $(! goes_back || echo version)"
  inspect_wanted_files
  drain_for_version
  refuse_while_others_are_ill # again, because a drain takes minutes
  if [ -e "$rollback_marker" ] && goes_back; then enable_etcd_downgrade; fi
  replace_control_plane_files manifests "Kubernetes $KUBERNETES_VERSION" \
    "fix the problem that the lines above show, then run 'pulumi up' again: it continues with this node. To go back, see docs/upgrades.md, If an upgrade stops" \
    replace_kubelet_and_control_plane
  wait_for_upgraded_node
  finish_with_kubeadm
}

# Runs in `stage`, on all masters before the first of them is upgraded. The upgrade starts from the settings that the cluster
# stores, so it reverts edits by hand also in an adopted cluster.
inspect_upgrade() (
  is_to_be_upgraded && ! goes_back && { [ "${ADOPTED:-no}" = yes ] || [ -s "$edits" ]; } || return 0
  trap remove_stand_in EXIT
  render_upgraded_manifests
  allowed_losses=$(losses_in_stack) inspect_wanted_files
)

# The older version may not accept settings that came with the newer one. Stores the configured ones in the cluster, where
# kubeadm reads them. Refuses if the last older master has left the cluster in the same run.
take_settings_back() {
  local kubeadm
  if ! another_master_is_older; then
    is_rolled_back || die "no other master runs Kubernetes $KUBERNETES_VERSION any more, so this one cannot go back" \
      "set kubernetesVersion to $(installed_version) and run 'pulumi up'"
    require_begun_rollback
    refuse_newer_clients
  fi
  [ "${ADOPTED:-no}" != yes ] || return 0
  kubeadm=$(new_kubeadm)
  complete_configuration
  tell_cluster
  write_kubelet_settings "$kubeadm"
}

# Writes the manifests that `kubeadm upgrade` would write, from the configuration that the cluster stores.
render_upgraded_manifests() {
  local configuration=/run/kubeadm-ha/upgraded.yaml kubeadm
  kubeadm=$(new_kubeadm)
  {
    document InitConfiguration <"$kubeadm_configuration" | with_present_address
    echo ---
    cluster_configuration | sed "s/^kubernetesVersion: .*/kubernetesVersion: v$KUBERNETES_VERSION/"
  } >"$configuration"
  if is_ca_external; then stand_in_for_super_admin; fi
  copy_present_files "$wanted_manifests"
  if goes_back && [ "${ADOPTED:-no}" != yes ]; then rm -rf "$wanted_manifests/files"; fi
  add_control_plane_files "$wanted_manifests/files" # the cluster's configuration may refer to them already
  render "$configuration" control-plane all
  if [ "$ETCD" = stacked ]; then
    render "$configuration" etcd local
    if goes_back; then take_etcd_back; else keep_newer_etcd; fi
  fi
}

# Another master can still run etcd 3.7.
take_etcd_back() {
  local wanted present
  wanted=$(etcd_version_in "$wanted_manifests/etcd.yaml") present=$(etcd_version_in "$manifests/etcd.yaml")
  if is_rolled_back && [ "$(minor_of "$ROLL_BACK_FROM")" = "$(minor_of "$KUBERNETES_VERSION")" ]; then
    keep_newer_etcd
  elif too_old_beside "$wanted" "$present"; then
    use_etcd "$oldest_beside_37-0"
  elif [ "$(minor_of "$wanted")" = "$(minor_of "$present")" ]; then
    keep_newer_etcd # an interrupted way back has replaced it
  fi
  have_image "$(image_in "$wanted_manifests/etcd.yaml" | grep '/etcd:')"
}

# Restarts the control plane together with kubelet, because a new minor version of kubelet restarts all static pods.
replace_kubelet_and_control_plane() {
  keep_files
  replace_kubelet replace_control_plane
  forget_kept_files
}

replace_control_plane() {
  remove_static_pods
  renew_and_replace
}

# kubeadm finds the manifests as it would write them, so it restarts nothing. It updates what the cluster stores. Its check
# CreateJob would fail on a single master, which is cordoned now, if all workers have taints.
finish_with_kubeadm() {
  local ignored=CreateJob
  if goes_back; then ignored+=,ControlPlaneNodesReady; fi
  begin_change kubelet
  if [ -e "$upgrade_marker.first" ]; then kubeadm_upgrade apply --yes --ignore-preflight-errors "$ignored"; else kubeadm_upgrade node; fi
  take_up_kubelet_settings
  wait_until 600 "the control plane of this host is healthy" control_plane_healthy
}

# Each attempt takes one, because the last may be long ago. But once an API server of the new version has run, as in a rollback
# that is reverted, the data is not from before the upgrade. another_master_is_older looks for the configured version.
keep_snapshot_of_before() {
  grep -q "image: .*:v$KUBERNETES_VERSION\$" "$manifests/kube-apiserver.yaml" || goes_forward_again || another_master_is_older \
    || keep_snapshot "before-$KUBERNETES_VERSION"
}

# The ConfigMap kubeadm-config has the version of the cluster, or the one that it is being upgraded to.
first_of_the_upgrade() {
  [ -e "$upgrade_marker.first" ] || [ "$(cluster_version)" != "v$KUBERNETES_VERSION" ] || return 1
  touch "$upgrade_marker.first"
}

cluster_version() { cluster_configuration | sed -n 's/^kubernetesVersion: //p'; }
