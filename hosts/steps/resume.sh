# resume GENERATION: ends the turn that `patch` has begun: waits until this host is healthy, and uncordons its node. GENERATION
# only makes the step run in each round.
# Prints the host's last round.
set -euo pipefail
. "$STEP_LIB/core/receive.sh"
receive_files
. /run/kubeadm-ha/maintenance.conf
. "/etc/kubeadm-ha/$HOST_SETTINGS"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/maintenance/markers.sh"
. "$STEP_LIB/maintenance/reboot.sh"
. "$STEP_LIB/maintenance/service.sh"

read_round
if [ -n "$phase" ]; then
  ! is_about_to_reboot || die "this host has accepted a login just before its reboot" "run 'pulumi up' again"
  [ "$phase" != begun ] || die "the patches of this host have not finished" "run 'pulumi up' without --target"
  if ! is_patched; then
    start_services
    die "this host has not rebooted" "reboot it with 'systemctl reboot', then run 'pulumi up' again; 'journalctl -u $reboot_unit' on it says why it has not"
  fi
  return_to_service
  say "is back in service"
fi
report_round
