# snapshot [store|keep]: takes a snapshot of this host's etcd. The leader also stores it in S3, if the configuration says so. Runs
# regularly (kubeadm-ha-snapshot.timer) and for `npm run snapshot`. The end of a run names the host that stores it, because the leader
# may be about to leave.
set -euo pipefail
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/raft.sh"
. "$STEP_LIB/etcd/restorable.sh"
. "$STEP_LIB/etcd/snapshot-store.sh"
. "$STEP_LIB/etcd/snapshots.sh"
. "$STEP_LIB/node/state.sh"
. /etc/kubeadm-ha/host.conf

readonly order=${1:-}

# A static pod may have been moved away by hand. A host of external etcd has no setting ETCD.
should_have_member() { [ -e "$etcd_manifest" ] || { has_joined && [ "${ETCD:-}" != external ]; }; }

is_uploader() {
  has_store && [ "$order" != keep ] || return 1
  [ "$order" != store ] || return 0
  case $(raft_metric is_leader) in
    1) return 0 ;;
    0) return 1 ;;
    *) die "its etcd member does not tell whether it is the leader, so the snapshot is not stored in S3" "$(see_log etcd)" ;;
  esac
}

if ! should_have_member; then
  say "has no etcd member, so it takes no snapshot"
  exit 0
fi
container=$(etcd_container) || refuse_silent_runtime
[ -n "$container" ] || die "its etcd member does not run, so it takes no snapshot" "$(repair_this_host etcd)"
[ -z "$order" ] || make_snapshot_due
keep_regular_snapshot
if is_uploader; then
  . "$store_settings"
  trap 'rm -f "$snapshots"/*.tmp' EXIT
  store_snapshot "$kept_name"
  forget_old_stored_snapshots
fi
rm -f "$snapshot_due"
# Otherwise `status` would report a failed run of the timer until its next one.
run systemctl reset-failed kubeadm-ha-snapshot.service || true
