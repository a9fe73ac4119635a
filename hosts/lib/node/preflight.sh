# shellcheck shell=bash
# What kubeadm's preflight checks and kubelet would refuse on a new host. host-check.sh has the size, the ports, swap and
# the version of cgroups. `prepare` itself sets up the container runtime and forwarding.
# Sources: Kubernetes 1.37.2, cmd/kubeadm/app/preflight/checks{,_linux}.go; k8s.io/system-validators 1.12.1, validators/

[[ -v lib_preflight ]] && return
readonly lib_preflight=1
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/node/host-check.sh"
. "$STEP_LIB/packages/tools.sh"

check_kubeadm_preflight() {
  local program
  for program in cp losetup mount; do
    command -v "$program" >/dev/null || is_ignored "fileexisting-$program" || finding red "the program $program is missing, and kubeadm needs it" "install it"
  done
  is_ignored systemverification || check_kernel_options
}

check_kernel_options() {
  local enabled option missing='' advice="boot the distribution's standard kernel, or add SystemVerification to kubeadm.ignorePreflightErrors"
  if ! enabled=$(kernel_options); then
    modprobe --dry-run configs 2>/dev/null || finding yellow "the kernel's configuration cannot be read, and kubeadm would refuse that" "$advice"
    return 0
  fi
  for option in NAMESPACES {NET,PID,IPC,UTS}_NS CPUSETS MEMCG INET EXT4_FS PROC_FS '(NETFILTER_XT|IP_NF)_TARGET_REDIRECT' \
    NETFILTER_XT_MATCH_COMMENT FAIR_GROUP_SCHED CGROUPS CGROUP_{PIDS,SCHED} $(! has_cgroup_v2 || echo CGROUP_BPF); do
    grep -qxE "CONFIG_$option=[ym]" <<<"$enabled" || missing+=" CONFIG_$option"
  done
  [ -z "$missing" ] || finding red "the kernel lacks$missing, and kubeadm would refuse it" "$advice"
}

kernel_options() {
  local file release
  read -r release </proc/sys/kernel/osrelease || return 1
  for file in /proc/config.gz {/boot,/usr/lib/ostree-boot,/usr/lib/kernel}/config-"$release" \
    /usr/src/linux{-"$release",,-headers-"$release"}/.config /usr/lib/modules/"$release"/{config,build/.config}; do
    [ -e "$file" ] || continue
    gzip --decompress --force --stdout <"$file"
    return
  done
  return 1
}

# Source: kubelet, pkg/kubelet/kubelet.go (oomwatcher) and cm/container_manager_linux.go
check_kubelet_needs() {
  local missing
  missing=$(missing_controllers | paste -sd ' ')
  [ -z "$missing" ] || finding red "these cgroup controllers are off, and kubelet needs them: $missing" \
    "remove cgroup_disable from the kernel's command line, or add cgroup_enable=memory on a Raspberry Pi; then reboot"
  [ -e /dev/kmsg ] || finding red "/dev/kmsg is missing, and kubelet would not start" "if this host is a container, give it that device"
  missing=$([ "$PACKAGES" != bundle ] || missing_tool_packages | paste -sd ' ')
  [ -z "$missing" ] || finding red "this host lacks packages that a node needs, and the bundle does not have them: $missing" "install them"
  check_kernel_settings
}

missing_controllers() {
  local name
  if has_cgroup_v2; then
    for name in cpu cpuset memory pids; do grep -qw "$name" /sys/fs/cgroup/cgroup.controllers || echo "$name"; done
  else
    for name in cpu cpuacct cpuset devices freezer memory pids; do [ -e "/sys/fs/cgroup/$name" ] || echo "$name"; done
  fi
}

# kubelet sets these when it starts, unless it has protectKernelDefaults.
check_kernel_settings() {
  local setting file differing='' fixed=''
  for setting in vm.overcommit_memory=1 vm.panic_on_oom=0 kernel.panic=10 kernel.panic_on_oops=1 kernel.keys.root_max{keys=1000000,bytes=25000000}; do
    file=${setting%=*}
    file=/proc/sys/${file//.//}
    [[ -e $file && $(<"$file") != "${setting#*=}" ]] || continue
    if [ -w "$file" ]; then differing+=" $setting"; else fixed+=" $setting"; fi
  done
  [ -z "$fixed" ] || finding yellow "kubelet would not start, because it cannot set$fixed" "if this host is a container, set that on its machine"
  fact kernel-settings "${differing# }"
}
