# store-snapshots: lets this host store its snapshots of etcd in S3 (lib/etcd/snapshot-store.sh). Checks that it can.
set -euo pipefail
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/restorable.sh"
. "$STEP_LIB/etcd/s3.sh"
. "$STEP_LIB/etcd/snapshot-store.sh"
. "$STEP_LIB/etcd/snapshots.sh"
. /etc/kubeadm-ha/host.conf

# seal SETTING FILE: each upload gets the keys of its data, and the cluster's CAs. They are encrypted like an upload, so the disk of an
# external etcd does not give them away.
seal() {
  [ -e "$2" ] || return 0
  local recipient recipients=() sealed
  # shellcheck disable=SC2153 # from the settings
  for recipient in $RECIPIENTS; do recipients+=(--recipient "$recipient"); done
  sealed=$(age --encrypt "${recipients[@]}" "$2" 2>>"$STEP_LOG" | base64 --wrap 0) || die "age cannot encrypt for these keys: $RECIPIENTS" "check snapshots.recipients"
  echo "$1='$sealed'" >>"$store_settings.new"
}

trap 'rm -f "$store_settings.new"' EXIT
receive_files
. "$store_settings.new"
require_store_programs
seal SEALED_KEYS /run/kubeadm-ha/key-ring.yaml
seal SEALED_CLUSTER /run/kubeadm-ha/cluster.json
mkdir -p /run/kubeadm-ha
echo "$NODE_NAME" >/run/kubeadm-ha/store-check
store_object "a test object" "check-$NODE_NAME" /run/kubeadm-ha/store-check
s3 "a test object cannot be deleted" DELETE "$(object_path "check-$NODE_NAME")"
# The end of the run then uploads the first one. The timer could take hours.
stored=$(stored_snapshots)
[ -n "$stored" ] || make_snapshot_due
mv -f "$store_settings.new" "$store_settings"
say "can store snapshots in the bucket $S3_BUCKET"
