# shellcheck shell=bash
# Takes this host out of service for its patches and its reboot, and back, in each role that it has. Needs the settings in
# maintenance.conf (components/hostFiles/maintenanceSettings.ts), and those of the host.

[[ -v lib_maintenance_service ]] && return
readonly lib_maintenance_service=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/maintenance/markers.sh"
. "$STEP_LIB/node/drain.sh"
. "$STEP_LIB/node/kubectl.sh"
. "$STEP_LIB/node/node.sh"
case $ROLE in
  master) . "$STEP_LIB/control-plane/restart.sh" ;;
  etcd) . "$STEP_LIB/etcd/external-member.sh" ;;
esac
if [ -n "$LOAD_BALANCER_PORT" ]; then
  . "$STEP_LIB/load-balancer/maintenance.sh"
fi

has_node() { [[ $ROLE == @(master|worker) ]]; }

has_control_plane() { [[ $ROLE == @(master|etcd) ]]; }

has_load_balancer() { [ -n "$LOAD_BALANCER_PORT" ]; }

# Starts what a step has stopped.
start_services() {
  if has_load_balancer; then start_load_balancer; fi
  if [ "$ROLE" != load-balancer ]; then start_stopped_kubelet; fi
}

use_api_server() {
  has_node || return 0
  read_drain_settings
  replace_old_identity
  wait_for_api_server "$(step_kubeconfig)"
}

refuse_unless_others_serve() {
  case $ROLE in
    master) refuse_while_others_are_ill ;;
    etcd) refuse_unsafe_restart ;;
  esac
  if has_load_balancer; then refuse_while_other_load_balancers_are_down; fi
}

# Comes before the patches, because the scripts of packages may restart any service, also that of the network.
leave_service() {
  if has_node; then drain_node; fi
  if has_load_balancer; then give_up_address; fi
}

# A shutdown would end etcd without handing over its leadership.
stop_control_plane() {
  has_control_plane || return 0
  run systemctl stop kubelet
  if [ "$ROLE" = master ]; then
    remove_static_pods
  else
    move_leadership_away || die "etcd's leadership could not be handed over"
    stop_containers_of 30 etcd
  fi
}

# Ends this host's turn once it can do the work of the next one.
return_to_service() {
  start_services
  if [ "$ROLE" != load-balancer ]; then wait_until 180 "kubelet is healthy" kubelet_healthy; fi
  case $ROLE in
    master) wait_for_control_plane ;;
    etcd) wait_until 300 "this host's etcd answers for 10 s" steady 10 own_member_serves ;;
  esac
  if has_load_balancer; then wait_for_load_balancer; fi
  if has_node; then
    use_api_server
    wait_until 300 "the Node is Ready" is_ready_since_boot
    reopen "$openness_before"
  fi
  if has_control_plane; then end_lock_for_reboot; fi
  if is_patched; then note_round "$begun_generation" patched; fi
  rm -f "$round_marker"
}

# After a quick reboot, the Node still has the condition from before.
is_ready_since_boot() {
  [ "$(kube --request-timeout=5s get node "$NODE_NAME" --output \
    'jsonpath={.status.nodeInfo.bootID} {.status.conditions[?(@.type=="Ready")].status}' 2>>"$STEP_LOG")" = "$(boot_id) True" ]
}
