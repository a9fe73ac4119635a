# stage-restore: saves the present state of etcd, and prepares this member's data from one of its snapshots, while the cluster
# runs. The step `restore` then uses the data. Prints "unfinished=yes" if it continues an earlier restore, and
# "keys=NAMES" of the keys that the snapshot is encrypted with.
set -euo pipefail
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/restore.sh"
. "$STEP_LIB/etcd/snapshot-store.sh"
. "$STEP_LIB/etcd/snapshots.sh"
. /etc/kubeadm-ha/host.conf

end_staging() {
  rm -f "$snapshot_identity"
  is_staged "$SNAPSHOT" || rm -rf "$restored" "$data/.snapshot"
}

# A `restore` that was killed has left kubelet stopped, and perhaps etcd without data. It must not start empty.
start_after_killed_restore() {
  if [ ! -d "$data/member" ] && [ -s "$restored/snapshot" ]; then put_restored_data "$(<"$restored/snapshot")"; fi
  start_kubelet
}

receive_files
. /run/kubeadm-ha/restore.conf
trap end_staging EXIT
if [ -e "$restoring/replaced" ]; then start_after_killed_restore; fi
find_leader
unfinished=no
if is_unfinished; then unfinished=yes; fi
echo "unfinished=$unfinished"
if was_begun "$SNAPSHOT"; then
  say "has prepared etcd's data from the snapshot $SNAPSHOT already"
  exit 0
fi
[ "$unfinished" = yes ] || rm -rf "$restoring"
if ! is_whole "$snapshots/$SNAPSHOT" && has_store; then
  . "$store_settings"
  make_snapshot_folder
  fetch_snapshot "$SNAPSHOT" "$snapshots/fetched"
  refuse_unsuitable_snapshot "$snapshots/fetched/$SNAPSHOT" # else it would count as one of this host's
  write_out_files "$snapshots/fetched"
  mv "$snapshots/fetched/$SNAPSHOT".{db,conf} "$snapshots"
fi
refuse_unsuitable_snapshot "$snapshots/$SNAPSHOT"
protected_snapshot=$SNAPSHOT
keep_replaced_data
say "prepares etcd's data from the snapshot $SNAPSHOT"
stage_restore "$SNAPSHOT"
echo "keys=$(described "$SNAPSHOT" encryption)"
echo "sealedKeys=$(described "$SNAPSHOT" sealedKeys)"
