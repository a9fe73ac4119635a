# shellcheck shell=bash
# Requirements for a host before it becomes a node. lib/system/needs.sh lists which host gets which check.
# Source: https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/install-kubeadm/#before-you-begin

[[ -v lib_host_check ]] && return
readonly lib_host_check=1
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/core/proxy.sh"
. "$STEP_LIB/core/version.sh"
. "$STEP_LIB/node/address.sh"
. "$STEP_LIB/node/dual-stack.sh"
. "$STEP_LIB/node/foreign-files.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/manifests.sh"
. "$STEP_LIB/node/next-boot.sh"
. "$STEP_LIB/node/swap.sh"
. "$STEP_LIB/packages/bundle-index.sh"
. "$STEP_LIB/packages/manager.sh"
. "$STEP_LIB/system/selinux.sh"

check_swap() {
  local missing
  swap_is_on || return 0
  if disables_swap; then
    missing=$(swap_beyond_memory)
    [ -z "$missing" ] || finding red "swap cannot be switched off: $missing MiB of it do not fit into the memory" "stop programs on this host, or drain it"
  elif [ "$SWAP_ALLOWED" != yes ]; then
    finding red "swap is on, and kubelet would not start" "set 'swap: disable', or kubeadm.kubeletConfiguration.failSwapOn: false"
  fi
}

check_system() {
  [ "$(cat /proc/1/comm)" = systemd ] || finding red "systemd does not run as process 1" "kubelet and containerd are systemd services; use a host with systemd"
  check_swap
  check_address
  if [ "$PACKAGES" = bundle ]; then check_bundle_architecture; else check_package_manager; fi
}

# Reads only the index and the first bytes of a program. Other checks report a bundle that cannot be read at all.
check_bundle_architecture() {
  local index of_bundle url=$BUNDLE_URL
  index=$(index_in "$(read_from_bundle "$url/SHA256SUMS")")
  if [ -n "$index" ]; then
    if [ -z "$(own_digest_in "$index")" ]; then
      missing_architecture "$index"
      return
    fi
    url+=/$(host_architecture)
    read_from_bundle --retry 3 "$url/SHA256SUMS" >/dev/null \
      || finding red "$url/SHA256SUMS cannot be read from this host" "copy the bundle again, with that folder"
  fi
  of_bundle=$(read_from_bundle --range 0-19 "$url/bin/kubeadm" | elf_architecture) || true
  [ -z "$of_bundle" ] || [ "$of_bundle" = "$(host_architecture)" ] || missing_architecture "$of_bundle"
}

# read_from_bundle [OPTION…] URL
read_from_bundle() { with_proxy curl --fail --silent --max-time 10 "$@" 2>/dev/null </dev/null; }

# Prints the architecture of the program on stdin, if bundles exist for it. Source: elf(5), e_machine
elf_architecture() {
  case $(head -c 20 | od -An -v -tx1 | tr -d ' \n') in
    7f454c46*3e00) echo amd64 ;;
    7f454c46*b700) echo arm64 ;;
  esac
}

