#!/usr/bin/env bash
# init HOST: PID 1 of new PID, mount, UTS and IPC namespaces in the host's network namespace. Sets up the host's file
# systems, then becomes its systemd. Only supervise.sh calls it.
# shellcheck source-path=SCRIPTDIR
source "$(dirname "${BASH_SOURCE[0]}")/names.sh"
source "$(dirname "${BASH_SOURCE[0]}")/cgroups.sh"
source "$(dirname "${BASH_SOURCE[0]}")/identity.sh"
host=$1
folder=$(host_folder "$host")
root=$folder/root
trap 'exit "$init_failed"' ERR

# Kernel settings that kubelet and Cilium write. Each host gets its own files in their place.
private_sysctls=(
  kernel.panic=0 kernel.panic_on_oops=0 kernel.timer_migration=1 kernel.unprivileged_bpf_disabled=2
  vm.overcommit_memory=0 vm.swappiness=60 vm.max_map_count=65530
  fs.file-max=9223372036854775807 fs.inotify.max_user_instances=8192 fs.inotify.max_user_watches=524288
)

# Joins the host's group first: a new cgroup namespace shows the current group as the root of /sys/fs/cgroup.
enter_cgroup_namespace() {
  local pid
  read -r pid _ </proc/self/stat # /proc is still the machine's, so this is the process ID on the machine
  echo "$pid" >"$folder/run/init.pid"
  join_cgroup "$lab_cgroup/$host"
  exec unshare --cgroup "$0" "$host" in-cgroup-namespace
}

mount_disk() {
  local data
  mount -t overlay overlay -o "lowerdir=$(realpath "$folder/rootfs"),upperdir=$folder/upper,workdir=$folder/work" "$root"
  for data in containerd etcd kubelet; do # containerd uses overlay, which cannot be stacked on overlay
    mkdir -p "$root/var/lib/$data"
    mount --bind "$folder/data/$data" "$root/var/lib/$data"
  done
}

mount_proc() {
  local setting file path
  mount -t proc -o nosuid,nodev,noexec proc "$root/proc"
  mount --bind "$root/proc/sys" "$root/proc/sys"
  for setting in "${private_sysctls[@]}"; do
    file=$folder/run/sysctl.${setting%%=*}
    path=$root/proc/sys/$(tr . / <<<"${setting%%=*}")
    [[ -e $path ]] || continue # a kernel without BPF lacks one
    echo "${setting#*=}" >"$file"
    mount --bind "$file" "$path"
  done
  cat /proc/sys/kernel/random/uuid >"$folder/run/boot_id"
  mount --bind "$folder/run/boot_id" "$root/proc/sys/kernel/random/boot_id"
  mount --bind "$root/proc/sys/net" "$root/proc/sys/net"
  mount -o remount,bind,ro "$root/proc/sys"
  if [[ -e /proc/swaps ]]; then # the machine's swap would stop kubelet, and is not the host's to turn off
    head -n 1 /proc/swaps >"$folder/run/swaps"
    mount --bind "$folder/run/swaps" "$root/proc/swaps"
  fi
  if [[ -e $root/proc/sysrq-trigger ]]; then # it would reboot the machine
    mount --bind /dev/null "$root/proc/sysrq-trigger"
  fi
}

mount_sys() {
  mount -t sysfs -o ro,nosuid,nodev,noexec sysfs "$root/sys"
  if only_cgroup2; then
    mount -t cgroup2 -o nosuid,nodev,noexec cgroup2 "$root/sys/fs/cgroup"
  else
    mount_v1_cgroups "$root/sys/fs/cgroup"
  fi
}

