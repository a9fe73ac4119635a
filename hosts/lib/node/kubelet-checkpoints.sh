# shellcheck shell=bash
# kubelet's CPU manager and memory manager save which container has what. kubelet does not start with a checkpoint of another policy,
# or of a static one with other reservations. Then the node must be drained, and the checkpoint deleted.
# components/hostFiles/checkpointSettings.ts expects the same drains, and waits for the workloads.
# Source: Kubernetes 1.37, pkg/kubelet/cm/{cpumanager,memorymanager}: state/state_checkpoint.go (restoreState) and
#         policy_static.go (validateState)

[[ -v lib_kubelet_checkpoints ]] && return
readonly lib_kubelet_checkpoints=1
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/rollback.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/drain.sh"
. "$STEP_LIB/node/kubelet-service.sh"

readonly kubelet_settings=/var/lib/kubelet/config.yaml
# While kubelet's files may change: the lines of checkpoint_settings with which it was last started.
readonly checkpoints_marker=$before_change/checkpoints
# "cordoned" or "open": the node before its drain for new checkpoints.
readonly checkpoints_cordon=$before_change/checkpoints-cordon

kubelet_command_line() {
  local unit
  unit=$(kubelet_unit) && arguments_of "$unit"
}

# kubelet_setting ARGUMENTS ARGUMENT KEY: an argument outranks the file, whose form is kubeadm's.
kubelet_setting() {
  values_of "$2" "$1" | grep . || awk -v key="$3:" '/^[^ -]/ { is_in = $1 == key; sub(/^[^ ]* */, "") } is_in && NF' "$kubelet_settings"
}

# Prints a line for each manager that is static: the name of its checkpoint, and the settings on which that depends.
checkpoint_settings() {
  local all
  all=$(kubelet_command_line) || return 1
  if [ "$(kubelet_setting "$all" cpu-manager-policy cpuManagerPolicy | tail -n 1)" = static ]; then
    {
      echo cpu_manager_state
      kubelet_setting "$all" reserved-cpus reservedSystemCPUs
      {
        kubelet_setting "$all" kube-reserved kubeReserved
        kubelet_setting "$all" system-reserved systemReserved
        kubelet_setting "$all" cpu-manager-policy-options cpuManagerPolicyOptions
      } | tr , '\n' | awk '/^ *(cpu|strict-cpu-reservation)[:=]/'
    } | paste -sd ' '
  fi
  if [ "$(kubelet_setting "$all" memory-manager-policy memoryManagerPolicy | tail -n 1)" = Static ]; then
    { echo memory_manager_state && kubelet_setting "$all" reserved-memory reservedMemory; } | paste -sd ' '
  fi
}

# Called before kubelet's files change.
begin_checkpoint_change() { [ -e "$checkpoints_marker" ] || note_checkpoint_settings; }

note_checkpoint_settings() {
  mkdir -p "$before_change"
  checkpoint_settings >"$checkpoints_marker.tmp" || die "kubelet's settings and arguments cannot be read" "see 'systemctl status kubelet' on this host; $then_repeat"
  put_marker "$checkpoints_marker"
}

# Prints the names of the checkpoints that do not fit kubelet's present files.
stale_checkpoints() {
  local present
  [ -e "$checkpoints_marker" ] && present=$(checkpoint_settings) || return 0
  awk 'NF { if (FILENAME == ARGV[1]) former[$1] = $0; else present[$1] = $0; names[$1] }
    END { for (name in names) if (former[name] != present[name]) print name }' "$checkpoints_marker" - <<<"$present" | sort
}

# Called before kubelet starts with other files. It is stopped first, because it would write the checkpoints again.
delete_stale_checkpoints() {
  local stale root name
  stale=$(stale_checkpoints)
  [ -n "$stale" ] || return 0
  root=$(values_of root-dir "$(kubelet_command_line)" | tail -n 1)
  run systemctl stop kubelet || true
  for name in $stale; do
    # So it stays stale after an interruption, whichever files kubelet has been started with by then.
    echo "$name unknown" >>"$checkpoints_marker"
    write_out_files "$checkpoints_marker"
    say "deletes kubelet's checkpoint $name, which does not fit its settings"
    rm -f "${root:-/var/lib/kubelet}/$name"
  done
  write_out
  note_checkpoint_settings
}

# drain_for_checkpoints NAMES: only in a turn that the program has given the node. It knows the stack file, but no edit by hand.
# It is a subshell, so that the caller can clean up after a failure.
drain_for_checkpoints() (
  if [ ! -e "$checkpoints_cordon" ]; then
    record=$(drain_record) || exit 1
    [[ -n $record || -e $drained_marker ]] \
      || die "kubelet would get other settings for its ${1//_state/}, which need a drain that this run has not planned; it keeps the present ones" \
        "if its cpuManagerPolicy, memoryManagerPolicy or their reservations were set by hand, add them to the stack file; or first set 'drained: true' on this node. Then run 'pulumi up' without --target"
    openness >"$checkpoints_cordon.tmp" || die "node $NODE_NAME cannot be read from the API server at $ENDPOINT"
    put_marker "$checkpoints_cordon"
  fi
  drain_node
)

# Called when kubelet runs with its present files.
end_checkpoint_change() {
  if [ -e "$checkpoints_cordon" ]; then reopen "$(<"$checkpoints_cordon")"; fi
  rm -f "$checkpoints_cordon" "$checkpoints_marker"
}
