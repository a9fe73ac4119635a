#!/usr/bin/env bash
# vm-disks HOST: creates the two disks of a virtual machine that is off: its own one, and one with the lab's bundles.
# Needs its own mount namespace. Only vm.sh calls it.
# shellcheck source-path=SCRIPTDIR
source "$(dirname "${BASH_SOURCE[0]}")/names.sh"
source "$(dirname "${BASH_SOURCE[0]}")/identity.sh"
host=$1
folder=$(host_folder "$host")

# FILE FOLDER SIZE OPTION…: the file is sparse, and exists only when it is complete.
make_disk() {
  rm -f "$1.unfinished"
  mke2fs -q -t ext4 -d "$2" "${@:4}" "$1.unfinished" "$3"
  mv "$1.unfinished" "$1"
}

make_own_disk() {
  local root=$folder/root
  mount -t overlay overlay -o "lowerdir=$(realpath "$folder/rootfs"),upperdir=$folder/upper,workdir=$folder/work" "$root"
  place_identity "$host" "$root"
  printf '%s\n' '[Match]' 'Driver=virtio_net' '[Network]' "Address=$(<"$folder/address")/24" "Gateway=$gateway" "DNS=$gateway" \
    >"$root/etc/systemd/network/10-lab.network"
  chmod 644 "$root/etc/systemd/network/10-lab.network"
  make_disk "$folder/disk.img" "$root" 24G
}

# A copy, because an emulated CPU reads a shared folder at about 1 MB/s.
copy_shelf() {
  local content
  content=$(find "$shelf" -mindepth 1 -maxdepth 1 -exec stat --format='%n %i %Y' {} + | sort)
  [[ ! -e $folder/shelf.img || $content != "$(cat "$folder/run/shelf" 2>/dev/null)" ]] || return 0
  make_disk "$folder/shelf.img" "$shelf" 64G -O ^has_journal -T largefile
  echo "$content" >"$folder/run/shelf"
}

[[ -e $folder/disk.img ]] || make_own_disk
copy_shelf
