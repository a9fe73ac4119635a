# shellcheck shell=bash
# What the next boot would change on a node: swap, kernel modules, kernel settings, /etc/hosts, services and other distributions
# of Kubernetes. For `prepare`, `npm run check` and `npm run status`.

[[ -v lib_next_boot ]] && return
readonly lib_next_boot=1
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/node/kubelet-service.sh"
. "$STEP_LIB/node/swap.sh"

# check_next_boot COLOR [POD-COLOR]: COLOR is that of what would keep kubelet from starting, and POD-COLOR that of what would
# break pods. Default: yellow.
check_next_boot() {
  check_boot_swap "$1"
  check_boot_distributions "$1"
  check_boot_modules "${2:-}"
  [ "$ROLE" != etcd ] || return 0
  check_boot_sysctls "${2:-}"
  check_boot_hosts_file
}

# An adopted node has its own settings.
kubelet_tolerates_swap() {
  [ "$SWAP_ALLOWED" = yes ] || grep -qsE '^failSwapOn: *false|^[^#]*--fail-swap-on=false' \
    /var/lib/kubelet/{config.yaml,kubeadm-flags.env} /etc/default/kubelet /etc/sysconfig/kubelet \
    || allows_swap "$(arguments_of "$(kubelet_unit)")"
}

check_boot_swap() {
  local sources
  ! disables_swap || return 0
  sources=$(swap_at_boot | in_one_line)
  [ -n "$sources" ] || return 0
  if ! kubelet_tolerates_swap; then
    finding "$1" "the next boot switches swap on, and kubelet would not start: $sources" \
      "set 'swap: disable' and run 'pulumi up', or remove that swap and run 'systemctl daemon-reload'"
  elif ! swap_is_on; then
    finding yellow "swap is off, but the next boot switches it on: $sources" "run 'swapon --all' if you want swap, or set 'swap: disable'"
  fi
}

# check_boot_distributions COLOR: a node only gets a warning. There, their uninstallers would remove /var/lib/kubelet or the pod network.
# Sources: k3s-io/k3s, install.sh; https://docs.rke2.io/install/uninstall; https://docs.k0sproject.io/stable/reset/;
#          snap(8)
check_boot_distributions() {
  local link unit name uninstall disable advice color=$1
  for link in /etc/systemd/system/*.wants/{k3s,k3s-*,rke2-{server,agent},k0s{controller,worker},snap.microk8s.daemon-kubelite}.service; do
    unit=${link##*/}
    if [ ! -e "$link" ] || is_masked "$unit"; then continue; fi
    unit=${unit%.service}
    disable="systemctl disable --now $unit"
    case $unit in
      k3s*) name=k3s uninstall=$(uninstaller "$unit") ;;
      rke2-*) name=RKE2 uninstall=$(uninstaller rke2) ;;
      k0s*) name=k0s uninstall="systemctl stop $unit && k0s reset" ;;
      *) name=MicroK8s uninstall='snap remove microk8s' disable='snap stop --disable microk8s' ;;
    esac
    # k3s can have any such name, but so can a user's own service.
    [[ $unit != k3s-* || $unit == k3s-agent || -e $uninstall ]] || continue
    advice="run '$uninstall' on this host, which deletes $name and its data; or keep it off with '$disable'"
    if [ -e /etc/kubernetes/kubelet.conf ] || [ -e /etc/kubernetes/manifests/etcd.yaml ]; then
      advice="run '$disable' on this host; do not uninstall $name now, because that would damage this node"
      color=yellow
    fi
    finding "$color" "$name starts at the next boot ($unit.service), and would take the ports of Kubernetes" "$advice"
  done
}

# uninstaller NAME: prints the path of that script of k3s or RKE2.
uninstaller() {
  local folder
  for folder in /usr/bin /opt/bin /opt/rke2/bin /usr/local/bin; do
    if [ -e "$folder/$1-uninstall.sh" ]; then break; fi
  done
  echo "$folder/$1-uninstall.sh"
}

# boot_files FOLDER…: prints their *.conf in the order of the names. Of files with one name, only the first counts.
# Source: sysctl.d(5), modprobe.d(5)
boot_files() {
  local folder file
  for folder in "$@"; do
    for file in "$folder"/*.conf; do
      if [ -e "$file" ]; then printf '%s\t%s\n' "${file##*/}" "$file"; fi
    done
  done | awk -F '\t' '!seen[$1]++' | sort | cut -f2
}

