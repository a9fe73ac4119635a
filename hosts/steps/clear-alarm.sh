# clear-alarm: the last step of `npm run defragment`, on one host. Clears the alarm NOSPACE if all members have room.
set -euo pipefail
. /etc/kubeadm-ha/host.conf
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/quota.sh"

clear_full_alarm || die "the alarm NOSPACE stays, because a member has no room: $without_room" \
  "if that member was defragmented, the data itself fills the quota: raise quota-backend-bytes and run 'pulumi up'; or delete objects that you do not need, then run the same command again (see docs/snapshots.md#etcds-size)"
