# patch GENERATION: this host's turn in a round of `maintenance.generation`: takes it out of service, upgrades its packages, and
# reboots it if needed. `resume` ends the turn. Pulumi's resource graph sets the order of the hosts.
set -euo pipefail
. "$STEP_LIB/core/receive.sh"
receive_files
. /run/kubeadm-ha/maintenance.conf
. "/etc/kubeadm-ha/$HOST_SETTINGS"
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/maintenance/markers.sh"
. "$STEP_LIB/maintenance/reboot.sh"
. "$STEP_LIB/maintenance/service.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/next-boot.sh"
. "$STEP_LIB/packages/manager.sh"
. "$STEP_LIB/packages/node-upgrade.sh"

readonly generation=$1

# The configuration decides their versions, also where it names none.
kept_packages=()
if [ "$ROLE" != load-balancer ]; then
  kept_packages=(kubeadm kubectl kubelet cri-tools kubernetes-cni containerd containerd.io ${CONTAINERD_PACKAGE:+"$CONTAINERD_PACKAGE"})
fi

is_reboot_due() { [ "$REBOOT" = always ] || reboot_reasons >/dev/null; }

# A node whose pods have lost their network is Ready, so the round would go on to the next one.
refuse_unfit_node() {
  [ "$ROLE" != load-balancer ] || return 0
  ! upgrade_begun || die "this node's upgrade to Kubernetes $(begun_version) has not finished" "run 'pulumi up' without --target"
  local found
  found=$(check_next_boot red red) || true
  refuse_red "$found"
  say_findings "$found"
}

# The marker of an unfinished turn knows whether the user has cordoned the node.
begin_turn() {
  if [ -z "$phase" ]; then
    openness_before=open
    if has_node; then openness_before=$(openness) || die "node $NODE_NAME cannot be read from the API server at $ENDPOINT"; fi
  fi
  mark_round "$generation" begun
}

reboot_host() {
  refuse_unfit_node          # again, because packages bring settings
  refuse_unless_others_serve # again, because a drain and patches take minutes
  stop_control_plane
  write_out
  mark_round "$generation" "$(boot_id)"
  reboot_after_step
  if has_control_plane; then keep_lock_for_reboot; fi
  say "reboots. If it does not come back, the round stops here: start it, or set 'lost: true' on it; then run 'pulumi up' again"
}

if [ "$ROLE" = load-balancer ] && [[ -e $kubelet_kubeconfig || -e $joined_marker ]]; then
  say "is a node, too, and is patched only as that"
  note_round "$generation" joined
  exit 0
fi
read_round
if is_about_to_reboot || { [ "$begun_generation" = "$generation" ] && is_patched; }; then
  say "is patched already"
  exit 0
fi
if has_had_round "$generation"; then
  # The user has taken a round back. Pulumi may not run `resume`, whose state has this generation.
  if [ -n "$phase" ]; then return_to_service; fi
  say "needs nothing for generation $generation"
  exit 0
fi

trap 'is_about_to_reboot || start_services' EXIT
start_services
upgrades=0
if [ "$OS_PACKAGES" = upgrade ]; then download_upgrades "${kept_packages[@]}"; fi
if [ -z "$phase" ] && [ "$upgrades" = 0 ] && ! is_reboot_due; then
  note_round "$generation" patched
  say "needs neither patches nor a reboot"
  exit 0
fi
refuse_unfit_node
use_api_server
refuse_unless_others_serve
begin_turn
leave_service
if [ "$upgrades" != 0 ]; then
  say "upgrades $upgrades of its packages"
  install_upgrades "${kept_packages[@]}"
fi
if is_reboot_due; then
  reboot_host
else
  if has_load_balancer; then restart_outdated_services; fi
  write_out
  mark_round "$generation" patched
  say "is patched, and needs no reboot"
fi
