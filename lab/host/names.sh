#!/usr/bin/env bash
# Sourced by all scripts of a lab. lab.ts calls them with
#   LAB_NAME    "dev"
#   LAB_FOLDER  where its keys and the hosts' disks are
#   LAB_SUBNET  the first three numbers of its addresses, "10.77.0"
# shellcheck disable=SC2034 # the sourcing scripts use what is set here
set -Eeuo pipefail

# Names of what the lab creates on the machine outside its folder. They contain the lab's name.
lab_cgroup=kubeadm-ha-lab/$LAB_NAME # in every cgroup hierarchy
switch_netns=kubeadm-ha.$LAB_NAME   # the network namespace that holds the bridge
uplink=lab-$LAB_NAME                # the machine's end of its cable to the bridge
gateway=$LAB_SUBNET.254             # the bridge: the hosts' default gateway, without a way out of the lab
shelf=$LAB_FOLDER/media             # bundles, which all hosts see at /media/kubeadm-ha

# How a boot has ended, for the supervisor. unshare gives 128 + the signal with which the kernel ends a PID namespace
# (SIGHUP, SIGINT); 1 if init was killed (2.38 fails to kill itself in the same way; later versions may succeed: 137); or
# the status of init.sh.
rebooted=129 powered_off=130 init_failed=3

host_netns() { echo "$switch_netns.$1"; } # HOST
host_folder() { echo "$LAB_FOLDER/hosts/$1"; }
is_vm() { [[ -e $(host_folder "$1")/vm ]]; }

fail() {
  echo "lab $LAB_NAME: $*" >&2
  exit 1
}
