# shellcheck shell=bash
# sshd starts before cloud-init has installed packages, mounted disks and run the user's commands.
# Source: cloud-init, cloudinit/cmd/status.py, is_running

[[ -v lib_cloud_init ]] && return
readonly lib_cloud_init=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"

cloud_init_is_idle() { [ ! -e /run/cloud-init/status.json ] || [ -e /run/cloud-init/result.json ]; }

# Goes on after the limit, because one of the user's commands may never end.
wait_for_cloud_init() {
  ! cloud_init_is_idle || return 0
  say "waits until cloud-init has finished"
  within 600 cloud_init_is_idle || say "goes on, although cloud-init still runs after 10 minutes; look at 'cloud-init status --long' on this host"
}
