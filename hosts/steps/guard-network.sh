# guard-network begin|end: runs on a master before and after Pulumi changes the objects of the network add-on, which stdin lists. The
# second call restarts the add-on's pods, and takes the change back if they do not survive it.
set -euo pipefail
. "$STEP_LIB/control-plane/addon-change.sh"
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/kubectl.sh"
. /etc/kubeadm-ha/host.conf

trap remove_identity EXIT
receive_files
copy_with_folders 0600 /etc/kubernetes/admin.conf "$admin_kubeconfig"
wait_for_api_server "$(step_kubeconfig)"
if [ "$1" = begin ]; then
  mapfile -t objects </run/kubeadm-ha/network-objects
  begin_addon_change network "${objects[@]}"
else
  end_addon_change network "correct the settings under 'network', or the add-on's manifest or chart, then run 'pulumi up' again"
fi
