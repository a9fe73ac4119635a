# shellcheck shell=bash
# Restores a snapshot on the host of an etcd member, in two steps: `stage-restore` prepares the data while the cluster
# runs, and `restore` puts it in place after the other members were reset.
# Source: https://etcd.io/docs/latest/op-guide/recovery/

[[ -v lib_restore ]] && return
readonly lib_restore=1
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/alone.sh"
. "$STEP_LIB/etcd/etcd.sh"
. "$STEP_LIB/etcd/raft.sh"
. "$STEP_LIB/etcd/restorable.sh"
. "$STEP_LIB/etcd/snapshots.sh"
. "$STEP_LIB/node/manifests.sh"

readonly data=/var/lib/etcd
# The restored data, complete if it has the file `snapshot` with the name of the snapshot.
readonly restored=$data/.restored
# Exists from the beginning of a restore until Pulumi's state shows its result. Has the names of the snapshot of the
# replaced data (`replaced`) and of the one that takes its place (`done`).
readonly restoring=/var/lib/kubeadm-ha/restoring

# Sets `leader`: whether etcd has one. Members that have just started need a while to find one another.
find_leader() {
  waiting_until "its etcd member runs" within 60 raft_metrics || die "etcd does not run on this host" "$(see_log etcd)"
  leader=no
  if within 15 has_leader; then leader=yes; fi
}

# Whether an earlier attempt has prepared or replaced the data already. Without a leader, it has reset the other members.
was_begun() {
  if [ "$leader" = yes ]; then
    is_recent "$restoring/done" && is_in_place "$1" && only_member
  else
    [ -e "$restoring/replaced" ] && { is_in_place "$1" || is_staged "$1"; }
  fi
}

# Whether the cluster's present settings may be those of a snapshot.
is_unfinished() {
  if [ "$leader" = yes ]; then [ -e "$restoring/done" ] && only_member; else [ -e "$restoring/replaced" ]; fi
}

is_staged() { [ "$(cat "$restored/snapshot" 2>/dev/null)" = "$1" ]; }

is_in_place() { [ "$(cat "$restoring/done" 2>/dev/null)" = "$1" ]; }

# Saves the present state. Without a leader, an earlier attempt has saved it.
keep_replaced_data() {
  if [ "$leader" = no ]; then
    [ ! -e "$restoring/replaced" ] || return 0
    die "etcd has no quorum, so its present state cannot be saved" "start the members that are down: switch their hosts on, or run $(repair_command ''); if they will not come back, see docs/emergencies.md#a-lost-quorum"
  fi
  keep_snapshot "replaced-$(snapshot_time)"
  mkdir -p "$restoring"
  echo "$kept_name" >"$restoring/replaced.tmp"
  put_marker "$restoring/replaced"
}

# refuse_unsuitable_snapshot PATH: without ".db".
refuse_unsuitable_snapshot() {
  local name=${1##*/} obstacle
  is_whole "$1" || die "this host has no complete snapshot $name" "choose another one: $see_snapshots"
  obstacle=$(obstacle_to_restore "$1")
  [ -z "$obstacle" ] || die "the snapshot $name cannot be restored: $obstacle" "choose another one: $see_snapshots"
}

# stage_restore NAME: the revisions continue a billion after the present ones, or after those of the snapshot if they are
# higher, and all earlier ones count as compacted. So clients notice that they must read everything again. The new token
# keeps members of the replaced cluster out.
stage_restore() {
  local copy=$data/.snapshot name peer difference
  rm -rf "$restored" "$copy"
  snapshot_size=$(stat --format %s "$snapshots/$1.db")
  refuse_full_disk "$data"
  cp "$snapshots/$1.db" "$copy"
  name=$(argument "$etcd_manifest" name) peer=$(argument "$etcd_manifest" initial-advertise-peer-urls)
  difference=$(($(described "$(<"$restoring/replaced")" revision) - $(described "$1" revision)))
  run in_member "$(snapshot_program)" snapshot restore "$copy" --data-dir "$restored" --bump-revision $((1000000000 + (difference > 0 ? difference : 0))) --mark-compacted \
    --name "$name" --initial-cluster "$name=$peer" --initial-advertise-peer-urls "$peer" --initial-cluster-token "restored-$(date +%s)" \
    || die "etcd could not restore the snapshot $1"
  rm -f "$copy"
  echo "$1" >"$restored/snapshot.tmp"
  write_out_files "$restored"
  put_marker "$restored/snapshot"
}

# put_restored_data NAME: after an interruption, the next attempt continues here. If etcd has started in between, with no
# data, that replaces what it has written.
put_restored_data() {
  local replaced=$data/.replaced
  echo "$1" >"$restoring/done.tmp"
  put_marker "$restoring/done"
  if [ -d "$data/member" ]; then
    rm -rf "$replaced"
    mv "$data/member" "$replaced"
  fi
  mv "$restored/member" "$data/member"
  sync --data "$data"
  # The snapshot of the replaced data may be too old, if the restore was abandoned and etcd has lost its quorum since then.
  if [ -d "$replaced" ] && ! is_recent "$restoring/replaced"; then mv "$replaced" "$(folder_for_former_data)"; fi
  rm -rf "$restored" "$replaced"
}
