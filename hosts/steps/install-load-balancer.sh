# install-load-balancer: installs nginx with the stream module, as a service separate from the distribution's nginx, and
# the health check of its backends, which runs whenever nginx does.
set -euo pipefail
. "$STEP_LIB/core/cluster-id.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/load-balancer/forward-service.sh"
. "$STEP_LIB/load-balancer/leftovers.sh"
. "$STEP_LIB/load-balancer/network.sh"
. "$STEP_LIB/load-balancer/nginx.sh"
. "$STEP_LIB/load-balancer/service.sh"
. "$STEP_LIB/packages/manager.sh"
. "$STEP_LIB/system/cloud-init.sh"
. "$STEP_LIB/system/firewall.sh"
. "$STEP_LIB/system/needs.sh"
. "$STEP_LIB/system/selinux.sh"

readonly host_conf=/etc/kubeadm-ha/load-balancer.conf
# Exists from before the installation of nginx until the distribution's service is disabled.
readonly no_web_server=/etc/systemd/system/nginx.service.d/kubeadm-ha.conf

# nginx.org's package is built so, and conflicts with the distribution's packages.
has_built_in_stream() { [[ "$(nginx -V 2>&1) " == *' --with-stream '* ]]; }

has_stream_module() { command -v nginx >/dev/null && find -L /etc/nginx/modules-enabled -name '*stream.conf' -type f 2>/dev/null | grep . >/dev/null; }

# The package would start a web server on port 80 that is not needed, and fails if that cannot start, as without IPv6.
install_nginx() {
  command -v nginx >/dev/null || keep_web_server_off
  install_service_packages "${nginx_packages[@]}"
  [ -e "$no_web_server" ] || return 0
  run systemctl disable --now nginx
  rm "$no_web_server"
  rmdir --ignore-fail-on-non-empty "$(dirname "$no_web_server")"
}

# systemd skips the start without an error. Unlike a mask, this cannot be taken for the user's after an interruption.
# Source: systemd.unit(5), Conditions and Asserts
keep_web_server_off() {
  mkdir -p "$(dirname "$no_web_server")"
  printf '[Unit]\nConditionPathExists=!%s\n' "$no_web_server" >"$no_web_server"
  run systemctl daemon-reload
}

# On Ubuntu, needrestart restarts services after a library upgrade. That would close all connections.
# Source: needrestart's README, override_rc
keep_from_needrestart() {
  mkdir -p /etc/needrestart/conf.d
  # shellcheck disable=SC2016 # Perl's variable
  echo '$nrconf{override_rc}{qr(^kubeadm-ha-(load-balancer|virtual-ip))} = 0;' >/etc/needrestart/conf.d/kubeadm-ha.conf
}

# Pulumi deletes the resources of the previous name last, which would remove this load balancer.
receive_files_for_present_name() {
  local present=''
  if [ -e "$nginx_conf" ]; then present=$(cat "$host_conf"); fi
  receive_files
  . "$host_conf"
  [ -n "$present" ] && ! grep -qxF "NODE_NAME='$NODE_NAME'" <<<"$present" || return 0
  printf '%s\n' "$present" >"$host_conf"
  . "$host_conf"
  die "this host is load balancer $NODE_NAME of this cluster, and the configuration gives it another name" "set 'name: $NODE_NAME' on it; if $NODE_NAME is another host now, run '/usr/local/lib/kubeadm-ha/step remove-load-balancer </dev/null' on this one"
}

receive_file # the cluster's CA
refuse_other_load_balancer /run/kubeadm-ha/cluster-ca.crt
receive_files_for_present_name
if [ "$(host_stage)" = new ]; then wait_for_cloud_init; fi
refuse_unfit_host
mkdir -p /var/lib/kubeadm-ha # so the step ends with a record of what it writes
follow_selinux
follow_firewall load-balancer
if ! has_built_in_stream; then
  enable_stream_module
  { has_stream_module && [ ! -e "$no_web_server" ]; } || install_nginx
fi
command -v curl >/dev/null || install_service_packages curl
[ -z "${FORWARDED_PORTS:-}" ] || perl -MSocket -e '' 2>/dev/null || install_service_packages "${perl_packages[@]}"

write_nginx_unit kubeadm-ha-load-balancer "Kubernetes API servers" nginx.sh write_running_conf "$running_conf"

# It also closes connections. systemd adds up the capabilities.
write_unit kubeadm-ha-health-check <<UNIT
[Unit]
Description=Health check of the Kubernetes API servers behind the load balancer (kubeadm-ha)
After=kubeadm-ha-load-balancer.service
PartOf=kubeadm-ha-load-balancer.service
StartLimitIntervalSec=0

[Service]
ExecStart=/usr/local/lib/kubeadm-ha/health-check
Restart=always
RestartSec=1
$(nginx_sandbox)
CapabilityBoundingSet=CAP_NET_ADMIN

[Install]
WantedBy=kubeadm-ha-load-balancer.service
UNIT

keep_from_needrestart
run systemctl daemon-reload
run systemctl enable kubeadm-ha-load-balancer kubeadm-ha-health-check
# If the services run already, the script of the health check may have changed.
if systemctl --quiet is-active kubeadm-ha-load-balancer; then
  run systemctl restart kubeadm-ha-health-check
  steady 2 systemctl --quiet is-active kubeadm-ha-health-check || die "the health check of the load balancer does not start" \
    "$(see_journal kubeadm-ha-health-check); in a container, systemd needs nesting for its sandbox"
fi
say "nginx is installed"
