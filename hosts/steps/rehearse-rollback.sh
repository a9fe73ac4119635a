# rehearse-rollback VERSION: fails if this older version of the API server does not start on a copy of the cluster's data, cannot
# read an object, or does not serve or use an object or field that a user has written. The file accepted-losses on stdin has the
# names of those that may be lost. The present version reads the same copy first, so that writes to the cluster do not matter.
set -euo pipefail
. /etc/kubeadm-ha/host.conf
. "$STEP_LIB/control-plane/losses.sh"
. "$STEP_LIB/control-plane/lost-features.sh"
. "$STEP_LIB/control-plane/lost-objects.sh"
. "$STEP_LIB/control-plane/temporary-api-server.sh"
. "$STEP_LIB/core/comparison.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/etcdctl.sh"
. "$STEP_LIB/etcd/snapshots.sh"
. "$STEP_LIB/etcd/temporary-etcd.sh"
. "$STEP_LIB/node/interrupted.sh"
. "$STEP_LIB/node/kubectl.sh"
. "$STEP_LIB/node/own-containers.sh"

readonly older=$1 accepted_losses=/run/kubeadm-ha/accepted-losses
# etcd's member can only write to its own folder.
readonly saved_snapshot=/var/lib/etcd/.snapshot
readonly or_stay="The rehearsal has changed nothing. To stay with the present version, undo the edit of the stack file"

end_rehearsal() {
  rm -f "$saved_snapshot" "$saved_snapshot.part"
  end_temporary_etcd
}

# Containers outlive a step that is killed. This process has its own process group, and holds the lock until it has ended them.
start_cleaner() {
  set -m
  { while kill -0 $$; do sleep 1 9>&-; done && end_rehearsal; } </dev/null &>/dev/null &
  cleaner=$!
  set +m
}

# The temporary API server has no caches, so it needs less memory than the running one. The disk gets the data and the lists of fields.
refuse_short_resources() {
  local needed free
  needed=$({ ps -C kube-apiserver -o rss= || true; } | awk '$1 > most { most = $1 } END { print 256 + (most > 262144 ? int(most / 1024) : 256) }')
  free=$(awk '$1 == "MemAvailable:" { print int($2 / 1024) }' /proc/meminfo)
  [ "$free" -ge "$needed" ] || die "there is not enough memory to rehearse the rollback: $needed MiB are needed, $free are available" \
    "free memory on this host, or give it more, then run 'pulumi up' again"
  require_space /var/lib/etcd "$(needed_space)"
  require_space "$snapshots" $(($(needed_space) * 3 / 2))
}

copy_etcd() {
  say "rehearses the rollback to Kubernetes $older on a copy of etcd's data"
  mkdir -p "$test_folder"/{present,older}
  etcdctl snapshot save "$saved_snapshot" >>"$STEP_LOG" 2>&1 || die "etcd could not save a snapshot" "$(see_log etcd)"
  mv "$saved_snapshot" "$test_folder/rehearsal.db"
  start_temporary_etcd rehearsal
  rm "$test_folder/rehearsal.db"
}

# Lets the API servers read the copy's custom resources without their webhooks. Both versions then see the same objects.
drop_conversion_webhooks() {
  local definitions=/apis/apiextensions.k8s.io/v1/customresourcedefinitions names name
  names=$(read_objects definitions "$definitions" | awk -F '\t' '$1 ~ / spec\.conversion\.webhook / { sub(/.*\//, "", $3); print $3 }') || return 1
  for name in $names; do
    run ask_temporary_api "$definitions/$name?fieldManager=kubeadm" --fail --output /dev/null --request PATCH --header 'Content-Type: application/merge-patch+json' \
      --data '{"spec": {"conversion": {"strategy": "None", "webhook": null}}}' || return 1
  done
}

read_with_present_version() {
  local resource path advice="if the error names a setting that needs the network, remove it with a 'pulumi up' of the present version, then roll back. $or_stay"
  start_temporary_api_server "$image" || die "the present API server does not start on the copy, where it has no network${last_error:+: $last_error}" "$advice"
  note_activity "reads all objects with the present version"
  { served_resources | awk '!seen[$1]++' >"$test_folder/resources" && drop_conversion_webhooks; } || die "the present API server does not list the resources of the copy" "$advice"
  while read -r resource path; do
    within_or_log 10 read_into present "$resource" "$path" || die "the present API server cannot read the $resource of the copy" \
      "check that 'kubectl get $resource --all-namespaces' works, then run 'pulumi up' again. $or_stay"
  done <"$test_folder/resources"
  end_container "$temporary_api_server"
}

# read_into FOLDER RESOURCE PATH
read_into() { read_objects "$2" "$3" | sort_by_name >"$test_folder/$1/$2"; }

