# maintain [VERSION SETTINGS…]: makes this node match the configuration: its Kubernetes version, which an earlier step
# has staged, its settings, and valid certificates of the current CAs. Changes only what differs. Masters are maintained
# one after another, then the workers; Pulumi's resource graph sets the order. SETTINGS are digests, which only make changes
# visible in the plan.
# Prints "from=VERSION", the node's version before its last upgrade, and on a master when its first certificate expires.
# Source: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-upgrade/,
#         kubeadm-reconfigure/, kubeadm-certs/
set -euo pipefail
. /etc/kubeadm-ha/host.conf
. "$STEP_LIB/certificates/ca-rotation.sh"
. "$STEP_LIB/certificates/external-ca.sh"
. "$STEP_LIB/certificates/serving-certificate.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/backup-files.sh"
. "$STEP_LIB/node/containerd.sh"
. "$STEP_LIB/node/drain.sh"
. "$STEP_LIB/node/endpoint.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/interrupted.sh"
. "$STEP_LIB/node/kubectl.sh"
. "$STEP_LIB/node/kubelet.sh"
. "$STEP_LIB/node/node.sh"
. "$STEP_LIB/packages/node-upgrade.sh"

# `prepare` has written another version to host.conf if the engine was killed meanwhile, and the change taken back.
if [ "${1:-$KUBERNETES_VERSION}" != "$KUBERNETES_VERSION" ]; then
  { [ "$1" = "$(installed_version)" ] && ! upgrade_begun; } \
    || die "this host is prepared for Kubernetes $KUBERNETES_VERSION, not for $1" "run 'pulumi up' without --target"
  KUBERNETES_VERSION=$1
  sed -i "s/^KUBERNETES_VERSION=.*/KUBERNETES_VERSION='$1'/" /etc/kubeadm-ha/host.conf
  rm -rf "$staged"
fi
. "$STEP_LIB/packages/kubernetes.sh"
if [ "$ROLE" = master ]; then
  . "$STEP_LIB/certificates/renewal.sh"
  . "$STEP_LIB/control-plane/encryption.sh"
  . "$STEP_LIB/control-plane/registration.sh"
  . "$STEP_LIB/control-plane/restore-keys.sh"
  . "$STEP_LIB/control-plane/settings.sh"
  . "$STEP_LIB/control-plane/traffic.sh"
  . "$STEP_LIB/control-plane/upgrade.sh"
  . "$STEP_LIB/etcd/before-upgrade.sh"
  . "$STEP_LIB/node/static-pods.sh"
fi

# Also runs after a failure: without kubelet, a master would have no etcd and no API server.
finish() {
  if [ "$ROLE" = master ]; then end_guard; fi
  if is_joined; then start_stopped_kubelet; fi
  remove_identity
  remove_stand_in
  rm -rf /run/kubeadm-ha/{shared-pki,encryption.yaml} "$given"
}

upgrade() {
  local may_stay_unready=no
  if goes_back && ! node_ready; then may_stay_unready=yes; fi
  if ! is_taken_back; then
    if [ "$ROLE" = master ]; then
      refuse_second_manifests
      refuse_upgrade_beside_older_members
    fi
    begin_upgrade
    if [ "$ROLE" = master ]; then upgrade_master; else upgrade_worker; fi
  fi
  if [ -e "$rollback_marker" ]; then end_etcd_downgrade; fi
  end_upgrade
}

# keeps_settings_of PART: a master without new settings keeps its edits by hand, and none of its services restarts.
keeps_settings_of() { [ "$ROLE" = master ] && ! has_new_settings && ! is_changing "$1"; }

keeps_containerd() {
  keeps_settings_of containerd && containerd_is_current && containerd_has_proxy || return 1
  is_edited "$own_containerd_config" || is_edited "$containerd_config"
}

keeps_kubelet() { keeps_settings_of kubelet && is_edited "$kubelet_settings" && ! kubelet_arguments_differ; }

follow_containerd_settings() {
  local before
  ! keeps_containerd || return 0
  before=$(containerd_process)
  configure_containerd
  if [ "$(containerd_process)" != "$before" ]; then wait_until 180 "the Node is Ready" node_ready; fi
}

trap finish EXIT
receive_files
read_drain_settings
replace_old_identity
put_back_lost_files # before is_joined: kubeadm may have been interrupted while it wrote kubelet's kubeconfig
if ! is_joined; then
  say "is not a node yet, and will join with Kubernetes $KUBERNETES_VERSION"
  exit 0
fi
if [ "$ROLE" = master ]; then
  start_guard
  if has_new_settings; then require_new_settings; fi # the user may revert them after a failure
fi
mend_unfinished
wait_for_api_server "$(step_kubeconfig)"
mend_kubelet_certificate
create_missing_node
if [ "$ROLE" = worker ]; then move_kubelet; elif endpoint_changes; then use_endpoint; fi
if [ "$ROLE" = master ]; then
  follow_encryption # refuses an older state, which has fewer retired keys
  keep_restore_keys
fi
if upgrade_begun || [ "$(installed_version)" != "$KUBERNETES_VERSION" ]; then upgrade; fi
follow_packages
follow_containerd_settings
if [ "$ROLE" = master ]; then
  maintain_control_plane
  forget_unused_encryption
  # The master that has begun the rollback may be lost.
  if [ -e /run/kubeadm-ha/reverted-rollbacks ]; then end_etcd_downgrade; fi
fi
# On adopted nodes, these stay as they are.
if [ "${ADOPTED:-no}" != yes ]; then
  if [ "$ROLE" = worker ]; then
    follow_cas
    follow_given_certificate
  else
    mark_as_master kube
  fi
  if ! keeps_kubelet; then follow_kubelet_settings; fi
  follow_serving_certificate
fi
end_checkpoint_change
restrict_files
if [ "$ROLE" = master ]; then note_applied_settings; fi
say "runs Kubernetes $KUBERNETES_VERSION, as configured"
report_last_upgrade
if [ "$ROLE" = master ]; then date_of "$(first_end)"; fi
