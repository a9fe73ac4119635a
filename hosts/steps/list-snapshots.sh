# list-snapshots: prints the snapshots of etcd on this host (lib/etcd/restorable.sh), and those in S3 with "stored=yes". Also
# prints "keeps-settings" if an unfinished restore needs this master (lib/control-plane/kept-settings.sh), and
# "unlisted=REASON" if the bucket cannot be listed.
set -euo pipefail
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/restorable.sh"
. "$STEP_LIB/etcd/snapshot-store.sh"

list_snapshots
if [ -e /var/lib/kubeadm-ha/kept-settings/complete ]; then echo keeps-settings; fi
if has_store; then
  . /etc/kubeadm-ha/host.conf # the proxy
  . "$store_settings"
  stored_snapshots | awk '{ printf "name=%s\tstored=yes\tsize=%s\n", $1, $3 }' \
    || echo "unlisted=$(sed 'N; s/\.\?\n/. What to do: /' "$STEP_REASON")"
fi
