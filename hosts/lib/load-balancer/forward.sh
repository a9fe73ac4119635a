# shellcheck shell=bash
# The application ports of the setting `forward`, which have an nginx of their own. It uses the best nodes of each port, and
# the others only if those fail (forward-routes.sh). So a node that is being drained still serves if no other one can.

[[ -v lib_forward ]] && return
readonly lib_forward=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/load-balancer/forward-routes.sh"
. "$STEP_LIB/load-balancer/nginx.sh"
. "$STEP_LIB/load-balancer/probe.sh"

readonly forward_service=kubeadm-ha-load-balancer-forward
readonly forward_unit=/etc/systemd/system/$forward_service.service
# From components/hostFiles/forwardConfiguration.ts.
readonly forward_conf=/etc/kubeadm-ha/forward.conf
# What changes while nginx runs. It is in memory, so none of it can outlast a reboot.
#   answering         the addresses that accept connections, from the health check
#   standby           the names of the nodes that a rollout has taken out
#   leaving/ADDRESS   lines of forwarded_servers for a node that leaves the cluster, until it no longer answers
#   running.conf      what nginx reads
#   written, loaded   the configuration that it comes from, and the last one that nginx has loaded
readonly forward_state=/run/kubeadm-ha-forward

forwards_ports() { [ -e "$forward_conf" ]; }

has_forward_service() { [[ -e $forward_conf || -e $forward_unit ]]; }

forward_process() { nginx_service=$forward_service nginx_process; }

state_words() { echo " $(cat "$forward_state/$1" 2>/dev/null) "; }

# write_state FILE WORDS
write_state() { echo "$2" >"$forward_state/$1.new" && mv -f "$forward_state/$1.new" "$forward_state/$1"; }

# Prints "PORT ADDRESS NAME active|standby" for each backend of each port.
forwarded_servers() {
  awk -v standby="$(state_words standby)" '
    $1 == "upstream" { port = substr($2, length("port-") + 1) }
    $1 == "server" && $3 ~ /^max_fails/ { print port, $2, $5, ($6 == "drained" || index(standby, " " $5 " ") ? "standby" : "active") }' "$forward_conf"
  cat "$forward_state"/leaving/* 2>/dev/null || true
}

forwarded_addresses() { forwarded_servers | cut -d' ' -f2 | sort -u; }

# Prints "PORT/NAME/active|standby" for each backend that answers now.
working_servers() {
  awk 'FILENAME == ARGV[1] { answers[$1]; next } $2 in answers { print $1 "/" $3 "/" $4 }' \
    <(answering_among "$(forwarded_addresses)") <(forwarded_servers)
}

# Prints "PORT ADDRESS NAME RANK". A node that answers is better than one that does not, and then an active one is better
# than one on standby.
ranked_servers() {
  forwarded_servers | awk -v answering="$(state_words answering)" '{ print $1, $2, $3, 2 * (index(answering, " " $2 " ") > 0) + ($4 == "active") }'
}

# Holds until the subshell ends.
lock_forwarding() {
  install -d -m 0700 /run/kubeadm-ha-locks "$forward_state/leaving"
  exec 8>>/run/kubeadm-ha-locks/forward
  flock 8
}

# Runs whenever nginx starts or reloads. systemd sets MAINPID only for a reload.
write_forward_conf() {
  mkdir -p "$forward_state"
  # The sockets of an nginx that was killed would keep the next one from listening.
  [ -n "${MAINPID:-}" ] || rm -f "$forward_routes"/*-{first-*,second-*,any}
  ranked_servers | link_routes && ranked_servers | routed_conf "$forward_conf" >"$forward_state/written" \
    && fit_to_host "$forward_state/written" "$forward_state/next.conf" && mv -f "$forward_state/next.conf" "$forward_state/running.conf"
}

# Its name did not resolve when nginx read the file.
misses_answering_node() {
  local server_address
  for server_address in $(state_words answering); do
    if grep -qF "server $server_address " "$forward_state/loaded" && ! grep -qF "server $server_address " "$forward_state/running.conf"; then return; fi
  done
  return 1
}

# Returns when nginx uses the present ranks. It reloads only for other ports or another list of nodes. Open connections stay.
update_forwarding() (
  nginx_service=$forward_service
  lock_forwarding
  ranked_servers | link_routes || exit 1
  ! ranked_servers | routed_conf "$forward_conf" | cmp -s - "$forward_state/loaded" || misses_answering_node || exit 0
  rm -f "$forward_state/loaded"
  workers=$(nginx_workers)
  # Until nginx has workers, the signal would end it.
  [[ $workers == *[0-9]* ]] && systemctl reload "$forward_service" && within 10 has_other_workers "$workers" \
    && cp "$forward_state/written" "$forward_state/loaded"
)

require_forwarding() {
  within_or_log 20 update_forwarding || die "nginx did not load the configuration of the application ports" \
    "$(see_journal "$forward_service"). If nginx was upgraded there, run 'systemctl restart $forward_service'; this closes their connections once"
}
