# leave: removes this node from the cluster in an order that loses nothing: pods, API server, etcd leadership, etcd
# member, Node.
# Runs on the leaving host itself; the load balancer no longer forwards to it.
# Source: https://kubernetes.io/docs/tasks/administer-cluster/safely-drain-node/, kubeadm reset phases
set -euo pipefail
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/drain.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/kubectl.sh"
. "$STEP_LIB/node/kubelet.sh"
. "$STEP_LIB/node/node.sh"
. /etc/kubeadm-ha/host.conf
if [ "$ROLE" != worker ]; then
  . "$STEP_LIB/etcd/etcd.sh"
  . "$STEP_LIB/etcd/leadership.sh"
  . "$STEP_LIB/etcd/restart-lock.sh"
  . "$STEP_LIB/node/control-plane-containers.sh"
fi

# Shuts the API server down gracefully while etcd still answers: connected clients move to the other masters. Saves its
# manifest for as long as the master can stay.
end_api_server() {
  [ -e "$api_server_pod" ] || return 0
  say "stops its API server"
  mv -f "$api_server_pod" "$ended_api_server"
  stop_containers_of 30 kube-apiserver
}

member_answers() { etcd_runs && etcd_pod='' etcdctl endpoint health >/dev/null 2>&1; }

# kubeadm adds the member before it writes the static pod.
has_etcd_member() { [ -e /etc/kubernetes/manifests/etcd.yaml ] || { [ "$ROLE" = master ] && ! is_joined && [ "$ETCD" = stacked ]; }; }

# Without kubelet, an evicted pod would stay for ever. The cluster deletes the pods when this host's Node is deleted.
stop_pods_without_kubelet() {
  say "its kubelet does not run, so this step stops its pods"
  run systemctl stop kubelet || true
  crictl ps --quiet | run xargs --no-run-if-empty crictl stop --timeout 30 || true
  remove_pods
}

kubelet_works() { { kubelet_healthy && node_ready; } || { start_stopped_kubelet && waiting_until "kubelet is healthy" within 60 steady 5 kubelet_healthy; }; }

# If the node cannot leave, it takes pods again: the user may keep it. The cordon may be that of a run that was killed.
finish() {
  bring_back_api_server
  if [ -e "$leave_cordon_marker" ] && [ ! -e "$drained_marker" ]; then
    { run kube --request-timeout=30s uncordon "$NODE_NAME" && rm -f "$leave_cordon_marker"; } || true
  fi
  remove_identity
}

give_up_way_back() { rm -f "$ended_api_server" "$leave_cordon_marker"; }

trap finish EXIT
receive_files
read_drain_settings
replace_old_identity
decide
if [ "$action" = skip ]; then
  say "is not a node of the cluster; there is nothing to leave"
  exit 0
fi
if [ "$ROLE" != worker ] && endpoint_changes; then use_endpoint; fi # its own API server stops before the host has left
wait_for_api_server "$(step_kubeconfig)"
if has_etcd_member; then
  find_etcd_elsewhere
  refuse_loss_of_quorum
fi
# Empty if an interrupted leave has deleted the Node. Then kubelet must not start, because it would create the Node again.
before=$(openness 2>>"$STEP_LOG") || true
if [ "$before" = open ]; then touch "$leave_cordon_marker" && sync --data "$leave_cordon_marker"; fi
if [ "$ROLE" = worker ] && [ -n "$before" ] && ! kubelet_works; then
  stop_pods_without_kubelet
else
  drain_node
fi
if [ "$ROLE" = master ]; then hold_restart_lock; fi
if has_etcd_member; then refuse_loss_of_quorum; fi # a drain may take hours
end_api_server
if has_etcd_member; then
  # Hands over leadership last, or the member might become leader again. With an empty etcd_pod, etcdctl runs in the
  # container of this member, which reports whether it leads.
  ! member_answers || etcd_pod='' move_leadership_away || die "etcd's leadership could not be handed over"
  say "leaves etcd"
  # Does not use kubeadm (reset phase remove-etcd-member): if that fails, it wipes the data and reports success.
  remove_own_member
  give_up_way_back
fi
# The API server of a master that leaves in the same run may stop just now.
run kube --request-timeout=30s delete node "$NODE_NAME" --ignore-not-found \
  || within 15 run kube --request-timeout=30s delete node "$NODE_NAME" --ignore-not-found \
  || die "the Node could not be deleted"
give_up_way_back
# If the host is not reset afterwards, kubelet would create the Node again at the next boot.
run systemctl disable --now kubelet || true
mark_nothing_to_retain
say "has left the cluster"