# `modprobe NAME` loads a module of the blacklist, but systemd-modules-load does not. containerd's service loads overlay by
# name. Source: modprobe.d(5); systemd, src/shared/module-util.c
check_boot_modules() {
  local file module rule modules=(overlay)
  if [ "$ROLE" != etcd ]; then modules+=(br_netfilter); fi
  while read -r file; do
    for module in "${modules[@]}"; do
      rule="install\s+${module/_/[-_]}\s+(\S*/)?(true|false)"
      if [ "$module" != overlay ]; then rule+="|blacklist\s+${module/_/[-_]}"; fi
      ! grep -qsE "^\s*($rule)(\s|$)" "$file" \
        || finding "${1:-yellow}" "$file keeps the kernel module $module from being loaded at a boot: pods would fail" "remove that line"
    done
  done < <(boot_files /etc/modprobe.d /run/modprobe.d /usr/local/lib/modprobe.d /usr/lib/modprobe.d)
}

# Prints the files that a boot applies after the one of kubeadm-ha. ufw applies its own when it starts.
later_sysctl_files() {
  boot_files /etc/sysctl.d /run/sysctl.d /usr/local/lib/sysctl.d /usr/lib/sysctl.d | awk -F/ '$NF > "90-kubeadm-ha.conf"'
  if grep -qs '^ENABLED=yes' /etc/ufw/ufw.conf && [ -e /etc/ufw/sysctl.conf ]; then echo /etc/ufw/sysctl.conf; fi
}

# The last value counts. net.ipv4.conf.all.forwarding is another name of net.ipv4.ip_forward.
check_boot_sysctls() {
  local files file key keys='net.ipv4.ip_forward net.bridge.bridge-nf-call-iptables'
  if [ -n "${DUAL_STACK_IPS:-}" ]; then keys+=' net.ipv6.conf.all.forwarding'; fi
  mapfile -t files < <(later_sysctl_files)
  awk -F = -v keys=" $keys " '
    {
      gsub(/[ \t\r]/, ""); key = $1; sub(/^-/, "", key); gsub("/", ".", key)
      setting = key == "net.ipv4.conf.all.forwarding" ? "net.ipv4.ip_forward" : key
      if (index(keys, " " setting " ")) off[setting] = $2 == "0" ? key " " FILENAME : ""
    }
    END { for (setting in off) if (off[setting] != "") print off[setting] }' "${files[@]}" /dev/null | sort | while read -r key file; do
    finding "${1:-yellow}" "$file sets $key to 0 at each boot: pods would lose their network" "remove that line"
  done
}

check_boot_hosts_file() {
  local name
  cloud_init_writes_hosts || return 0
  name=${ENDPOINT%:*}
  has_name "$name" /etc/hosts && ! has_name "$name" /etc/cloud/templates/hosts.*.tmpl || return 0
  timeout 3 getent --service=dns ahosts "$name" >/dev/null \
    || finding yellow "cloud-init writes /etc/hosts at each boot, and then $name, the cluster's endpoint, would not resolve" \
      "add the name to DNS, or to the distribution's file in /etc/cloud/templates"
}

# The last value counts, and that of the user data comes last. Source: cloud-init, cloudinit/config/cc_update_etc_hosts.py
cloud_init_writes_hosts() {
  [ -d /etc/cloud ] && [ ! -e /etc/cloud/cloud-init.disabled ] || return 1
  { grep -hs '^manage_etc_hosts:' /etc/cloud/cloud.cfg{,.d/*.cfg} /var/lib/cloud/instance/{vendor-,}cloud-config.txt || true; } \
    | tail -n 1 | grep -iE "^[a-z_]+: *['\"]?(true|yes|on|1|template)" >/dev/null
}

# has_name NAME HOSTS-FILE…
has_name() { grep -qsiE "^[^#]*[^#[:space:]]\s+${1//./\\.}(\s|#|$)" "${@:2}"; }

# check_boot_services UNIT…
check_boot_services() {
  local unit
  for unit in "$@"; do
    [ "$(systemctl is-enabled "$unit" 2>/dev/null)" = enabled ] || finding yellow "$unit does not start at the next boot" "run 'systemctl enable $unit'"
  done
}
