# shellcheck shell=bash
# Programs that steps, kubelet and its network plugins call, and that a minimal installation does not have.
# Source: https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/install-kubeadm/

[[ -v lib_tools ]] && return
readonly lib_tools=1
. "$STEP_LIB/core/own-tools.sh"
. "$STEP_LIB/packages/manager.sh"

missing_tool_packages() {
  local program
  for program in cmp conntrack curl hostname ip iptables modprobe openssl ps socat tar; do
    command -v "$program" >/dev/null || package_of_tool "$program"
  done
  missing_system_packages
}

# For packages.extra. An installed one is left alone, because its upgrade could restart a service that volumes need.
install_extra_packages() {
  local name missing=()
  for name in ${EXTRA_PACKAGES:-}; do is_package_installed "$name" || missing+=("$name"); done
  [ "${#missing[@]}" -gt 0 ] || return 0
  say "installs ${missing[*]} (packages.extra)"
  install_distribution_packages "${missing[@]}"
}

# For people: without this file, crictl guesses containerd's socket, prints a warning, and gives a busy containerd only 2 s.
# A file with other settings stays.
write_crictl_settings() {
  local socket='runtime-endpoint: unix:///run/containerd/containerd.sock'
  if [ ! -s /etc/crictl.yaml ] || [ "$(</etc/crictl.yaml)" = "$socket" ]; then printf '%s\ntimeout: 30\n' "$socket" >/etc/crictl.yaml; fi
}
