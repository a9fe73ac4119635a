# store-snapshots: lets this host store its snapshots of etcd in S3 (lib/etcd/snapshot-store.sh). Checks that it can.
set -euo pipefail
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/s3.sh"
. "$STEP_LIB/etcd/snapshot-store.sh"
. "$STEP_LIB/packages/manager.sh"
. /etc/kubeadm-ha/host.conf

trap 'rm -f "$store_settings.new"' EXIT
receive_files
. "$store_settings.new"
refuse_old_curl
command -v age >/dev/null || install_distribution_packages age
mkdir -p /run/kubeadm-ha
echo "$NODE_NAME" >/run/kubeadm-ha/store-check
store_object "a test object" "check-$NODE_NAME" /run/kubeadm-ha/store-check
s3 "a test object cannot be deleted" DELETE "$(object_path "check-$NODE_NAME")"
mv -f "$store_settings.new" "$store_settings"
say "can store snapshots in the bucket $S3_BUCKET"
