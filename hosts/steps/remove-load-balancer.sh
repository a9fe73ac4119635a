# remove-load-balancer: stops the services and removes their files; nginx stays installed.
set -euo pipefail
. "$STEP_LIB/core/cluster-id.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/load-balancer/forward-service.sh"
. "$STEP_LIB/system/firewall.sh"

# Stops the health check first, because it would start nginx again. keepalived runs only if the whole cluster is deleted:
# otherwise, `leave-virtual-ip` has removed it.
for service in kubeadm-ha-health-check kubeadm-ha-virtual-ip kubeadm-ha-load-balancer; do
  run systemctl disable --now "$service" || true
  rm -f "/etc/systemd/system/$service.service"
done
stop_forwarding
rm -f /etc/needrestart/conf.d/kubeadm-ha.conf /etc/kubeadm-ha/{nginx,keepalived}.conf /run/kubeadm-ha-load-balancer.conf /run/kubeadm-ha/reload-due /var/lib/kubeadm-ha/roster /var/lib/kubeadm-ha/roster.ca
run systemctl daemon-reload
rm -rf /var/lib/kubeadm-ha/{serves-joined-masters,{,last-}maintenance-of-load-balancer} /etc/kubeadm-ha/virtual-ip-peers
close_firewall load-balancer
drop_cluster_id
say "is no longer a load balancer"