mount_v1_cgroups() { # FOLDER
  local name options controller
  mount -t tmpfs -o mode=755,nosuid,nodev,noexec tmpfs "$1"
  while read -r name options; do
    mkdir "$1/$name"
    mount -t cgroup -o "nosuid,nodev,noexec,$options" cgroup "$1/$name"
    for controller in ${name//,/ }; do
      [[ -e $1/$controller ]] || ln -s "$name" "$1/$controller"
    done
  done < <(v1_hierarchies)
  # Without it, systemd does not notice that a group became empty, and every stop takes 120 s.
  mkdir "$1/unified"
  mount -t cgroup2 -o nosuid,nodev,noexec cgroup2 "$1/unified"
  mount -o remount,ro "$1"
}

mount_dev() {
  local dev=$root/dev
  mount -t tmpfs -o mode=755,nosuid tmpfs "$dev"
  copy_devices "$dev"
  mkdir "$dev/pts" "$dev/shm" "$dev/mqueue"
  mount -t devpts -o newinstance,ptmxmode=0666,mode=620,gid=5 devpts "$dev/pts"
  mount -t tmpfs -o mode=1777,nosuid,nodev tmpfs "$dev/shm"
  mount -t mqueue mqueue "$dev/mqueue"
  ln -s pts/ptmx "$dev/ptmx"
  ln -s /proc/self/fd "$dev/fd"
  ln -s /proc/self/fd/0 "$dev/stdin"
  ln -s /proc/self/fd/1 "$dev/stdout"
  ln -s /proc/self/fd/2 "$dev/stderr"
  : >"$dev/console"
  mount --bind "$folder/run/console.log" "$dev/console"
}

copy_devices() { # FOLDER; kmsg because kubelet does not start without it
  local device major minor mode
  mkdir "$1/net"
  for device in null zero full random urandom tty kmsg fuse net/tun; do
    [[ -c /dev/$device ]] || continue
    read -r major minor mode < <(stat --format='%t %T %a' "/dev/$device")
    mknod --mode="$mode" "$1/$device" c $((16#$major)) $((16#$minor))
  done
}

# Bundles that are added to the shelf later appear here too: this mount namespace is a slave of the machine's.
mount_shelf() {
  mkdir -p "$root/media/kubeadm-ha"
  mount --rbind "$shelf" "$root/media/kubeadm-ha"
  mount -o remount,bind,ro "$root/media/kubeadm-ha"
}

place_names() {
  hostname "$host"
  place_identity "$host" "$root"
  echo "nameserver $gateway" >"$root/etc/resolv.conf" # no DNS server runs there: names come from /etc/hosts
}

# Gives modprobe the kernel's modules, or a list of built-in ones if the machine has no folder of modules.
place_kernel_modules() {
  local release modules
  release=$(uname -r)
  modules=$root/usr/lib/modules/$release
  [[ ! -e $modules/modules.builtin.bin ]] || return 0
  mkdir -p "$modules"
  if [[ -d /lib/modules/$release ]]; then
    mount --bind -o ro "/lib/modules/$release" "$modules"
    return
  fi
  touch "$modules/modules.order" "$modules/modules.builtin.modinfo"
  cp "$LAB_FOLDER/scripts/modules.builtin" "$modules/"
  chroot "$root" depmod "$release"
}

become_host() {
  cd "$root"
  mkdir -p .machine
  pivot_root . .machine
  umount --lazy /.machine
  rmdir /.machine
  mount --make-rshared /
  cd /
  # Go programs sleep for microseconds thousands of times a second. If their timers may be a millisecond late, they wake
  # up far less often. All processes of the host inherit this.
  echo 1000000 >/proc/self/timerslack_ns
  # Debian 13's systemd refuses cgroup v1 without the last argument (NEWS of systemd 256).
  exec env -i container=lab PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin TERM=linux LANG=C.UTF-8 \
    /lib/systemd/systemd --log-target=journal SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1 </dev/null >/dev/console 2>&1
}

[[ ${2:-} == in-cgroup-namespace ]] || enter_cgroup_namespace
mount_disk
place_names
place_kernel_modules
mount_proc
mount_sys
mount_dev
mount -t tmpfs -o mode=755,nosuid,nodev tmpfs "$root/run"
mount_shelf
become_host
