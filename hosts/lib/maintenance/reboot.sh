# shellcheck shell=bash
# Reboots this host after the step has ended, so that Pulumi still learns its result.

[[ -v lib_maintenance_reboot ]] && return
readonly lib_maintenance_reboot=1
. "$STEP_LIB/core/say.sh"

readonly reboot_unit=kubeadm-ha-reboot

is_about_to_reboot() { systemctl --quiet is-active "$reboot_unit"; }

# The reboot takes the lock of the steps, so that it cuts none off. If it fails, the SSH server starts again.
# That stops listening at once: the next step would otherwise log in before the reboot, and be cut off by it. Open
# sessions stay. Source: KillMode=process in the units of Debian's and Red Hat's openssh-server
reboot_after_step() {
  local unit listening=() script="flock --timeout 60 /run/kubeadm-ha-locks/step sh -c 'sleep 2; systemctl reboot'"
  for unit in ssh.socket sshd.socket ssh.service sshd.service; do
    if systemctl --quiet is-active "$unit"; then listening+=("$unit"); fi
  done
  run systemd-run --collect --unit "$reboot_unit" /bin/sh -c "$script${listening[*]:+ || systemctl start ${listening[*]}}" \
    || die "the reboot could not be requested" "reboot this host, then run 'pulumi up' again"
  for unit in "${listening[@]}"; do run systemctl stop "$unit" || true; done
}
