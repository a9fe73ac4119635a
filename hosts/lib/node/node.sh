# shellcheck shell=bash
# Health checks of this host as a node, and its reset.

[[ -v lib_node ]] && return
readonly lib_node=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/control-plane-containers.sh"
. "$STEP_LIB/node/foreign-files.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/manifests.sh"
. "$STEP_LIB/node/markers.sh"
. "$STEP_LIB/node/network-addons.sh"
. "$STEP_LIB/node/packet-rules.sh"
. "$STEP_LIB/node/retained-data.sh"

# Exists while the configuration says `drained`.
readonly drained_marker=/var/lib/kubeadm-ha/drained
# Exists if the step `leave` has cordoned the node, and not the user.
readonly leave_cordon_marker=/var/lib/kubeadm-ha/cordoned-to-leave

# api_server_ready [SECONDS]
api_server_ready() { answers "https://127.0.0.1:$(api_server_port)/readyz" "$@" || answers "https://[::1]:$(api_server_port)/readyz" "$@"; }

kubelet_healthy() { answers http://127.0.0.1:10248/healthz; }

# On a worker, kubeadm does not wait for the Node. Labeling a missing Node would create it, without the taints that
# kubelet would set: kubelet adds none to an existing Node.
is_registered() {
  [ -n "$(kubectl --kubeconfig "$kubelet_kubeconfig" --request-timeout=5s get node "$NODE_NAME" --output \
    'jsonpath={.status.nodeInfo.kubeletVersion}' 2>>"$STEP_LOG")" ]
}

# Somebody may have deleted the Node of a running worker. kubelet creates it only when it starts.
create_missing_node() {
  can_return && is_evicted || return 0
  register_again
}

register_again() {
  say "the cluster has no Node $NODE_NAME any more: restarts kubelet, which creates it"
  if agent_has_read_node; then restart_pod_network; else run systemctl restart kubelet; fi
  wait_until 120 "kubelet has registered the Node" is_registered
  [ ! -e "$drained_marker" ] || run kubectl --kubeconfig "$kubelet_kubeconfig" cordon "$NODE_NAME" || die "the node could not be cordoned again"
}

# A new Node has another range of pod addresses, and no annotations. flannel reads the one and writes the others only when it
# starts, and its bridge keeps the former range. Cilium takes the new range at its next start, and drops the pods that have
# other addresses. The control plane keeps running.
# Source: flannel, pkg/subnet/kube/kube.go (AcquireLease); containernetworking/plugins, bridge.go (ensureAddr)
restart_pod_network() {
  local pod pods kept
  say "starts its pods again, with the address range of its Node"
  run systemctl stop kubelet || true
  { pods=$(crictl pods --quiet) && kept=$(crictl pods --namespace kube-system --label tier=control-plane --quiet); } 2>>"$STEP_LOG" || {
    run systemctl start kubelet
    refuse_silent_runtime
  }
  for pod in $(grep -vxF "$kept" <<<"$pods" || true); do
    run crictl --timeout=60s rmp --force "$pod" || true
  done
  rm -f "$flannel_subnet"
  remove_pod_links
  run systemctl start kubelet
}

# Lets only root read kubelet's settings, its unit, and etcd's data.
# Source: CIS Kubernetes Benchmark 1.12, controls 1.1.11, 4.1.1 and 4.1.9
restrict_files() {
  local units
  [ "${ADOPTED:-no}" != yes ] || return 0
  units=$(systemctl show --property FragmentPath,DropInPaths --value kubelet | grep -o '[^ ]*/kubelet\.service[^ ]*') || true
  # A masked unit is a link to /dev/null, which is not a file.
  # shellcheck disable=SC2086  # one word for each path
  find -H $units /var/lib/kubelet/config.yaml -maxdepth 0 -type f -exec chmod 0600 {} + || true
  [ ! -e "$member_manifest" ] || chmod 0700 "$etcd_data"
}

start_stopped_kubelet() { systemctl --quiet is-active kubelet || run systemctl start kubelet || true; }

answers() { curl --silent --insecure --max-time "${2:-5}" --output /dev/null --fail "$1"; }

# Resets this host: only packages and runtime stay. Its etcd member is removed from the cluster if the cluster answers.
clear_node() {
  if [ -e "$member_manifest" ]; then reset_node; else reset_node --skip-phases=remove-etcd-member; fi
}

# reset_node OPTION…: passes the options to `kubeadm reset`. Without a member, its phase remove-etcd-member would empty
# the folder of another etcd (kubeadm issue 3225).
reset_node() {
  # kubeadm cannot choose among several container runtimes.
  if command -v containerd >/dev/null; then set -- --cri-socket unix:///run/containerd/containerd.sock "$@"; fi
  start_containerd
  mkdir -p /var/lib/kubeadm-ha # a node of another cluster does not have it
  note_own_data
  retain_data
  keep_foreign_files
  note_activity "removes its pods and the cluster's files (kubeadm reset)"
  run kubeadm reset --force "$@" || log_line "kubeadm reset failed; continues without it"
  remove_node_files
  put_back_foreign_files
}

# Removes what `kubeadm reset` leaves. The files from `prepare` stay.
remove_node_files() {
  run systemctl stop kubelet || true
  remove_pods
  remove_stuck_pods
  remove_own_data
  rm -rf /etc/kubernetes/{manifests,pki,tmp,files} /etc/kubernetes/*.conf /var/lib/kubelet/pki \
    /var/lib/kubelet/config.yaml /var/lib/kubelet/kubeadm-flags.env /etc/cni/net.d/* \
    /etc/systemd/system/kubelet.service.d/20-kubeadm-ha-etcd.conf
  run systemctl daemon-reload || true
  remove_markers
  rm -f "$nothing_to_retain"
  unpin_addon_programs
  remove_pod_links
  clear_packet_rules
  remove_calico_routes_and_sets
  remove_addon_files
}

# containerd keeps a pod, with its network namespace and link, until the network's plugin has released it. Calico's
# cannot without the API server. So a network that has nothing to release takes its place.
remove_stuck_pods() {
  [ -n "$(crictl pods --quiet 2>/dev/null)" ] || return 0
  mkdir -p /etc/cni/net.d
  rm -rf /etc/cni/net.d/*
  echo '{"cniVersion": "0.3.1", "name": "reset", "plugins": [{"type": "loopback"}]}' >"$reset_network"
  within 10 removes_all_pods || log_line "some stopped pods could not be removed; continues with them"
}

removes_all_pods() { remove_pods && [ -z "$(crictl pods --quiet 2>/dev/null)" ]; }

# Called only while kubelet is stopped, because it would start the pods again.
clear_pod_network() {
  remove_pods
  rm -rf /run/flannel
  remove_pod_links
}

# Starts containerd: containers keep running after it stops, and nothing else can remove them.
start_containerd() {
  command -v containerd >/dev/null || return 0
  run systemctl start containerd || die "containerd does not start, and without it the pods of this host cannot be removed" \
    "$(see_journal containerd)"
  wait_until 60 "containerd answers" ctr version
}

# A pod that kubelet was just starting survives `kubeadm reset`, and would hold the ports of its successor.
remove_pods() {
  local pod
  start_containerd
  # The network plugin may hang for each pod, if it needs the API server.
  for pod in $(crictl pods --quiet 2>/dev/null); do run crictl --timeout=5s rmp --force "$pod" || true; done
  wait_until 30 "no container of this node runs any more" no_container_runs
}

# Called only while kubelet is stopped, because it would start the pods again. It is a subshell, so that a rollback can go on after
# its failure.
remove_control_plane_pods() (
  waiting_until "the control plane of this host has stopped" within_or_log 60 try_to_remove_control_plane_pods || no_container_runs \
    || die "the control plane of this host could not be stopped" "$(see_journal containerd)"
)

try_to_remove_control_plane_pods() {
  local part
  for part in kube-apiserver kube-controller-manager kube-scheduler etcd; do
    crictl pods --namespace kube-system --label "component=$part" --quiet | run xargs --no-run-if-empty crictl --timeout=60s rmp --force || true
  done
  control_plane_ended
}

no_container_runs() {
  local tasks
  command -v containerd >/dev/null || return 0
  tasks=$(ctr --namespace k8s.io tasks list) && [[ $tasks != *RUNNING* ]]
}