# Writes the files `lost` and `unreadable`. Each resource is read in the same API version as before, if that is served.
read_with_older_version() {
  local resource paths path status
  start_temporary_api_server "$older_image" || die "the API server of Kubernetes $older does not start with the settings and the data of this cluster${last_error:+: $last_error}" \
    "remove the setting or the object that the error names, while kubernetesVersion is still the present one; then roll back. $or_stay"
  note_activity "reads all objects with Kubernetes $older"
  served_resources >"$test_folder/older-resources" || die "the API server of Kubernetes $older does not list its resources"
  touch "$test_folder"/{lost,unreadable}
  while read -r resource paths; do
    touch "$test_folder/present/$resource"
    for path in $paths; do
      read_into older "$resource" "$path" && status=0 || status=$?
      [ "$status" = 4 ] || break
    done
    case $status in
      0 | 4) lost_between "$test_folder"/{present,older}/"$resource" >>"$test_folder/lost" ;;
      *) { unreadable_objects "$test_folder/present/$resource" "$path" | grep . || echo "$resource"; } >>"$test_folder/unreadable" ;;
    esac
    if [ "$status" = 0 ] && is_workload "$resource"; then
      lost_features "$test_folder/older/$resource" "$path" >>"$test_folder/lost" || die "the API server of Kubernetes $older does not tell whether it accepts the $resource"
    fi
    rm "$test_folder/older/$resource"
  done < <(awk '{ paths[$1] = paths[$1] " " $2 } END { for (resource in paths) print resource paths[resource] }' "$test_folder"/{resources,older-resources} | sort)
}

# name_all WORDS FILE: prints a message for each name in the file, and sets `some` to the first names.
name_all() {
  local name names
  mapfile -t names <"$2"
  for name in "${names[@]}"; do say_to_user "$1 $name" || true; done
  some=$(joined ', ' "${names[@]:0:10}")
  [ "${#names[@]}" -le 10 ] || some+=" and $((${#names[@]} - 10)) more, which $STEP_LOG names"
}

report_losses() {
  local some
  if [ -s "$test_folder/unreadable" ]; then
    name_all "Kubernetes $older cannot read" "$test_folder/unreadable"
    die "Kubernetes $older cannot read $some" "delete or change these objects, then run 'pulumi up' again. Their loss cannot be accepted, because each list with them would fail. $or_stay"
  fi
  sed -n 's/^user //p' "$test_folder/lost" | sort >"$test_folder/of-users"
  sort "$accepted_losses" | comm -23 "$test_folder/of-users" - >"$test_folder/refused"
  if [ -s "$test_folder/refused" ]; then
    name_all "Kubernetes $older would lose" "$test_folder/refused"
    die "Kubernetes $older would lose what users have written: $some" \
      "delete these objects, remove these fields, or accept their loss by adding to upgrade.acceptLoss: [$(head -n 100 "$test_folder/refused" | sed 's/.*/"&"/' | paste -sd ,)]. Then run 'pulumi up' again. $or_stay"
  fi
  sed -n 's/^other /is lost, but no user has written it: /p' "$test_folder/lost" >>"$STEP_LOG"
  say "has compared $(cat "$test_folder"/present/* | wc -l) objects with Kubernetes $older. Objects and fields that it loses: $(wc -l <"$test_folder/of-users") in upgrade.acceptLoss, and $(grep -c '^other ' "$test_folder/lost" || true) that are status or that Kubernetes has written. Those need no action, and $STEP_LOG names them"
}

receive_files
trap remove_identity EXIT
replace_old_identity
mend_unfinished # a rollback that is continued may have stopped this master's kubelet
remove_identity
umask 077
export CONTAINERD_SUPPRESS_DEPRECATION_WARNINGS=1 # they would hide the last lines of the log
[ "$ETCD" = stacked ] || die "a rollback cannot be rehearsed with an external etcd" "undo the edit of the stack file"
image=$(api_server_container | sed -n 's/^image\t//p')
{ [ -n "$image" ] && within 60 etcd_runs; } || die "this master has no API server or no running etcd member, so it cannot rehearse the rollback" "$(repair_this_host etcd)"
older_image=${image%@*}
older_image=${older_image%:*}:v$older
if [ "$older_image" = "${image%@*}" ]; then
  say "has the API server of Kubernetes $older already, so there is nothing to rehearse"
  exit 0
fi
have_image "$older_image"
refuse_moved_data
end_rehearsal
make_snapshot_folder
refuse_short_resources
start_cleaner
trap 'end_rehearsal; kill "$cleaner"' EXIT
copy_etcd
read_with_present_version
read_with_older_version
report_losses
