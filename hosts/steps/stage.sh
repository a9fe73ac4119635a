# stage VERSION [PACKAGES] [quota=BYTES]: stages that version of Kubernetes and its images on a running master, for `maintain` to
# install. Checks that the master's settings fit, and updates etcd if the upgrade needs this. PACKAGES, a digest, only
# makes changes visible in the plan. Masters are staged one after another, in the order of Pulumi's resource graph:
# staging loads disk and processor, and etcd needs its quorum.
# A full etcd gets the configured quota here, before any step writes to the API server.
# Prints "from=VERSION" if this node will be upgraded, and "reversed=TIME" if its unfinished upgrade will be reversed.
set -euo pipefail
. /etc/kubeadm-ha/host.conf
. "$STEP_LIB/control-plane/higher-quota.sh"
. "$STEP_LIB/control-plane/new-arguments.sh"
. "$STEP_LIB/control-plane/removed-apis.sh"
. "$STEP_LIB/control-plane/traffic.sh"
. "$STEP_LIB/control-plane/upgrade.sh"
. "$STEP_LIB/control-plane/way-back.sh"
. "$STEP_LIB/etcd/before-upgrade.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/interrupted.sh"
. "$STEP_LIB/node/kubectl.sh"
. "$STEP_LIB/node/node.sh"
. "$STEP_LIB/node/static-pods.sh"
. "$STEP_LIB/packages/node-upgrade.sh"
. "$STEP_LIB/packages/kubernetes.sh"

finish() {
  end_guard
  start_stopped_kubelet # without it, a master has no etcd and no API server
  remove_identity
}

has_joined || exit 0
trap finish EXIT
replace_old_identity
mend_unfinished
if [[ $* =~ quota=([0-9]+) ]]; then raise_quota_if_full "${BASH_REMATCH[1]}"; fi
report_reversal
packages_differ || exit 0
if is_to_be_upgraded; then refuse_second_manifests; fi # before any master is upgraded
stage_upgrade
refuse_unknown_arguments
refuse_unknown_kubelet_arguments
inspect_upgrade
report_removed_apis
start_guard
update_etcd_before_upgrade
report_upgrade
