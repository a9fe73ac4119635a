# test-restore: restores the newest regular snapshot in a temporary etcd without a network, and counts its objects. Prefers
# the newest one in S3. Prints "KEY=VALUE" about the snapshot, and "KIND RESTORED PRESENT" for each kind of object.
set -euo pipefail
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/etcd.sh"
. "$STEP_LIB/etcd/restorable.sh"
. "$STEP_LIB/etcd/restore.sh"
. "$STEP_LIB/etcd/snapshot-store.sh"
. "$STEP_LIB/etcd/snapshots.sh"
. "$STEP_LIB/etcd/temporary-etcd.sh"

end_test() {
  end_temporary_etcd
  rm -rf "$snapshot_identity"
}

# Sets `name` and `stored`, and puts the snapshot into the folder.
get_newest_snapshot() {
  stored=no
  if has_store; then
    . "$store_settings"
    name=$(stored_snapshots | tail -n 1 | cut -d' ' -f1)
    [ -n "$name" ] || die "the bucket $S3_BUCKET has no snapshot" "take one with 'npx kubeadm-ha snapshot'"
    stored=yes
    fetch_snapshot "$name" "$test_folder"
    return
  fi
  name=$(described_snapshots '[0-9]*' | sed -n '1s|.*/||p')
  [ -n "$name" ] || die "there is no regular snapshot yet, and those from before a change are not tested" "take one with 'npx kubeadm-ha snapshot'"
  (umask 077 && mkdir -p "$test_folder")
  cp "$snapshots/$name".{db,conf} "$test_folder"
}

# all_keys COMMAND…: prints the names of all objects. Asks for some at a time, because etcd reads their values, too.
all_keys() {
  local next=/registry/ page
  while true; do
    page=$("$@" get "$next" /registry0 --keys-only --limit 2000 --consistency s --command-timeout 60s) || return 1
    page=$(sed '/^$/d' <<<"$page")
    [ -n "$page" ] || break
    echo "$page"
    next="${page##*$'\n'}!" # no name has a lower character
  done
}

# Prints "KIND NUMBER", from keys such as /registry/pods/NAMESPACE/NAME or /registry/GROUP/KIND/….
count_kinds() {
  awk -F/ '
    NF > 3 { count[$3 ~ /\./ ? $4 "." $3 : $3 == "minions" ? "nodes" : $4 == "endpoints" ? $4 : $3]++ }
    END { for (kind in count) print kind, count[kind] }' | sort
}

. /etc/kubeadm-ha/host.conf
receive_files
etcd_runs || die "this host has no running etcd member"
trap end_test EXIT
end_temporary_etcd
make_snapshot_folder
refuse_full_disk "$snapshots"
get_newest_snapshot
refuse_unsuitable_snapshot "$test_folder/$name"
say "restores the snapshot $name in a temporary etcd"
SECONDS=0
start_temporary_etcd "$name"
all_keys test_etcdctl | count_kinds >"$test_folder/restored"
all_keys etcdctl | count_kinds >"$test_folder/present"
taken=$(value_in "$test_folder/$name.conf" taken)
overdue=no
if [ "$(date --date "$taken" +%s)" -lt "$(date --date "-$((SNAPSHOT_HOURS * 2)) hours" +%s)" ]; then overdue=yes; fi
printf '%s=%s\n' name "$name" stored "$stored" taken "$taken" overdue "$overdue" seconds "$SECONDS"
join -a 1 -a 2 -e 0 -o 0,1.2,2.2 "$test_folder"/{restored,present}
