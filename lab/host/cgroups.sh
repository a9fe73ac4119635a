#!/usr/bin/env bash
# Sourced: control groups of a host and of its supervisor, in every hierarchy of the machine.
# Tested on cgroup v1 with an empty cgroup2 tree at unified. On a machine with cgroup v2 only, one host without a cluster
# is tested (test/cluster/virtualMachine.test.ts).
cgroup_mount=/sys/fs/cgroup

only_cgroup2() { [[ -e $cgroup_mount/cgroup.controllers ]]; }

# Prints "FOLDER OPTIONS" of each hierarchy: "cpu cpu", "systemd none,name=systemd", "cpu,cpuacct cpu,cpuacct" …
v1_hierarchies() {
  local options folder
  while IFS=: read -r _ options _; do
    folder=${options#name=}
    [[ -n $folder && -d $cgroup_mount/$folder ]] || continue
    [[ $options != name=* ]] || options=none,$options
    echo "$folder $options"
  done </proc/self/cgroup
}

hierarchy_folders() {
  if only_cgroup2; then
    echo "$cgroup_mount"
    return
  fi
  local folder
  while read -r folder _; do
    echo "$cgroup_mount/$folder"
  done < <(v1_hierarchies)
  [[ ! -d $cgroup_mount/unified ]] || echo "$cgroup_mount/unified"
}

# GROUP: creates it and its parents in every hierarchy.
make_cgroup() {
  local hierarchy parent level
  for hierarchy in $(hierarchy_folders); do
    parent=$hierarchy
    for level in ${1//\// }; do
      ! only_cgroup2 || hand_down_controllers "$parent"
      mkdir -p "$parent/$level"
      inherit_settings "$parent" "$parent/$level"
      parent=$parent/$level
    done
  done
}

hand_down_controllers() { # GROUP_FOLDER; cgroup v2 only
  local controller
  for controller in $(<"$1/cgroup.controllers"); do
    echo "+$controller" >"$1/cgroup.subtree_control" 2>/dev/null || true # some machines cannot delegate all of them
  done
}

inherit_settings() { # PARENT_FOLDER GROUP_FOLDER
  local setting
  if [[ $1 == "$cgroup_mount/cpuset"* ]]; then # empty in a new group, and no process can join it then
    for setting in cpuset.cpus cpuset.mems; do
      [[ -n $(<"$2/$setting") ]] || cat "$1/$setting" >"$2/$setting"
    done
  fi
  case $2 in
    # With the default weight, all labs together would get as much CPU time as a single process outside them.
    */kubeadm-ha-lab) weigh "$2" 4 ;;
    # Real masters, etcd members and load balancers have their own CPUs. So workers must not slow them down.
    */kubeadm-ha-lab/*/[!w]*) weigh "$2" 8 ;;
  esac
}

weigh() { # GROUP_FOLDER TIMES: gives the group this many times the CPU time of others if the machine is busy
  [[ ! -e $1/cpu.shares ]] || echo $((1024 * $2)) >"$1/cpu.shares"
  [[ ! -e $1/cpu.weight ]] || echo $((100 * $2)) >"$1/cpu.weight"
}

# GROUP: moves this process into it.
join_cgroup() {
  local hierarchy
  for hierarchy in $(hierarchy_folders); do
    echo 0 >"$hierarchy/$1/cgroup.procs"
  done
}

# GROUP: removes it and its subgroups. A process that has just ended can hold it for some milliseconds.
remove_cgroup() {
  local hierarchy try
  for hierarchy in $(hierarchy_folders); do
    for try in {1..100}; do
      [[ -d $hierarchy/$1 ]] || break
      find "$hierarchy/$1" -depth -type d -exec rmdir {} + 2>/dev/null || sleep 0.02
    done
    [[ ! -d $hierarchy/$1 ]] || echo "cgroup $hierarchy/$1 cannot be removed (tried $try times)" >&2
  done
}

# GROUP: prints the process ids in it and below it.
processes_in() {
  local hierarchy
  for hierarchy in $(hierarchy_folders); do
    [[ ! -d $hierarchy/$1 ]] || find "$hierarchy/$1" -name cgroup.procs -exec cat {} + 2>/dev/null || true
  done | sort -nu
}

# GROUP: freezes all processes in it and below it. A process that waits for a disk freezes after the disk has answered.
freeze() {
  local hierarchy try
  if only_cgroup2; then
    [[ ! -e $cgroup_mount/$1 ]] || echo 1 >"$cgroup_mount/$1/cgroup.freeze"
    return
  fi
  for hierarchy in $(hierarchy_folders); do
    [[ -e $hierarchy/$1/freezer.state ]] || continue
    for try in {1..100}; do
      echo FROZEN >"$hierarchy/$1/freezer.state"
      [[ $(<"$hierarchy/$1/freezer.state") != FROZEN ]] || return 0
      sleep 0.02
    done
    echo "cgroup $hierarchy/$1 is not frozen (tried $try times)" >&2
  done
}

# GROUP: resumes all processes in it and below it. In cgroup v1 a frozen process cannot be killed, and a killed runc
# leaves one behind.
thaw() {
  local hierarchy state
  for hierarchy in $(hierarchy_folders); do
    while read -r state; do
      echo THAWED 2>/dev/null >"$state" || true # its group may have just been removed
    done < <(find "$hierarchy/$1" -name freezer.state 2>/dev/null)
  done
}
