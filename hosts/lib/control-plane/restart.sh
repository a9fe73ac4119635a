# shellcheck shell=bash
# Restarts the control plane of a master, only if the other masters can do its work, and without a failed request.

[[ -v lib_restart ]] && return
readonly lib_restart=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/etcd.sh"
. "$STEP_LIB/etcd/leadership.sh"
. "$STEP_LIB/etcd/restart-lock.sh"
. "$STEP_LIB/node/backup-files.sh"
. "$STEP_LIB/node/control-plane-containers.sh"
. "$STEP_LIB/node/kubectl.sh"
. "$STEP_LIB/node/node.sh"

# Refuses to continue if another master is unhealthy, because the others must do this master's work meanwhile.
refuse_while_others_are_ill() {
  local ill
  hold_restart_lock
  [ "$ETCD" != stacked ] || (refuse_while_other_members_are_dead) || exit 1
  waiting_until "the other masters are Ready" within 120 others_ready || {
    ill=$(ill_masters | paste -sd ' ')
    die "the master ${ill:-(unknown)} is not Ready, and this one would be down as well" "$(bring_back "$ill"); $then_repeat"
  }
}

# This host's own member may be the one that needs repair. Another member is asked in that case.
refuse_while_other_members_are_dead() {
  find_etcd
  refuse_unsafe_restart "$NODE_NAME"
}

no_other_member_is_dead() { members_serve "$NODE_NAME"; }

# Prints the names of the other masters that are not Ready. On the way back, the caller sets `api_server_suffices`: their newer
# kubelets may crash, while their control planes keep running.
ill_masters() {
  local masters name ready address
  masters=$(kube --request-timeout=10s get nodes --selector node-role.kubernetes.io/control-plane --output \
    jsonpath='{range .items[*]}{.metadata.name} {.status.conditions[?(@.type=="Ready")].status} {.status.addresses[?(@.type=="InternalIP")].address}{"\n"}{end}') || return 1
  while read -r name ready address _; do
    [[ -n $name && $name != "$NODE_NAME" && $ready != True ]] || continue
    [[ $address != *:* ]] || address="[$address]"
    { [ "${api_server_suffices:-no}" = yes ] && answers "https://$address:$(api_server_port)/readyz"; } || echo "$name"
  done <<<"$masters"
}

others_ready() {
  local ill
  ill=$(ill_masters) && [ -z "$ill" ]
}

# Stops the API server gracefully: clients and the Service `kubernetes` move to the other masters while it still
# answers.
stop_api_server() { stop_containers_of 30 kube-apiserver; }

hand_over_leadership() {
  [ "$ETCD" != stacked ] || ! etcd_runs || move_leadership_away || die "etcd's leadership could not be handed over"
}

# Called while kubelet is stopped; kubelet starts the pods again when it starts. A running kubelet would start them some
# time later, when the step seems to be done. The API server stops first, because etcd drops writes through it while the
# leadership moves.
remove_static_pods() {
  note_activity "restarts its control plane"
  stop_api_server
  hand_over_leadership
  remove_control_plane_pods
}

control_plane_healthy() {
  api_server_ready && answers https://127.0.0.1:10257/healthz && answers https://127.0.0.1:10259/healthz \
    && { [ "$ETCD" != stacked ] || own_member_serves; }
}

wait_for_control_plane() { wait_until 600 "the control plane of this host is healthy for 10 s" steady 10 control_plane_healthy; }

# restart_control_plane COMMAND…: runs COMMAND while kubelet and the control plane are stopped.
restart_control_plane() {
  refuse_while_others_are_ill
  keep_files
  run systemctl stop kubelet
  remove_static_pods
  "$@"
  run systemctl start kubelet || die "kubelet does not start" "$(see_journal kubelet)"
  forget_kept_files
}
