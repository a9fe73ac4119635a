# keep-settings: saves what a restore does not set back (lib/control-plane/kept-settings.sh). Runs on a master, after
# `stage-restore` on the host of the etcd member.
set -euo pipefail
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/alone.sh"
. "$STEP_LIB/control-plane/kept-settings.sh"
. "$STEP_LIB/control-plane/retired-keys.sh"
. /etc/kubeadm-ha/host.conf

receive_files
. /run/kubeadm-ha/restore.conf
require_keys "$SNAPSHOT" "$KEYS" "${SEALED_KEYS:-}"
if are_settings_kept "$UNFINISHED" "$SNAPSHOT"; then
  say "has saved the cluster's settings already"
  exit 0
fi
[ "$UNFINISHED" = no ] || [ -e "$kept_settings/complete" ] || die "an earlier restore has not finished, and another master has the cluster's settings from before it" \
  "start all masters, then run the same command again"
start_kubelet # an interrupted attempt may have stopped it (step stop-control-plane)
await_api_server
keep_settings "$UNFINISHED"
say "has saved the cluster's settings"
