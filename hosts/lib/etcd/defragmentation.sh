# shellcheck shell=bash
# Compaction and defragmentation of this host's etcd member, for the steps of `npm run defragment`.
# Source: https://etcd.io/docs/v3.6/op-guide/maintenance/

[[ -v lib_defragmentation ]] && return
readonly lib_defragmentation=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/etcd.sh"
. "$STEP_LIB/etcd/quota.sh"
. "$STEP_LIB/etcd/snapshots.sh"

# The other members must do this one's work. A full etcd does little work, and must not stay full because of a dead member.
require_other_members() {
  local accepted_alarm=NOSPACE seconds=60
  if is_full; then seconds=10; fi
  await_healthy_members "$seconds" || is_full \
    || die "the etcd member of $(voter_names dead) does not answer, so no other one can pause" \
      "$(bring_back "$(voter_names dead)"); if it will not come back, remove it with 'lost: true' and 'pulumi up'; then run the same command again"
}

# status_field NAME
status_field() { etcdctl endpoint status --write-out fields 2>>"$STEP_LOG" | sed -n "s/^\"$1\" : //p"; }

# compact_to REVISION: all members compact, but etcd waits only for the one that is asked. It also waits if that revision
# is compacted already. Source: etcd's server, EtcdServer.Compact and compactBarrier
compact_to() {
  local answer
  answer=$(etcdctl --command-timeout 60m compact --physical "$1" 2>&1) || [[ $answer == *'required revision has been compacted'* ]] || {
    log_line "$answer"
    die "etcd could not compact its history"
  }
}

# etcd copies the pages in use into a new file. If the disk fills up, it cannot write its log either, and ends.
require_room_for_copy() {
  local database used needed free
  database=$(own_database) || exit 1
  read -r _ used _ <<<"$database"
  needed=$((used + used / 10 + 128 * 1048576)) free=$(free_space /var/lib/etcd)
  [ "$free" -ge "$needed" ] || die "there is no room for a copy of etcd's database in /var/lib/etcd: $(mebibytes "$needed") are needed, $(mebibytes "$free") are free" \
    "free disk space, then run the same command again; earlier snapshots are in $snapshots"
}

defragment_member() {
  run etcdctl --command-timeout 60m defrag || die "etcd could not defragment its database" \
    "$(see_log etcd)"
}
