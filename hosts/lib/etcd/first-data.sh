# shellcheck shell=bash
# Gives the first member of a new etcd the data of an uploaded snapshot, so that the cluster never runs without its objects.
# components/hostFiles/firstData.ts has the files. Source: https://etcd.io/docs/latest/op-guide/recovery/

[[ -v lib_first_data ]] && return
readonly lib_first_data=1
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/version.sh"
. "$STEP_LIB/etcd/snapshot-store.sh"
. "$STEP_LIB/etcd/temporary-etcd.sh"
. "$STEP_LIB/node/manifests.sh"

readonly first_data=/run/kubeadm-ha/first-data.conf first_edits=/run/kubeadm-ha/first-data-edits

# place_first_data KUBEADM-CONFIGURATION: does nothing unless the cluster is restored. kubelet does not run yet, so the static pod only
# tells the member's image and names.
place_first_data() (
  [ -e "$first_data" ] || return 0
  . "$first_data"
  trap 'end_temporary_etcd; rm -f "$manifests/etcd.yaml" "$snapshot_identity"' EXIT
  make_snapshot_folder
  mkdir -p "$test_folder"
  end_temporary_etcd # of an interrupted attempt
  require_store_programs
  run kubeadm init phase etcd local --config "$1" || die "kubeadm could not write etcd's static pod"
  have_image "$(image_in "$manifests/etcd.yaml")"
  fetch_snapshot "$SNAPSHOT" "$test_folder"
  refuse_unfit_first_data "$test_folder/$SNAPSHOT"
  say "restores the snapshot $SNAPSHOT"
  edit_snapshot
  restore_edited_snapshot
)

# refuse_unfit_first_data PATH: without ".db".
refuse_unfit_first_data() {
  local version
  is_whole "$1" || die "the stored snapshot $SNAPSHOT is damaged" "choose another one: $see_snapshots"
  version=$(value_in "$1.conf" kubernetes)
  [ "$(minor_of "$version")" = "$(minor_of "$KUBERNETES_VERSION")" ] \
    || die "the snapshot $SNAPSHOT is of Kubernetes $version, and kubernetesVersion is $KUBERNETES_VERSION" "set it to $version, then run 'pulumi up' again"
}

# The edits are lines "COMMAND KEY [ARGUMENT]" for etcdctl. No API server must see the data before them.
edit_snapshot() {
  local command key argument
  start_temporary_etcd "$SNAPSHOT"
  rm "$test_folder/$SNAPSHOT.db"
  while read -r command key argument; do
    run test_etcdctl --command-timeout 5m "$command" "$key" ${argument:+"$argument"} </dev/null || die "etcd could not change $key in the snapshot"
  done <"$first_edits"
  run test_etcdctl snapshot save "$test_folder/edited.db" </dev/null || die "etcd could not save the prepared snapshot"
  end_container "$temporary_etcd"
  rm -rf "$test_folder/data"
}

restore_edited_snapshot() {
  local name peer
  name=$(argument "$manifests/etcd.yaml" name) peer=$(argument "$manifests/etcd.yaml" initial-advertise-peer-urls)
  run in_test_container "$(snapshot_program)" snapshot restore "$test_folder/edited.db" --data-dir "$test_folder/data" \
    --name "$name" --initial-cluster "$name=$peer" --initial-advertise-peer-urls "$peer" --initial-cluster-token "restored-$(date +%s)" \
    || die "etcd could not restore the snapshot $SNAPSHOT"
  require_space /var/lib/etcd "$(needed_space)"
  mv "$test_folder/data/member" /var/lib/etcd/member
  write_out_files /var/lib/etcd
}
