# reset: removes the cluster from this host and keeps packages and runtime, so that it can join again.
# Source: https://kubernetes.io/docs/reference/setup-tools/kubeadm/kubeadm-reset/
set -euo pipefail
. "$STEP_LIB/certificates/renewal-timer.sh"
. "$STEP_LIB/core/cluster-id.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/snapshot-timer.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/node.sh"
. "$STEP_LIB/node/registry-cas.sh"
. "$STEP_LIB/node/shutdown.sh"
. "$STEP_LIB/node/swap.sh"
. "$STEP_LIB/system/firewall.sh"
. "$STEP_LIB/system/network-manager.sh"

# A copy of the data is consistent only if etcd does not write.
stop_etcd() {
  run systemctl stop kubelet || true
  start_containerd
  remove_control_plane_pods
}

if is_foreign; then
  # Its adoption has failed, or it has joined a different cluster by hand.
  say "is a node that this program has neither created nor adopted, and stays in its cluster"
else
  say "removes the cluster from this host (kubeadm reset)"
  if has_data_to_retain; then stop_etcd; fi
  # A host that leaves a cluster has left etcd already (step leave). If the whole cluster is deleted, members must not
  # wait for one another: kubeadm would need a quorum that no longer exists.
  reset_node --skip-phases=remove-etcd-member
  close_firewall node
  remove_network_manager_settings
  remove_registry_cas
fi
remove_shutdown_service
remove_renewal_timer
remove_swap_drop_in # after a boot, a kubelet without a cluster starts again and again
unschedule_snapshots
rm -f /etc/kubeadm-ha/snapshot-store.conf{,.new}
drop_cluster_id
