# repair-load-balancer: undoes changes by hand on a load balancer, for the command `repair`. repair.conf has SETTINGS, those to
# restore (lib/core/recorded-settings.sh). Open connections stay.
set -euo pipefail
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/recorded-settings.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/load-balancer/forward.sh"
. "$STEP_LIB/load-balancer/nginx.sh"
. "$STEP_LIB/load-balancer/virtual-ip.sh"

receive_files
. /run/kubeadm-ha/repair.conf
restore_settings "$(chosen_settings . | grep -vxF "$nginx_conf" || true)"
run systemctl daemon-reload
if [ -n "$(chosen_settings '/nginx\.conf$')" ]; then
  say "restores $nginx_conf"
  keep_changed_file "$nginx_conf"
  cp "$recorded_files$nginx_conf" "$nginx_conf.new"
  use_nginx_conf
fi
services=(kubeadm-ha-load-balancer kubeadm-ha-health-check)
if [ -e "$keepalived_conf" ]; then
  run reload_keepalived
  services+=(kubeadm-ha-virtual-ip)
fi
if forwards_ports; then services+=("$forward_service"); fi
for service in "${services[@]}"; do
  { run systemctl enable "$service" && run systemctl start --no-block "$service" && waiting_until "$service runs" within 60 steady 2 systemctl --quiet is-active "$service"; } \
    || die "$service does not start" "'journalctl -u $service' on this host says why; fix that, then run the same command again"
done
# The services choose the nodes with the installed scripts, which may be those of another release.
if forwards_ports; then STEP_LIB=$STEP_INSTALLED/lib bash -euo pipefail -c '. "$STEP_LIB/load-balancer/forward.sh" && require_forwarding'; fi
say "is repaired"
