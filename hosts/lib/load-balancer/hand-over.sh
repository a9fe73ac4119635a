# shellcheck shell=bash
# Gives the virtual IP address to another load balancer.

[[ -v lib_hand_over ]] && return
readonly lib_hand_over=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/load-balancer/forward.sh"
. "$STEP_LIB/load-balancer/virtual-ip.sh"

# is_used_by_nodes FILTER…: checks whether a node has a connection that ss(8) selects with this filter. kube-proxy on every node,
# and kubelet on the workers, are always connected to the endpoint.
is_used_by_nodes() {
  local nodes connections client
  nodes=$(node_addresses)
  connections=$(ss --no-header --tcp --numeric state established "$@" 2>>"$STEP_LOG") || die "ss cannot list the connections of this load balancer"
  [ -n "$connections" ] || return 1
  while read -r _ _ _ client; do
    ! grep -qxF "${client%:*}" <<<"$nodes" || return 0
  done <<<"$connections"
  return 1
}

# The roster can have names instead of addresses.
node_addresses() {
  awk '$1 != "lost" { print $3; if ($5) { sub(/:[0-9]+$/, "", $5); print $5 } }' /var/lib/kubeadm-ha/roster \
    | sort -u | { xargs --no-run-if-empty getent ahosts || true; } | awk '{ print $1 }' | sort -u
}

# hand_over_address ADDRESS PORT: leaves keepalived stopped.
hand_over_address() {
  local is_taken=yes
  peer_leads_to_cluster "$2" 5 || die "this load balancer has the virtual IP address $1, and no other one leads to the API servers" \
    "repair another load balancer as 'npx kubeadm-ha status' advises, then run 'pulumi up' again"
  finish_application_requests "$@"
  drop_address "$@"
  within 15 accepts_connections "$1" "$2" || is_taken=no
  admit_new_connections "$@"
  [ "$is_taken" = yes ] || {
    run systemctl start kubeadm-ha-virtual-ip
    die "no other load balancer has taken the virtual IP address $1, so this one keeps it" \
      "'journalctl -u kubeadm-ha-virtual-ip' on the others says why; fix that, then run 'pulumi up' again"
  }
}

# finish_application_requests ADDRESS PORT: a connection cannot move with the address. So this host ignores new ones, whose
# clients try again after a second, and gives the open ones a moment. PORT is that of the API: its watches never end, and
# the next run needs it if this step is killed.
finish_application_requests() {
  local filter=(state connected exclude time-wait "src $1 and not sport = :$2 and not dport = :$2")
  forwards_ports || return 0
  # Before routing: without the address, a firewall would reject these packets as ones to forward.
  if command -v nft >/dev/null; then
    run nft "table ip kubeadm_ha_hand_over { chain prerouting { type filter hook prerouting priority mangle; ip daddr $1 tcp dport != $2 tcp flags & (syn | ack) == syn drop; }; }"
  else
    new_connections_rule --insert "$@"
  fi || say "warning: neither nft nor iptables works here, so requests to the application ports may fail while the address moves"
  within 2 has_no_connections "${filter[@]}" || run ss --kill --tcp "${filter[@]}" || true
}

# finish_requests_at_shutdown ADDRESS PORT: runs before keepalived stops. A step that stops it does this itself.
finish_requests_at_shutdown() {
  if [ "$(systemctl is-system-running)" = stopping ] && has_address "$1"; then finish_application_requests "$@"; fi
}

has_no_connections() { [ -z "$(ss --no-header --tcp --numeric "$@")" ]; }

# admit_new_connections ADDRESS PORT: also after a step that was killed.
admit_new_connections() {
  forwards_ports || return 0
  if command -v nft >/dev/null; then
    nft delete table ip kubeadm_ha_hand_over 2>/dev/null || true
  else
    while new_connections_rule --delete "$@"; do :; done
  fi
}

# new_connections_rule --insert|--delete ADDRESS PORT
new_connections_rule() { run iptables --wait --table mangle "$1" PREROUTING --destination "$2" --protocol tcp --syn ! --dport "$3" --jump DROP; }

# drop_address ADDRESS PORT: the connections to the address can be closed only while this host has it. Otherwise, a client that
# waits for the next event of a watch would wait until its own time limit. nginx stops, so that nobody connects again here, unless
# nodes also use another address of this host.
drop_address() {
  if is_used_by_nodes "sport = :$2" and not src "$1"; then
    run ss --kill state established src "$1" || true
    run systemctl stop kubeadm-ha-virtual-ip || true
  else
    run systemctl stop kubeadm-ha-load-balancer || true
    run systemctl stop kubeadm-ha-virtual-ip || true
    run systemctl start kubeadm-ha-load-balancer || true
  fi
}
