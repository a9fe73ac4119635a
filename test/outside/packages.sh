#!/usr/bin/env bash
# packages.sh: installs the packages of a node and a load balancer on this machine, from the official repositories, and checks them.
# Needs root. .github/workflows/outside.yml runs it in a container of each distribution.
# shellcheck disable=SC2154  # the libraries set them
set -euo pipefail

project=$(dirname "$(dirname "$(dirname "$(readlink -f "$0")")")")
export LC_ALL=C STEP_LIB=$project/hosts/lib STEP_NAME=packages STEP_LOG=/var/log/kubeadm-ha-packages.log
# shellcheck source=../../hosts/lib/core/say.sh
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/core/disk.sh"
# Settings of a node without package settings in the configuration.
# shellcheck source=/dev/null
. "$project/test/golden/host-apt.conf"
# shellcheck source=../../hosts/lib/packages/kubernetes-repositories.sh
. "$STEP_LIB/packages/kubernetes-repositories.sh"

explain() {
  local status=$?
  [ "$status" = 0 ] || {
    cat "$STEP_REASON" || true
    tail -n 60 "$STEP_LOG"
  } >&2
}

trap explain EXIT
install_tools
install_packages
[ "$(kubelet --version)" = "Kubernetes v$KUBERNETES_VERSION" ]
[ "$(kubeadm version --output short)" = "v$KUBERNETES_VERSION" ]
refuse_old_containerd
crictl --version
[ -z "$(missing_tool_packages)" ]
install_distribution_packages "${nginx_packages[@]}" keepalived
enable_stream_module
echo 'include /etc/nginx/modules-enabled/*.conf; events {} stream {}' >/etc/nginx/stream-check.conf
nginx -t -c /etc/nginx/stream-check.conf
"$package_tool" check
(. /etc/os-release && echo "$PRETTY_NAME: kubeadm $KUBERNETES_VERSION, containerd $(containerd_version)")