# Those of a bundle are replaced. The packages put theirs into /usr/bin, which comes later on the PATH.
check_hiding_programs() {
  local program version
  [[ $PACKAGES != bundle && ! -e /var/lib/kubeadm-ha/bundle-installed ]] || return 0
  for program in /usr/local/bin/kube{adm,let}; do
    [[ -x $program && $(readlink -f "$program") != /usr/bin/* ]] || continue
    version=$(if [[ $program == *adm ]]; then "$program" version --output short; else "$program" --version; fi 2>/dev/null) || true
    [ "${version##* }" = "v$KUBERNETES_VERSION" ] \
      || finding red "$program is not version $KUBERNETES_VERSION, and would hide the program of the package" "remove that file"
  done
}

is_ignored() { [[ " ${IGNORED_CHECKS:-} " == *" $1 "* ]]; }

# Minimum that kubeadm requires of a master. Source: kubeadm, app/constants, ControlPlaneNumCPU and ControlPlaneMem
check_size() {
  local memory free folder
  memory=$(($(awk '$1 == "MemTotal:" { print $2 }' /proc/meminfo) / 1024))
  if [ "$ROLE" = master ]; then
    [ "$(nproc)" -ge 2 ] || is_ignored numcpu || finding red "there is one CPU, and a master needs 2" "use a larger host"
    [ "$memory" -ge 1700 ] || is_ignored mem || finding red "there are $memory MiB of memory, and a master needs 1700" "use a larger host"
  fi
  folder=/var/lib/containerd
  if [ ! -d "$folder" ]; then folder=/var/lib; fi
  free=$(df --output=avail --block-size=1M "$folder" | tail -n 1)
  if [ "$free" -lt 2000 ] && ! command -v kubelet >/dev/null; then
    finding red "$((free)) MiB are free in $folder, and packages and images alone need 2000" "make room: 'du -xh $folder | sort -h | tail' on this host lists the largest folders"
  elif [ "$free" -lt 15000 ]; then
    finding yellow "$((free)) MiB are free in $folder" "kubelet evicts pods when 85 % of the disk is used; 15 GiB or more are recommended"
  fi
}

has_cgroup_v2() { [ -e /sys/fs/cgroup/cgroup.controllers ]; }

# Checks whether the kernel uses cgroup v1, with which kubelet does not start by default since 1.35.
# Source: https://kubernetes.io/docs/concepts/architecture/cgroups/
lacks_cgroup_v2() { ! has_cgroup_v2 && [ "$(minor_of "$KUBERNETES_VERSION")" -ge 35 ]; }

check_cgroups() {
  ! lacks_cgroup_v2 || [ "${CGROUP_V1_ALLOWED:-no}" = yes ] || is_ignored systemverification \
    || finding red "the kernel uses cgroup v1, and kubelet $KUBERNETES_VERSION would not start" \
      "boot the host with systemd.unified_cgroup_hierarchy=1, or set kubeadm.kubeletConfiguration.failCgroupV1: false"
}

# Source: https://kubernetes.io/docs/reference/networking/ports-and-protocols/
check_ports() {
  local port listener
  command -v ss >/dev/null || return 0
  for port in $(ports_of_role); do
    if ! is_ignored "port-$port" && listener=$(listener_on "$port"); then
      finding red "TCP port $port is taken by $listener" "stop that program and disable its service, or use a different host"
    fi
  done
}

ports_of_role() {
  case $ROLE in
    master) echo "$(api_server_port) 10250 10256 10257 10259 $([ "$ETCD" != stacked ] || echo 2379 2380 2381)" ;;
    worker) echo 10250 10256 ;;
    etcd) echo 2379 2380 ;;
    load-balancer) echo "$LOAD_BALANCER_PORT" ;;
  esac
}

# listener_on PORT: prints the name of the program that listens there. Returns 1 if there is none.
listener_on() {
  local line
  line=$(ss --no-header --listening --tcp --numeric --processes "sport = :$1")
  [ -n "$line" ] || return 1
  if [[ $line =~ \(\(\"([^\"]+)\" ]]; then echo "${BASH_REMATCH[1]}"; else echo "a program"; fi
}

check_etcd_data() {
  local found
  [[ $ROLE-${ETCD:-} =~ ^(master-stacked|etcd-)$ ]] && [ ! -e "$own_data_marker" ] || return 0
  found=$(foreign_etcd_data)
  [ -z "$found" ] || finding red "there is data of another etcd in $etcd_data: $found" "move it, or remove it if it is not needed"
}

check_endpoint_name() {
  local name=${ENDPOINT%:*}
  timeout 10 getent ahosts "${name//[\[\]]/}" >/dev/null || finding red "$name, the cluster's endpoint, does not resolve" "add it to DNS, or to /etc/hosts of all hosts"
}

# An address with a lifetime is "dynamic". Source: ip-address(8)
tell_addresses() {
  command -v ip >/dev/null || return 0
  fact addresses "$(ip -4 -oneline address show | awk '{ sub(/\/.*/, "", $4); print $4 (/ dynamic / ? ",leased" : ",fixed") }' | paste -sd ' ')"
}
