# leave-virtual-ip ADDRESS PORT: hands the virtual IP address over to another load balancer, and stops keepalived.
set -euo pipefail
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/load-balancer/hand-over.sh"
. "$STEP_LIB/load-balancer/virtual-ip.sh"
. "$STEP_LIB/system/firewall.sh"

readonly address=$1 port=$2

# If the step `virtual-ip` never began here, the address may be that of another program.
[ -e "$keepalived_conf" ] || exit 0

if ! has_address "$address"; then
  run systemctl stop kubeadm-ha-virtual-ip || true
elif [ -n "$(peer_addresses)" ] && leads_to_cluster 127.0.0.1 "$port" 5 && is_used_by_nodes src "$address"; then
  hand_over_address "$address" "$port"
else
  drop_address "$address" "$port" # the cluster has another endpoint now, or is deleted
fi
run systemctl start kubeadm-ha-load-balancer || true # an interrupted run may have stopped it
admit_new_connections "$address" "$port"
run systemctl disable kubeadm-ha-virtual-ip || true
rm -f "$keepalived_conf" /etc/systemd/system/kubeadm-ha-virtual-ip.service
run systemctl daemon-reload
follow_load_balancer_firewall
say "no longer has the virtual IP address $address"
