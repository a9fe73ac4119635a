# shellcheck shell=bash
# Sets up and removes the nginx for the application ports (forward.sh). Setting: FORWARDED_PORTS, missing if there are none.

[[ -v lib_forward_service ]] && return
readonly lib_forward_service=1
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/load-balancer/forward.sh"
. "$STEP_LIB/load-balancer/service.sh"
. "$STEP_LIB/node/host-check.sh"

check_forwarded_ports() {
  local port
  for port in ${FORWARDED_PORTS:-}; do
    ! ss --no-header --listening --tcp --numeric --processes "sport = :$port" | grep -vF "pid=$(forward_process)," >/dev/null \
      || finding red "TCP port $port is taken by $(listener_on "$port")" "stop that program and disable its service, or change the port in 'forward'"
  done
}

# start_forwarding FILE: makes it the configuration.
start_forwarding() {
  refuse_red "$(check_forwarded_ports)"
  run fit_to_host "$1" "$1.here" || die "nginx does not accept the new configuration of the application ports, and keeps the old one"
  cp "$1" "$forward_conf.new"
  sync --data "$forward_conf.new"
  (lock_forwarding && keep_leaving_nodes "$1" && mv -f "$forward_conf.new" "$forward_conf")
  write_nginx_unit "$forward_service" "application ports" forward.sh write_forward_conf "$forward_state/running.conf"
  run systemctl daemon-reload
  run systemctl start "$forward_service" || die "$forward_service does not start" "$(see_journal "$forward_service")"
  require_forwarding
  run systemctl enable "$forward_service" # last, because check-load-balancer then expects it to run
}

# keep_leaving_nodes NEW-FILE: a node that leaves is drained at the end of the run, and may have the only pods until then. The
# roster has all other nodes, also the lost ones.
keep_leaving_nodes() {
  local servers port address name
  forwards_ports || return 0
  servers=$(forwarded_servers)
  rm -f "$forward_state"/leaving/*
  while read -r port address name _; do
    [ -z "$name" ] || grep -qsE "^[a-z]+ $name( |$)" /var/lib/kubeadm-ha/roster || grep -qF "server ${address%:*}:" "$1" \
      || echo "$port $address $name standby" >>"$forward_state/leaving/$address"
  done <<<"$servers"
}

stop_forwarding() {
  has_forward_service || return 0
  run systemctl disable --now "$forward_service" || true
  rm -rf "$forward_unit" "$forward_state" "$forward_routes"
  run systemctl daemon-reload
  rm -f "$forward_conf"
  say "no longer forwards application ports"
}
