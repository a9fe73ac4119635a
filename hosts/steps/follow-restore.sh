# follow-restore: continues the control plane with this master alone, after `restore` has replaced etcd's data. Prints
# "newer=NAMES": nodes that have joined after the snapshot, and must join again.
set -euo pipefail
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/control-plane/kept-settings.sh"
. "$STEP_LIB/control-plane/registration.sh"
. "$STEP_LIB/control-plane/retired-keys.sh"
. "$STEP_LIB/etcd/alone.sh"
. "$STEP_LIB/node/node.sh"
. /etc/kubeadm-ha/host.conf

receive_files
. /run/kubeadm-ha/restore.conf
# With stacked etcd, `restore` has restarted the control plane.
if [ "$ETCD" != stacked ]; then
  trap 'run systemctl start kubelet' EXIT
  say "starts its control plane"
  stop_static_pods
  clear_pod_network # the snapshot may have different addresses for the pods of this node
  start_kubelet
fi
leave_retired_keys
await_api_server
note_present_keys
put_back_settings "$SNAPSHOT"
list_restored_nodes
newer=$(newer_nodes)
delete_nodes "$(former_nodes) $newer $GONE"
mark_as_master on_this_api_server
say_unknown_volumes
echo "newer=$newer"
say "runs the cluster with the snapshot $SNAPSHOT"
