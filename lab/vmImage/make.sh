#!/usr/bin/env bash
# make BASE ROOT: copies the root file system of a lab host, and turns the copy into that of a virtual machine.
# Needs its own mount namespace. What differs from host to host is put there by host/vm-disks.sh.
set -euo pipefail
base=$1
root=$2
codename=$(sed -n 's/^VERSION_CODENAME=//p' "$base/usr/lib/os-release")

# tiny-initramfs only loads three drivers. Debian's usual initramfs runs udev, which is slow on an emulated CPU.
packages=(linux-image-amd64 tiny-initramfs apparmor e2fsprogs linux-sysctl-defaults systemd-resolved udev)

write() { # FILE LINE…
  local file=$root$1
  shift
  mkdir -p "${file%/*}"
  printf '%s\n' "$@" >"$file"
}

in_root() { chroot "$root" env DEBIAN_FRONTEND=noninteractive LC_ALL=C TMPDIR=/tmp "$@"; }

# Prints the mirrors from which this machine has its Debian packages, or else Debian's own.
apt_sources() {
  # shellcheck disable=SC2016 # for apt
  apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) main' 'Created-By: Packages' 'Origin: Debian' \
    | sed -nE "s/ (bookworm|trixie)/ $codename/p" | sort -u | grep . \
    || echo "deb http://deb.debian.org/debian $codename main"
}

# apt reaches the mirrors as on this machine. Its settings and downloads are in /run, and so do not stay in the tree.
install_packages() {
  local apt=(apt-get --quiet --yes --no-install-recommends --config-file /run/apt.conf)
  mount -t proc proc "$root/proc"
  mount --rbind /dev "$root/dev"
  mount -t tmpfs tmpfs "$root/run"
  mkdir -p "$root"/run/{lists,archives}/partial
  apt_sources >"$root/run/sources.list"
  cp --dereference /etc/ssl/certs/ca-certificates.crt "$root/run/"
  cp --dereference --remove-destination /etc/{hosts,resolv.conf} "$root/etc/"
  write /run/apt.conf "$(apt-config dump | grep -E '^Acquire::(https?|Check-|Retries)')" \
    'Acquire::https::CaInfo "/run/ca-certificates.crt";' 'Acquire::Languages "none";' \
    'Dir::Etc::sourcelist "/run/sources.list";' 'Dir::State::lists "/run/lists";' 'Dir::Cache "/run";' \
    'DPkg::Options:: "--force-unsafe-io";'
  in_root "${apt[@]}" update --error-on=any
  in_root "${apt[@]}" install "${packages[@]}"
  in_root mktirfs -o /boot/lab-initrd -m no -M no --include-modules=virtio_pci,virtio_blk,crc32c_generic,ext4 \
    "$(ls "$root/usr/lib/modules")"
  umount --lazy "$root"/{proc,dev,run}
}

# The other hosts share the machine's kernel and devices, and must leave them alone.
use_own_kernel() {
  rm "$root"/etc/systemd/system/systemd-{udev*,networkd-wait-online.service} "$root/etc/systemd/journald.conf.d/lab.conf"
  find "$root/etc/sysctl.d" -lname /dev/null -delete
  mkdir -p "$root/var/log/journal"
}

configure_network() {
  systemctl --root="$root" --quiet enable systemd-networkd systemd-resolved
  write /etc/systemd/resolved.conf.d/lab.conf '[Resolve]' FallbackDNS= LLMNR=no MulticastDNS=no # nothing outside the lab
  ln -sf ../run/systemd/resolve/stub-resolv.conf "$root/etc/resolv.conf"
}

# Debian's installer sets up swap, too.
configure_disks() {
  head -c 64M /dev/zero | tr '\0' x >"$root/swapfile" # mke2fs would turn zeros into holes, which swapon refuses
  chmod 600 "$root/swapfile"
  in_root mkswap /swapfile
  mkdir -p "$root/media/kubeadm-ha"
  write /etc/fstab '/dev/vda / ext4 defaults 0 0' '/swapfile none swap sw 0 0' '/dev/vdb /media/kubeadm-ha ext4 ro 0 0'
}

spare_emulated_cpu() {
  # Each boot would load some hundred profiles, for programs that are not installed.
  find "$root/etc/apparmor.d" -maxdepth 1 -type f ! -name runc -delete
  write /var/lib/systemd/linger/root # or each login would start a systemd for the user
  touch "$root"/{etc,var}/.updated   # the caches of libraries, hardware and messages are up to date
}

cp --archive "$base" "$root"
install_packages
use_own_kernel
configure_network
configure_disks
spare_emulated_cpu
