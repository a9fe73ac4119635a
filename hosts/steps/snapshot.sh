# snapshot: takes a snapshot of this host's etcd. The leader also stores it in S3, if the configuration says so. Runs regularly (kubeadm-ha-snapshot.timer) and for `npm run snapshot`.
set -euo pipefail
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/raft.sh"
. "$STEP_LIB/etcd/snapshot-store.sh"
. "$STEP_LIB/etcd/snapshots.sh"
. /etc/kubeadm-ha/host.conf

if ! etcd_runs; then
  say "has no etcd member, so it takes no snapshot"
  exit 0
fi
name=$(snapshot_time)
keep_snapshot "$name"
if has_store && is_leader; then
  . "$store_settings"
  trap 'rm -f "$snapshots"/*.tmp' EXIT
  store_snapshot "$name"
  forget_old_stored_snapshots
fi
