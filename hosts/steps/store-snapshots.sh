# store-snapshots: lets this host store its snapshots of etcd in S3 (lib/etcd/snapshot-store.sh). Checks that it can.
set -euo pipefail
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/s3.sh"
. "$STEP_LIB/etcd/snapshot-store.sh"
. "$STEP_LIB/packages/manager.sh"
. /etc/kubeadm-ha/host.conf

readonly key_ring=/run/kubeadm-ha/key-ring.yaml

# Each upload gets the keys of the data in it. They are encrypted like an upload, so the disk of an external etcd does not give them away.
seal_keys() {
  local recipient recipients=() sealed
  # shellcheck disable=SC2153 # from the settings
  for recipient in $RECIPIENTS; do recipients+=(--recipient "$recipient"); done
  sealed=$(age --encrypt "${recipients[@]}" "$key_ring" 2>>"$STEP_LOG" | base64 --wrap 0) || die "age cannot encrypt for these keys: $RECIPIENTS" "check snapshots.recipients"
  echo "SEALED_KEYS='$sealed'" >>"$store_settings.new"
}

trap 'rm -f "$store_settings.new"' EXIT
receive_files
. "$store_settings.new"
refuse_old_curl
command -v age >/dev/null || install_distribution_packages age
if [ -e "$key_ring" ]; then seal_keys; fi
mkdir -p /run/kubeadm-ha
echo "$NODE_NAME" >/run/kubeadm-ha/store-check
store_object "a test object" "check-$NODE_NAME" /run/kubeadm-ha/store-check
s3 "a test object cannot be deleted" DELETE "$(object_path "check-$NODE_NAME")"
mv -f "$store_settings.new" "$store_settings"
say "can store snapshots in the bucket $S3_BUCKET"
