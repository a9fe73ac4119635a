#!/usr/bin/env bash
# supervise HOST: runs one host while it is switched on. Starts it again when it reboots, and cleans up when it is off.
# The host ends with this process.
# shellcheck source-path=SCRIPTDIR
source "$(dirname "${BASH_SOURCE[0]}")/cgroups.sh"
source "$(dirname "${BASH_SOURCE[0]}")/network.sh"
host=$1
folder=$(host_folder "$host")
address=$(<"$folder/address")

note() { echo "$(date '+%F %T') $*"; }

# Only one supervisor runs for each host. Waits for a previous one that is about to exit. Programs started below must
# not inherit the lock (9>&-).
exec 9>"$folder/run/supervisor.lock"
if ! flock --timeout 5 9; then
  note "is supervised already"
  exit 1
fi

# If this process is killed, its child is killed too, and with it the host's init or QEMU.
run_host() {
  if is_vm "$host"; then
    setpriv --pdeathsig KILL nsenter --net="/run/netns/$switch_netns" "$LAB_FOLDER/scripts/vm.sh" "$host" </dev/null 9>&-
    return
  fi
  setpriv --pdeathsig KILL \
    nsenter --net="/run/netns/$(host_netns "$host")" \
    unshare --mount --propagation slave --uts --ipc --pid --fork --kill-child \
    "$LAB_FOLDER/scripts/init.sh" "$host" </dev/null 9>&-
}

# A host that reboots or is killed ends only after its last process, and a frozen process cannot end. Checks once a
# second whether the host's init has ended. `read` waits on a pipe that stays empty, and so starts no process.
thaw_when_dying() {
  local never init
  exec {never}<> <(:)
  while kill -0 $$ 2>/dev/null; do
    read -rt 1 -u "$never" || true
    { read -r init <"$folder/run/init.pid"; } 2>/dev/null || continue
    [[ -e /proc/$init/exe ]] || thaw "$lab_cgroup/$host"
  done
}

boot_until_off() {
  local status thawing
  while true; do
    make_cgroup "$lab_cgroup/$host"
    if is_vm "$host"; then unplug "$host"; else plug_in "$host" "$address"; fi # vm.sh has its own kind of cable
    : >"$folder/run/console.log"
    note "on"
    thaw_when_dying 9>&- &
    thawing=$!
    status=0
    run_host || status=$?
    kill "$thawing" 2>/dev/null || true
    rm -f "$folder/run/init.pid"
    unplug "$host"
    remove_cgroup "$lab_cgroup/$host"
    case $status in
      "$rebooted") note "reboots" ;;
      "$powered_off") note "off" && return ;;
      "$init_failed") note "did not start" && return ;;
      *) note "power lost ($status)" && return ;;
    esac
  done
}

step_out_of_own_cgroup() {
  local hierarchy
  for hierarchy in $(hierarchy_folders); do
    echo 0 >"$hierarchy/cgroup.procs"
  done
  remove_cgroup "$lab_cgroup/$host.supervisor"
}

make_cgroup "$lab_cgroup/$host.supervisor"
join_cgroup "$lab_cgroup/$host.supervisor" # leaves the caller's group, which may end before the host
boot_until_off
step_out_of_own_cgroup
