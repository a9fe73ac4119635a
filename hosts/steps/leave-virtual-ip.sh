# leave-virtual-ip ADDRESS PORT: hands the virtual IP address over to another load balancer, and stops keepalived.
set -euo pipefail
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/load-balancer/virtual-ip.sh"
. "$STEP_LIB/system/firewall.sh"

readonly address=$1 port=$2

# is_used_by_nodes FILTER…: checks whether a node has a connection that ss(8) selects with this filter. kube-proxy on every node,
# and kubelet on the workers, are always connected to the endpoint.
is_used_by_nodes() {
  local nodes client
  nodes=$(node_addresses)
  while read -r _ _ _ client; do
    ! grep -qxF "${client%:*}" <<<"$nodes" || return 0
  done < <(ss --no-header --tcp --numeric state established "$@")
  return 1
}

# The roster can have names instead of addresses.
node_addresses() {
  awk '$1 != "lost" { print $3; if ($5) { sub(/:[0-9]+$/, "", $5); print $5 } }' /var/lib/kubeadm-ha/roster \
    | sort -u | { xargs --no-run-if-empty getent ahosts || true; } | awk '{ print $1 }' | sort -u
}

hand_over() {
  peer_leads_to_cluster "$port" 5 || die "this load balancer has the virtual IP address $address, and no other one leads to the API servers" \
    "repair another load balancer, then run 'pulumi up' again"
  stop
  within 15 accepts_connections "$address" "$port" || {
    run systemctl start kubeadm-ha-virtual-ip
    die "no other load balancer has taken the virtual IP address $address, so this one keeps it" \
      "look at 'journalctl -u kubeadm-ha-virtual-ip' on the others, then run 'pulumi up' again"
  }
}

# The connections to the address can be closed only while this host has it. Otherwise, a client that waits for the next event of a
# watch would wait until its own time limit. nginx stops, so that nobody connects again here, unless nodes also use another address
# of this host.
stop() {
  if is_used_by_nodes "sport = :$port" and not src "$address"; then
    run ss --kill state established src "$address" || true
    run systemctl stop kubeadm-ha-virtual-ip || true
  else
    run systemctl stop kubeadm-ha-load-balancer || true
    run systemctl stop kubeadm-ha-virtual-ip || true
    run systemctl start kubeadm-ha-load-balancer || true
  fi
}

if ! has_address "$address"; then
  run systemctl stop kubeadm-ha-virtual-ip || true
elif [ -n "$(peer_addresses)" ] && leads_to_cluster 127.0.0.1 "$port" 5 && is_used_by_nodes src "$address"; then
  hand_over
else
  stop # the cluster has another endpoint now, or is deleted
fi
run systemctl start kubeadm-ha-load-balancer || true # an interrupted run may have stopped it
run systemctl disable kubeadm-ha-virtual-ip || true
rm -f "$keepalived_conf" /etc/systemd/system/kubeadm-ha-virtual-ip.service
run systemctl daemon-reload
follow_load_balancer_firewall
say "no longer has the virtual IP address $address"
