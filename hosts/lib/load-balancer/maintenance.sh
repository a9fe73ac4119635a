# shellcheck shell=bash
# A load balancer while its host is patched (lib/maintenance/service.sh).

[[ -v lib_load_balancer_maintenance ]] && return
readonly lib_load_balancer_maintenance=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/load-balancer/forward.sh"
. "$STEP_LIB/load-balancer/hand-over.sh"
. "$STEP_LIB/load-balancer/virtual-ip.sh"

start_load_balancer() {
  run systemctl start kubeadm-ha-load-balancer || true
  if forwards_ports; then run systemctl start "$forward_service" || true; fi
  [ -z "$VIRTUAL_IP" ] || admit_new_connections "$VIRTUAL_IP" "$LOAD_BALANCER_PORT"
  [ -z "$VIRTUAL_IP" ] || run systemctl start --no-block kubeadm-ha-virtual-ip || true
}

other_load_balancer_serves() {
  local other
  for other in $OTHER_LOAD_BALANCERS; do
    ! leads_to_cluster "${other%:*}" "${other##*:}" 5 || return 0
  done
  return 1
}

# The preview has warned if there is no other one.
refuse_while_other_load_balancers_are_down() {
  [ -z "$OTHER_LOAD_BALANCERS" ] || waiting_until "another load balancer works" within 30 other_load_balancer_serves \
    || die "no other load balancer ($OTHER_LOAD_BALANCERS) leads to the API servers, and this one would be down as well" \
      "switch one on, or run $(repair_command '') if it is on, or set 'lost: true' on it; then run 'pulumi up' again"
}

# keepalived stays stopped, so that the address does not come back.
give_up_address() {
  [ -n "$VIRTUAL_IP" ] && [ -n "$OTHER_LOAD_BALANCERS" ] || return 0
  if has_address "$VIRTUAL_IP"; then
    say "hands over the virtual IP address $VIRTUAL_IP"
    hand_over_address "$VIRTUAL_IP" "$LOAD_BALANCER_PORT"
  else
    run systemctl stop kubeadm-ha-virtual-ip
  fi
}

# After an upgrade of its package, nginx cannot reload: the new module does not fit the running program.
restart_outdated_services() {
  local service process
  for service in kubeadm-ha-load-balancer $(! forwards_ports || echo "$forward_service") ${VIRTUAL_IP:+kubeadm-ha-virtual-ip}; do
    process=$(systemctl show --property MainPID --value "$service")
    grep -qsE ' /(usr|lib).* \(deleted\)$' "/proc/$process/maps" || continue
    say "restarts $service, whose program or libraries were upgraded"
    run systemctl restart "$service" || die "$service does not start after the upgrade" "$(see_journal "$service")"
  done
}

load_balancer_serves() {
  leads_to_cluster 127.0.0.1 "$LOAD_BALANCER_PORT" 5 && { [ -z "$VIRTUAL_IP" ] || systemctl --quiet is-active kubeadm-ha-virtual-ip; } \
    && { ! forwards_ports || systemctl --quiet is-active "$forward_service"; }
}

# keepalived takes the address only after two good checks (components/hostFiles/keepalivedConfiguration.ts).
wait_for_load_balancer() {
  wait_until 180 "this load balancer leads to the API servers for 5 s (see \"journalctl -u 'kubeadm-ha-*'\")" steady 5 load_balancer_serves
}
