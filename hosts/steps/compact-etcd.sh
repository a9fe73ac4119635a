# compact-etcd: takes a snapshot, and drops etcd's history except for the last HISTORY_SECONDS. Watches that resume and lists
# that continue at a dropped revision fail. etcd does not know the time of a revision, so this notes the present one and waits.
# Runs on one host, for `npm run defragment`. Prints the revision.
set -euo pipefail
. /etc/kubeadm-ha/host.conf
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/defragmentation.sh"
. "$STEP_LIB/etcd/snapshots.sh"

receive_files
. /run/kubeadm-ha/defragment.conf
require_other_members
revision=$(status_field Revision) || refuse_silent_etcd
end=$((SECONDS + HISTORY_SECONDS))
keep_regular_snapshot
# While etcd is full, waiting would prolong the outage, and few revisions are recent: only deletes make new ones.
if [ "$SECONDS" -lt "$end" ] && ! is_full; then
  say "waits until revision $revision is $HISTORY_SECONDS s old"
  while [ "$SECONDS" -lt "$end" ]; do sleep 1; done
fi
say "compacts etcd's history up to revision $revision"
compact_to "$revision"
echo "$revision"
