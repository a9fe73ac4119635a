# shellcheck shell=bash
# File systems that take no writes.

[[ -v lib_disks ]] && return
readonly lib_disks=1
. "$STEP_LIB/core/finding.sh"

# Prints one finding for each. A node works without /tmp, so that is only yellow.
check_disks() {
  local color=red listed size free inodes free_inodes mount seen=' '
  local folder folders=(/var/lib/{,etcd,containerd,kubelet} /var/log/ /etc/ /usr/local/lib/ /run/ /tmp)
  for folder in "${folders[@]}"; do
    if [ "$folder" = /tmp ]; then color=yellow; fi
    listed=$(timeout --signal=KILL 3 df --block-size=1K --output=size,avail,itotal,iavail,target "$folder" 2>/dev/null) || {
      [ $? = 137 ] || continue # the folder does not exist
      finding yellow "the file system of ${folder%/} does not answer within 3 s" "'dmesg' on this host says why: repair or replace that disk, or its server"
      return
    }
    read -r size free inodes free_inodes mount < <(echo "${listed#*$'\n'}")
    [[ $seen != *" $mount "* ]] || continue
    seen+="$mount "
    if [ ! -w "$folder" ]; then
      finding "$color" "the file system $mount is read-only" "the kernel does that after errors of a disk, which 'dmesg' on this host shows: repair or replace the disk, then reboot"
    elif [[ $size != 0 && $free -lt 1024 ]]; then
      finding "$color" "the file system $mount is full" "make room there: 'du -xh $mount | sort -h | tail' on this host lists the largest folders"
    elif [[ $inodes != 0 && $free_inodes = 0 ]]; then
      finding "$color" "the file system $mount has no free inodes" "remove files there: 'du -x --inodes $mount | sort -n | tail' on this host lists the fullest folders"
    fi
  done
}
