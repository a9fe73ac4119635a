# shellcheck shell=bash
# Files of other programs in folders that kubeadm and the pod network also use: static pods such as kube-vip, networks
# of other container engines, data of another etcd. Files from before this host became a node stay when it leaves.

[[ -v lib_foreign_files ]] && return
readonly lib_foreign_files=1
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/network-addons.sh"

readonly shared_folders=(/etc/kubernetes/manifests /etc/cni/net.d /var/lib/cni) etcd_data=/var/lib/etcd member_manifest=/etc/kubernetes/manifests/etcd.yaml
# Names of these files before the first attempt to join, one per line.
readonly foreign_files=/var/lib/kubeadm-ha/foreign-files
# Archive of these files while the host is being reset.
readonly kept_foreign_files=/var/lib/kubeadm-ha/foreign-files.tar
# Archive of later files that are not known to belong to the cluster.
readonly removed_files=/var/lib/kubeadm-ha/removed-files.tar
# The network that takes the add-on's place during a reset.
readonly reset_network=/etc/cni/net.d/reset.conflist
# Exists while the etcd data on this host belongs to a member that kubeadm-ha created.
readonly own_data_marker=/var/lib/kubeadm-ha/etcd-data

# files_in FOLDER…: prints the files, one per line. A folder may be missing.
files_in() { find "$@" -type f 2>/dev/null || true; }

note_foreign_files() {
  files_in "${shared_folders[@]}" >"$foreign_files.tmp"
  put_marker "$foreign_files"
}

# kubeadm's check of the folder, which refuses the lost+found of a dedicated disk. `claim_etcd_data` replaces it.
readonly etcd_folder_check=DirAvailable--var-lib-etcd

foreign_etcd_data() { { find "$etcd_data" -mindepth 1 -maxdepth 1 ! -name lost+found 2>/dev/null || true; } | paste -sd ' '; }

# claim_etcd_data: refuses data of another etcd before this host gets a member.
claim_etcd_data() {
  local found
  found=$(foreign_etcd_data)
  [ -z "$found" ] || die "there is data of an etcd in $etcd_data that kubeadm-ha did not create: $found" \
    "move it, or choose a different host; if it is not needed, remove it; then run 'pulumi up' again"
  touch "$own_data_marker"
}

# Data without the marker, as that of an adopted member, is recognized by its static pod. Called before anything is removed.
note_own_data() { [ ! -e "$member_manifest" ] || touch "$own_data_marker"; }

remove_own_data() {
  [ -e "$own_data_marker" ] || return 0
  find "$etcd_data" -mindepth 1 -delete 2>>"$STEP_LOG" || true
  rm -f "$own_data_marker"
}

# Saves the files of other programs, because `kubeadm reset` empties the folders.
keep_foreign_files() {
  [ ! -e "$kept_foreign_files" ] || return 0
  touch "$foreign_files"
  keep_unknown_files
  if [ -s "$foreign_files" ]; then pack_files "$kept_foreign_files" <"$foreign_files"; fi
}

put_back_foreign_files() {
  [ -e "$kept_foreign_files" ] || return 0
  run tar --extract --file "$kept_foreign_files" --absolute-names || die "the files of other programs could not be restored" "they are in $kept_foreign_files; fix the problem that the lines above show, $then_repeat"
  rm -f "$kept_foreign_files"
}

# Saves files that appeared after this host joined. The cluster's network or another program created them.
keep_unknown_files() {
  local files
  files=$(files_in /etc/kubernetes/manifests /etc/cni/net.d | grep -vxFf "$foreign_files" \
    | grep -v -e '/\(kube-apiserver\|kube-controller-manager\|kube-scheduler\|etcd\)\.yaml$' \
    | grep -vxF "$(printf '/etc/cni/net.d/%s\n' "${addon_cni_files[@]}" && printf '%s\n' "${addon_files[@]}" "$reset_network")") || return 0
  spare_copy "$removed_files" /dev/null
  pack_files "$removed_files" <<<"$files"
  say "removes these files, with a backup in $removed_files: ${files//$'\n'/ }"
}

# pack_files ARCHIVE: packs the files that stdin lists, one per line. Some may no longer exist, or change meanwhile (status 1).
pack_files() {
  (umask 077 && tar --create --file "$1.tmp" --absolute-names --ignore-failed-read --files-from - 2>>"$STEP_LOG") || [ $? = 1 ] \
    || die "the files of other programs could not be saved in $1, so this host is not reset" "free disk space, or install tar if it is missing; $then_repeat"
  put_marker "$1"
}
