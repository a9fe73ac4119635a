# shellcheck shell=bash
# Programs that steps, kubelet and its network plugins call, and that a minimal installation does not have.
# Source: https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/install-kubeadm/

[[ -v lib_tools ]] && return
readonly lib_tools=1
. "$STEP_LIB/packages/manager.sh"

missing_tool_packages() {
  local program
  for program in cmp conntrack curl hostname ip iptables modprobe openssl ps socat tar; do
    command -v "$program" >/dev/null || package_of_tool "$program"
  done
  missing_system_packages
}

# Without this file, crictl guesses containerd's socket and prints a warning. An existing file stays.
write_crictl_settings() {
  if [ ! -s /etc/crictl.yaml ]; then echo 'runtime-endpoint: unix:///run/containerd/containerd.sock' >/etc/crictl.yaml; fi
}
