# shellcheck shell=bash
# Snapshots of etcd on the host of each member: NAME.db, and NAME.conf, which describes it. Only root can read them, as with
# etcd's data, because they hold every Secret of the cluster.
# Source: https://etcd.io/docs/v3.6/op-guide/recovery/#snapshotting-the-keyspace

[[ -v lib_snapshots ]] && return
readonly lib_snapshots=1
. "$STEP_LIB/control-plane/losses.sh"
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/etcd.sh"
. "$STEP_LIB/etcd/temporary-etcd.sh"
. "$STEP_LIB/node/manifests.sh"

readonly snapshots=/var/lib/kubeadm-ha/snapshots
# Regular snapshots may use this share of the free disk space, in percent.
readonly snapshot_share=20
# Number of changes whose snapshots are kept, of snapshots for each of them, and of others if there are no regular ones.
readonly kept_snapshots=3

# Snapshot that is not deleted while this step runs.
protected_snapshot=''

# Sets `kept_name`. The health check reads through the leader, so afterwards this member has all writes. A member that is cut
# off would replace its snapshots by ones with ever older data.
keep_regular_snapshot() {
  waiting_until "its etcd member is up to date" within 30 own_member_serves \
    || die "its etcd member has no quorum or is unhealthy, so it may lack the latest writes, and takes no snapshot" \
      "follow the advice of 'npx kubeadm-ha status', $then_repeat"
  keep_snapshot "$(snapshot_time)"
}

# keep_snapshot NAME: takes and checks a snapshot, and sets `kept_name`. The name of a regular one is its time; others are
# before-CHANGE, and replaced-TIME from before a restore.
keep_snapshot() {
  local taken=/var/lib/etcd/.snapshot state keys time members
  refuse_moved_data
  make_snapshot_folder
  rm -rf "$taken" "$snapshots"/*.tmp "$snapshots/fetched" # also what killed steps have left
  end_temporary_etcd
  make_room
  keys=$(encryption_keys) || exit 1
  kept_name=$(unused_name "$1")
  say "saves a snapshot of etcd in $snapshots/$kept_name.db"
  # Both come first: the snapshot has all writes up to this time, if the members are listed, which needs a quorum.
  time=$(date --utc +%FT%TZ)
  members=$(list_members | cut -d' ' -f2 | sort | paste -sd ' ') || members=''
  etcdctl snapshot save "$taken" >>"$STEP_LOG" 2>&1 || die "etcd could not save a snapshot"
  state=$(in_member "$(snapshot_program)" snapshot status "$taken" --write-out json 2>>"$STEP_LOG") || die "the new snapshot of etcd is damaged" "if 'dmesg' on this host shows errors of its disk, replace the host (docs/nodes.md#replace-a-host); else run the same command again"
  keys+=" $(encryption_keys)" || exit 1 # they may have changed meanwhile
  describe_snapshot "$taken" "$state" "$keys" "$time" "$members" >"$snapshots/$kept_name.conf.tmp"
  # etcd's data may be on a different disk, so the snapshot is copied.
  install -m 0600 "$taken" "$snapshots/$kept_name.db.tmp" \
    || die "the snapshot of etcd could not be copied to $snapshots" "look for a full disk with 'df', and for its errors with 'dmesg'; then run the same command again"
  rm -f "$taken"
  # A restore needs the checksum in the description, so that is on the disk first.
  put_marker "$snapshots/$kept_name.conf"
  put_marker "$snapshots/$kept_name.db"
  remove_older_changes
  remove_older "$kept_snapshots" 'replaced-*'
  remove_older "$([ "${SNAPSHOTS_KEPT:-0}" = 0 ] && echo "$kept_snapshots" || echo "$SNAPSHOTS_KEPT")" '[0-9]*'
}

# unused_name NAME: no snapshot replaces another one. A repeated change gets before-CHANGE-TIME.
unused_name() {
  local name=$1 stem
  stem=$(sed -E 's/-?[0-9]{4}-[0-9T-]+Z$//' <<<"$1")
  while [ -e "$snapshots/$name.db" ]; do
    [[ $name != *Z ]] || sleep 1
    name=${stem:+$stem-}$(snapshot_time)
  done
  echo "$name"
}

# Prints the program in etcd's image that checks and restores snapshots. The images that Kubernetes built itself, up to
# 3.5.21-0 and 3.6.4-0, have no etcdutl. etcdctl of 3.5 has the same commands, and the image 3.6.4-0 contains one.
# Source: cluster/images/etcd/Makefile of Kubernetes 1.33 and 1.34
snapshot_program() {
  case $(image_in "$manifests/etcd.yaml") in
    */etcd:3.5.*) echo etcdctl ;;
    */etcd:3.6.4-0*) echo etcdctl-3.5.21 ;;
    *) echo etcdutl ;;
  esac
}

make_snapshot_folder() { (umask 077 && mkdir -p "$snapshots"); }

# snapshot_time [OPTION…]: prints a time, as in the names of snapshots. The options are for `date`.
# shellcheck disable=SC2120  # snapshot-store.sh has some
snapshot_time() { date --utc "$@" +%Y-%m-%dT%H-%M-%SZ; }

