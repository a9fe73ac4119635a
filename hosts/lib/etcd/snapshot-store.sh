# shellcheck shell=bash
# Stores snapshots of etcd in S3, encrypted with age. A stored snapshot is NAME.tar.gz.age, with NAME.conf and NAME.db.
# Earlier versions have stored NAME.tar.age, which is not compressed.
# Source: https://github.com/FiloSottile/age

[[ -v lib_snapshot_store ]] && return
readonly lib_snapshot_store=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/s3.sh"
. "$STEP_LIB/etcd/snapshots.sh"
. "$STEP_LIB/packages/manager.sh"

readonly store_settings=/etc/kubeadm-ha/snapshot-store.conf
# The key that decrypts, in this host's memory while a restore runs.
readonly snapshot_identity=/run/kubeadm-ha/snapshot-identity

has_store() { [ -e "$store_settings" ]; }

require_store_programs() {
  refuse_old_curl
  command -v age >/dev/null || install_distribution_packages age
}

# Compresses with the least effort, because etcd's leader needs the same processors.
store_snapshot() {
  local sealed=$snapshots/$1.tar.gz.age.tmp recipient recipients=()
  # shellcheck disable=SC2153 # from the settings
  for recipient in $RECIPIENTS; do recipients+=(--recipient "$recipient"); done
  # The keys of its data, and what builds the cluster again (steps/store-snapshots.sh).
  [ -z "${SEALED_KEYS:-}" ] || echo "sealedKeys=$SEALED_KEYS" >>"$snapshots/$1.conf"
  [ -z "${SEALED_CLUSTER:-}" ] || echo "sealedCluster=$SEALED_CLUSTER" >>"$snapshots/$1.conf"
  tar --create --directory "$snapshots" "$1.conf" "$1.db" | gzip --fast | age --encrypt "${recipients[@]}" --output "$sealed"
  store_object "the snapshot" "$1.tar.gz.age" "$sealed"
  rm -f "$sealed"
  say "has stored the snapshot $1 in the bucket $S3_BUCKET"
}

# Prints "NAME TIME SIZE OBJECT" of each stored snapshot, oldest first. Only a time may follow the prefix, because the
# prefix of another cluster may begin with this one.
stored_snapshots() {
  list_objects "snapshots cannot be listed" \
    | sed -En 's/^([^ ]+ [0-9]+) (([0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}-[0-9]{2}-[0-9]{2}Z)\.tar(\.gz)?\.age)$/\3 \1 \2/p' | sort
}

# Always leaves some: a cluster that was created again must not delete the snapshots of its predecessor.
forget_old_stored_snapshots() {
  local name object oldest stored
  oldest=$(snapshot_time --date "-$S3_DAYS days")
  stored=$(stored_snapshots)
  while read -r name _ _ object; do
    if [[ -n $name && $name < $oldest ]]; then s3 "an old snapshot cannot be deleted" DELETE "$(object_path "$object")"; fi
  done < <(head -n -10 <<<"$stored")
}

# fetch_snapshot NAME FOLDER: puts NAME.db and NAME.conf into a new folder. Needs the key in $snapshot_identity.
fetch_snapshot() {
  local found object sealed_size size
  found=$(stored_snapshots | awk -v name="$1" '$1 == name')
  [ -n "$found" ] || die "the bucket $S3_BUCKET has no snapshot $1" "choose another one: $see_snapshots"
  read -r _ _ sealed_size object <<<"$found"
  say "fetches the snapshot $1 from the bucket $S3_BUCKET"
  rm -rf "$2"
  (umask 077 && mkdir -p "$2")
  snapshot_size=$sealed_size
  refuse_full_disk "$2"
  s3 "the snapshot $1 cannot be fetched" GET "$(object_path "$object")" "$2/$object"
  # Only the description knows the unpacked size. tar stops after it, which makes age fail.
  size=$(unseal "$2/$object" --to-stdout --occurrence "$1.conf" 2>/dev/null | value_in - size) || true
  if [[ $size =~ ^[0-9]+$ ]]; then snapshot_size=$size; fi
  require_space "$2" $(($(needed_space) - sealed_size))
  unseal "$2/$object" --directory "$2" 2>>"$STEP_LOG" \
    || die "the stored snapshot $1 is damaged, or was encrypted for a different key" "choose another one: $see_snapshots"
  rm -f "$2/$object"
}

# unseal FILE TAR_OPTION…
unseal() {
  local compression=()
  if [[ $1 == *.gz.age ]]; then compression=(--gzip); fi
  age --decrypt --identity "$snapshot_identity" "$1" | tar --extract "${compression[@]}" "${@:2}"
}
