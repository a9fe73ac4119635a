# shellcheck shell=bash
# Updates etcd on a stacked master before the cluster's upgrade to Kubernetes 1.37, which brings etcd 3.7.

[[ -v lib_before_upgrade ]] && return
readonly lib_before_upgrade=1
. "$STEP_LIB/control-plane/backup-manifests.sh"
. "$STEP_LIB/control-plane/restart.sh"
. "$STEP_LIB/control-plane/settings.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/version.sh"
. "$STEP_LIB/etcd/compatibility.sh"
. "$STEP_LIB/etcd/etcd.sh"
. "$STEP_LIB/node/manifests.sh"
. "$STEP_LIB/packages/node-upgrade.sh"

brings_etcd_37() { [ "$ETCD" = stacked ] && [ "$(minor_of "$KUBERNETES_VERSION")" = 37 ]; }

# A master that leaves the cluster in the same run was not staged.
refuse_upgrade_beside_older_members() { upgrade_begun || ! brings_etcd_37 || refuse_older_members 3.7.0; }

# Needs the new images on this host. Once all masters have done this, the first one can be upgraded.
update_etcd_before_upgrade() {
  local from manifest=$manifests/etcd.yaml
  brings_etcd_37 || return 0
  from=$(etcd_version_in "$manifest")
  too_old_beside "$from" 3.7.0 || return 0
  say "updates its etcd from $from to $oldest_beside_37 before the upgrade, because members of etcd 3.7 need this version or newer beside them"
  rm -rf "$wanted_manifests"
  mkdir -p "$wanted_manifests"
  cp "$manifest" "$wanted_manifests"
  use_etcd "$oldest_beside_37-0"
  have_image "$(image_in "$wanted_manifests/etcd.yaml" | grep '/etcd:')"
  begin_change manifests
  restart_control_plane put_manifest "$wanted_manifests/etcd.yaml"
  confirm_change manifests "etcd $oldest_beside_37" "fix the problem that the lines above show, then run 'pulumi up' again"
}
