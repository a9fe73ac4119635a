# shellcheck shell=bash
# Which snapshots of this host can be restored. Restores, their tests, `status` and the end of a run all ask here.

[[ -v lib_restorable ]] && return
readonly lib_restorable=1
. "$STEP_LIB/core/version.sh"
. "$STEP_LIB/etcd/snapshots.sh"

# Exists from when the bucket is found empty, an external member gets other CAs, or the snapshot that ends a run begins, until a
# snapshot is complete, with its upload.
readonly snapshot_due=$snapshots/due

make_snapshot_due() {
  make_snapshot_folder
  : >"$snapshot_due"
}

# obstacle_to_restore PATH: without ".db". Prints why the cluster cannot be restored from this snapshot, if it cannot.
obstacle_to_restore() {
  local version present
  # `status` gets the version of the stack file, which this host may not have yet.
  version=$(value_in "$1.conf" kubernetes) present=$(. /etc/kubeadm-ha/host.conf && echo "$KUBERNETES_VERSION")
  if [ "$(stat --format %s "$1.db")" != "$(value_in "$1.conf" size)" ]; then
    echo "it is damaged"
  elif [ "$(value_in "$1.conf" cas)" != "$(present_cas)" ]; then
    echo "it is from before or during a CA rotation"
  elif [ "$(minor_of "$version")" != "$(minor_of "$present")" ]; then
    echo "it is of Kubernetes $version, and this cluster runs $present"
  fi
}

# Prints all snapshots, one per line: "name=NAME<tab>obstacle=WORDS<tab>KEY=VALUE<tab>…".
list_snapshots() {
  local path
  for path in $(described_snapshots '*'); do
    { echo "name=${path##*/}" && echo "obstacle=$(obstacle_to_restore "$path")" && cat "$path.conf"; } | paste -s
  done
}

# described_snapshots PATTERN: prints their paths without ".db", newest first.
described_snapshots() {
  local file
  for file in $(newest_first "$1"); do
    if [ -s "${file%.db}.conf" ]; then echo "${file%.db}"; fi
  done
}

# newest_restorable PATTERN: prints its path, if there is one. A member without a quorum has listed no members, and its data
# may be much older than its snapshot.
newest_restorable() {
  local path
  for path in $(described_snapshots "$1"); do
    if [[ -n $(value_in "$path.conf" members) && -z $(obstacle_to_restore "$path") ]]; then
      echo "$path"
      return
    fi
  done
}

# Whether the last regular snapshot, or one from before a later change, cannot be restored. An older one does not help: after
# a rollback, it would be from before the upgrade.
needs_new_snapshot() {
  local path
  [ ! -e "$snapshot_due" ] || return 0
  for path in $(described_snapshots '*'); do
    [ -z "$(obstacle_to_restore "$path")" ] || return 0
    [[ ${path##*/} != [0-9]* ]] || break
  done
  return 1
}
