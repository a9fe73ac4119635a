# shellcheck shell=bash
# What the cluster needs from a host, by its role (docs/hosts.md). `check` reports this list, and the first step on a host refuses
# its red findings before it changes anything. A load balancer also needs lib/load-balancer/{forward-service,leftovers,network}.sh.

[[ -v lib_needs ]] && return
readonly lib_needs=1
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/node/containerd-version.sh"
. "$STEP_LIB/node/host-check.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/leftovers.sh"
. "$STEP_LIB/node/pod-facts.sh"
. "$STEP_LIB/node/preflight.sh"
. "$STEP_LIB/system/disks.sh"
. "$STEP_LIB/system/firewall.sh"
. "$STEP_LIB/system/network-manager.sh"
. "$STEP_LIB/system/selinux.sh"

# check_needs STAGE: prints findings and facts. The stages:
#   new      nothing of this cluster has run here
#   used     a join has begun, or the host will be wiped. So its ports, files and links say nothing
#   working  what it passed when it was new is no reason to refuse it now
check_needs() {
  if [ "$1" = new ]; then check_disks; else without_refusal check_disks; fi
  case $ROLE in
    load-balancer) check_load_balancer_needs "$1" ;;
    etcd) check_kubelet_host_needs "$1" ;;
    *)
      check_kubelet_host_needs "$1"
      check_node_needs "$1"
      ;;
  esac
}

check_kubelet_host_needs() {
  check_system
  [ "$CONTAINERD_UPGRADE" = yes ] || check_containerd_version
  if [ "$1" = working ]; then
    check_node_name
    check_next_boot yellow
    if has_joined; then check_boot_services containerd kubelet; fi
    return
  fi
  check_next_boot red
  check_size
  check_cgroups
  check_selinux
  check_ipv6
  check_kubelet_needs
  check_hiding_programs
  check_former_services
  check_firewall
  tell_addresses
  [ "$1" = new ] || return 0
  ! is_foreign || finding red "$foreign_reason" "$wipe_advice"
  check_ports
  check_etcd_data
}

check_node_needs() {
  without_refusal check_endpoint_name # the same run may create its record
  [ "$1" != working ] || return 0
  check_kubeadm_preflight
  check_network_manager
  [ "$1" = new ] || return 0
  check_remains
  tell_pod_facts
}

check_load_balancer_needs() {
  check_forwarded_ports
  if [ -n "${VIRTUAL_IP:-}" ] && command -v ip >/dev/null; then # otherwise it comes with nginx, and the step `virtual-ip` checks
    check_network "$VIRTUAL_IP" "$VIRTUAL_IP_INTERFACE" "$OWN_ADDRESS"
    check_former_holders "$VIRTUAL_IP" "$LOAD_BALANCER_PORT" "$(virtual_ip_interface)"
    shares_address "$VIRTUAL_IP" || check_service_program keepalived
  fi
  if [ "$1" = working ]; then
    check_boot_services kubeadm-ha-load-balancer kubeadm-ha-health-check
    return
  fi
  check_ports
  check_service_program nginx
  if [ "$LOAD_BALANCER_PORT" = 6443 ]; then check_boot_distributions yellow; fi
  check_selinux
  check_firewall
  tell_addresses
}

# without_refusal CHECK: a step only warns of its red findings.
without_refusal() { if [ "$STEP_NAME" = check ]; then "$1"; else "$1" | sed 's/^red/yellow/'; fi; }

host_stage() {
  if [ "$ROLE" = load-balancer ]; then
    if [ -e /etc/kubeadm-ha/nginx.conf ]; then echo working; else echo new; fi
  elif has_joined; then
    echo working
  elif [ -e "$attempt_marker" ]; then
    echo used
  elif is_to_be_adopted; then
    echo working
  else
    echo new
  fi
}

# Checks for a host that is no node any more, and that `reset: true` wipes nevertheless. What still runs there is refused instead.
is_reset_for_remains() {
  [[ $RESET == yes && $ROLE != etcd && $(host_stage) == new && $(check_remains) =~ (^|$'\n')red ]] && [ -z "$(check_ports && check_etcd_data)" ]
}

# findings_in_step STAGE: a check that fails does not end the step.
findings_in_step() { (check_needs "$1") </dev/null 2>>"$STEP_LOG" || true; }

# For a new host, it prints the findings and facts, of which the program warns (components/hostReport/newHostWarnings.ts).
refuse_unfit_host() {
  local stage found
  stage=$(host_stage)
  found=$(findings_in_step "$stage")
  refuse_red "$found"
  say_findings "$found" # at once: the program reads stdout only if the step succeeds
  [ "$stage" = new ] || return 0
  echo "$found"
  tell_time
}

tell_time() { printf 'time\t%s\n' "$EPOCHREALTIME"; }