# describe_snapshot FILE STATE KEYS TIME MEMBERS: prints what a restore must know about a snapshot.
describe_snapshot() {
  printf '%s=%s\n' \
    taken "$4" \
    size "$(stat --format %s "$1")" \
    revision "$(number_in "$2" revision)" \
    keys "$(number_in "$2" totalKey)" \
    sha256 "$(sha256sum "$1" | cut -d' ' -f1)" \
    etcd "$(in_member etcd --version | sed -n 's/^etcd Version: //p')" \
    kubernetes "$(kubelet --version | sed 's/^Kubernetes v//')" \
    members "$5" \
    cas "$(present_cas)" \
    encryption "$(tr ' ' '\n' <<<"$3" | sed '/^$/d' | sort --unique | paste -sd ' ')"
}

# Prints the names of the keys that encrypted data needs (lib/control-plane/encryption.sh). An annotation of the namespace
# kube-system has them. Reads this member's own data, as a snapshot does, which needs no quorum.
encryption_keys() {
  etcdctl get /registry/namespaces/kube-system --consistency s --print-value-only 2>>"$STEP_LOG" \
    | { grep --text --only-matching --extended-regexp 'key[0-9]+-[0-9a-f]{8}' || true; } | sort --unique | paste -sd ' ' \
    || die "etcd does not tell which encryption keys a snapshot needs" "$(see_log etcd)"
}

# described NAME KEY: prints a value from the description of a snapshot.
described() { value_in "$snapshots/$1.conf" "$2"; }

value_in() { sed -n "s/^$2=//p" "$1"; }

# is_whole PATH: checks a snapshot. PATH is without ".db".
is_whole() { [ -s "$1.db" ] && [ "$(sha256sum <"$1.db" | cut -d' ' -f1)" = "$(value_in "$1.conf" sha256)" ]; }

# Prints the digest of the trusted CAs of etcd. It changes with each phase of a CA rotation.
present_cas() { sha256sum </etc/kubernetes/pki/etcd/ca.crt | cut -c1-16; }

number_in() { grep -o "\"$2\":[0-9]*" <<<"$1" | cut -d: -f2; }

# remove_older COUNT PATTERN: keeps the newest snapshots of this kind.
remove_older() {
  local file
  for file in $(newest_first "$2" | tail -n "+$(($1 + 1))"); do remove_snapshot "$file"; done
}

# Keeps the snapshots of the last changes. No repetition of a change removes its first snapshot, which may be the only one
# from before it.
remove_older_changes() {
  local change count=0
  for change in $(newest_first 'before-*' | sed -E 's|.*/||; s/(-[0-9]{4}-[0-9T-]+Z)?\.db$//' | awk '!seen[$0]++'); do
    if ((++count <= kept_snapshots)); then
      remove_older $((kept_snapshots - 1)) "$change-[0-9]*Z"
    else
      remove_older 0 "$change-[0-9]*Z"
      remove_older 0 "$change"
    fi
  done
}

newest_first() { find "$snapshots" -maxdepth 1 -name "$1.db" ! -name "$protected_snapshot.db" -printf '%T@ %p\n' 2>/dev/null | sort --numeric-sort --reverse | cut -d' ' -f2; }

remove_snapshot() { rm -f "$1" "${1%.db}.conf"; }

# A snapshot is as large as etcd's database, and etcd stops if its disk is full. So the oldest regular snapshots are deleted
# first, except for the newest one.
make_room() {
  local regular
  while ! has_room; do
    mapfile -t regular < <(newest_first '[0-9]*')
    [ "${#regular[@]}" -gt 1 ] || break
    remove_snapshot "${regular[-1]}"
  done
  refuse_full_disk /var/lib/etcd "$snapshots"
}

has_room() {
  local size used free
  size=$(stat --format %s /var/lib/etcd/member/snap/db)
  used=$(newest_first '[0-9]*' | xargs --no-run-if-empty stat --format %s | awk '{ sum += $1 } END { printf "%.0f", sum }') # mawk's %d ends at 2 GiB
  free=$(free_space "$snapshots")
  [ $(((used + size) * 100)) -le $(((used + free) * snapshot_share)) ] && [ "$free" -ge "$(needed_space)" ]
}

# Size in bytes of a snapshot that may be larger than the present database.
snapshot_size=0

# Both in bytes.
free_space() { df --output=avail --block-size=1 "$1" | tail -n 1; }
needed_space() {
  local size
  size=$(stat --format %s /var/lib/etcd/member/snap/db 2>/dev/null) || size=0 # a new host has none
  echo $(((size > snapshot_size ? size : snapshot_size) * 2 + 256 * 1048576))
}

refuse_full_disk() {
  local folder needed
  needed=$(needed_space)
  for folder in "$@"; do require_space "$folder" "$needed"; done
}

# require_space FOLDER BYTES
require_space() {
  local free
  free=$(free_space "$1")
  [ "$free" -ge "$2" ] || die "there is no room for a snapshot of etcd in $1: $(($2 / 1048576)) MiB are needed, $((free / 1048576)) are free" \
    "free disk space, then run 'pulumi up' again; earlier snapshots are in $snapshots"
}
