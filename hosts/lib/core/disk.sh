# shellcheck shell=bash
# Power may be lost at any time. A file that was renamed in the last half minute may then be empty. So a file that marks
# a change as done is written to the disk after the change, and completely.
# Ubuntu has the sync of uutils. It writes nothing if one path is missing, and waits for all disks unless it has an option.
# Source: ext4(5), auto_da_alloc; sync(1); uutils 0.8.0, src/uu/sync/src/sync.rs

[[ -v lib_disk ]] && return
readonly lib_disk=1

# Writes all files of Kubernetes and its runtime to the disk. Does not wait for other disks of the host.
write_out() {
  local folder folders=()
  for folder in /etc /opt /usr/local /var/lib /var/lib/{containerd,etcd,kubelet}; do
    if [ -e "$folder" ]; then folders+=("$folder"); fi
  done
  sync --file-system "${folders[@]}" 2>/dev/null || true
}

# write_out_files FOLDER…: writes only the files in these folders to the disk.
write_out_files() { find "$@" -type f -exec sync --data {} +; }

# put_marker FILE: renames FILE.tmp to FILE, and writes both content and name to the disk.
put_marker() {
  sync --data "$1.tmp"
  mv -f "$1.tmp" "$1"
  sync --data "$(dirname "$1")"
}

# copy_with_folders MODE FILE COPY: also creates the folders of COPY. With its option for that, the install of uutils 0.8.0 replaces a
# linked folder by an empty one. Source: https://github.com/uutils/coreutils/issues/11469
copy_with_folders() { (umask 022 && mkdir -p "$(dirname "$3")") && install -m "$1" "$2" "$3"; }

# keep_copy FILE COPY: saves a copy that survives a power loss. Only root can read it.
keep_copy() { copy_with_folders 0600 "$1" "$2.tmp" && put_marker "$2"; }

# spare_copy COPY NEW: is called before NEW takes the name of a safety copy. An earlier one stays, as COPY.DIGEST.
spare_copy() { [ ! -e "$1" ] || cmp -s "$1" "$2" || ln -f "$1" "$1.$(sha256sum <"$1" | cut -c 1-8)"; }

# Prints a new place for data that etcd no longer uses.
folder_for_former_data() { echo "/var/lib/kubeadm-ha/etcd-before-recovery-$(date --utc +%Y-%m-%dT%H-%M-%SZ)"; }
