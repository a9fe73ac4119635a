# shellcheck shell=bash
# What `npm run check` and `pulumi up` both report about a host that has not joined yet. No step refuses it: the first step
# prints it, and the program warns (components/hostReport/newHostWarnings.ts).

[[ -v lib_new_host ]] && return
readonly lib_new_host=1
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/node/foreign-files.sh"
. "$STEP_LIB/node/host-check.sh"
. "$STEP_LIB/node/network-addons.sh"
. "$STEP_LIB/node/pod-facts.sh"
. "$STEP_LIB/node/preflight.sh"
. "$STEP_LIB/system/firewall.sh"
. "$STEP_LIB/system/network-manager.sh"
. "$STEP_LIB/system/selinux.sh"

# report_new_host CHECK: prints its findings, and those that a host of any role can have. A failing check does not end the step.
report_new_host() {
  local found
  found=$(
    exec </dev/null 2>>"$STEP_LOG"
    "$1"
    check_names
    tell_time
  ) || true
  say_findings "$found" # at once: the program reads stdout only if the step succeeds
  echo "$found"
}

check_joining_host() {
  check_leftovers
  check_firewall
  check_network_manager
  check_kubelet_needs
  tell_addresses
  [ "$ROLE" != etcd ] || return 0
  check_kubeadm_preflight
  tell_pod_facts
}

check_new_load_balancer() {
  check_ports
  if [ "${ENDPOINT##*:}" = 6443 ]; then check_boot_distributions yellow; fi
  check_selinux
  check_firewall
  tell_addresses
}

# Reports what other clusters and container engines left.
check_leftovers() {
  local file files links
  files=$(files_in /etc/cni/net.d | paste -sd ' ')
  [ -z "$files" ] || finding yellow "there are networks of another container engine: $files" \
    "pods get the network whose file name sorts first${CNI_FILE:+, and that of the add-on is $CNI_FILE}; remove these files if nothing needs them"
  links=$(find /sys/class/net -mindepth 1 -printf '%f\n' | { grep -xf <(printf '%s\n' "${addon_links[@]}" 'cali.*') || true; } | paste -sd ' ')
  [ -z "$links" ] || finding yellow "there are network interfaces of a former cluster: $links" "restart the host"
  # systemd cannot be asked, because kubelet is not installed yet.
  for file in /etc/default/kubelet /etc/sysconfig/kubelet /etc/systemd/system/kubelet.service.d/*.conf; do
    ! grep -qs '^[^#;]*--root-dir' "$file" || finding red "$file sets --root-dir, but kubeadm-ha expects kubelet's data in /var/lib/kubelet" "remove the argument"
  done
}

# Load balancers and the hosts of etcd never connect to the endpoint by its name.
check_names() {
  local name=${ENDPOINT%:*}
  [[ $ROLE == @(master|worker) ]] || return 0
  timeout 10 getent ahosts "${name//[\[\]]/}" >/dev/null || finding red "$name, the cluster's endpoint, does not resolve" "add it to DNS, or to /etc/hosts of all hosts"
}

# An address with a lifetime is "dynamic". Source: ip-address(8)
tell_addresses() {
  command -v ip >/dev/null || return 0
  fact addresses "$(ip -4 -oneline address show | awk '{ sub(/\/.*/, "", $4); print $4 (/ dynamic / ? ",leased" : ",fixed") }' | paste -sd ' ')"
}

tell_time() { printf 'time\t%s\n' "$EPOCHREALTIME"; }
