# shellcheck shell=bash
# What a host remembers of the rounds of `maintenance.generation`.

[[ -v lib_maintenance_markers ]] && return
readonly lib_maintenance_markers=1
. "$STEP_LIB/core/disk.sh"

# A host may become a node or a load balancer at different times, so each of the two has its own markers. Only a node
# loads its settings in every step.
marker_suffix=''
if [ "${ROLE:-load-balancer}" = load-balancer ]; then marker_suffix=-of-load-balancer; fi
# "GENERATION cordoned|open PHASE", during this host's turn. The second word is the state of the node before. The phases:
#   begun     the packages may be half upgraded
#   patched   they are upgraded, and the host needs no reboot
#   BOOT-ID   they are upgraded, and the reboot was requested in this boot
readonly round_marker=/var/lib/kubeadm-ha/maintenance$marker_suffix
# "GENERATION patched|joined": the last round that this host has finished, or the generation that it has joined with.
readonly last_round=/var/lib/kubeadm-ha/last-maintenance$marker_suffix

boot_id() { cat /proc/sys/kernel/random/boot_id; }

# Sets: begun_generation, openness_before and phase; all are empty between two rounds.
read_round() {
  begun_generation='' openness_before='' phase=''
  [ ! -e "$round_marker" ] || read -r begun_generation openness_before phase <"$round_marker"
}

# mark_round GENERATION PHASE
mark_round() {
  echo "$1 $openness_before $2" >"$round_marker.tmp"
  put_marker "$round_marker"
  read_round
}

# Checks whether the host has its patches, and the reboot that they need.
is_patched() { [[ -n $phase && $phase != begun && $phase != "$(boot_id)" ]]; }

# has_had_round GENERATION
has_had_round() {
  local last=0
  [ ! -e "$last_round" ] || read -r last _ <"$last_round"
  [ "$last" -ge "$1" ]
}

# note_round GENERATION patched|joined
note_round() {
  mkdir -p "$(dirname "$last_round")"
  echo "$*" >"$last_round.tmp"
  put_marker "$last_round"
}

# skip_round [GENERATION]: a host that joins takes no part in the round that the configuration names.
skip_round() { [ -z "${1:-}" ] || note_round "$1" joined; }

# For components/cluster/maintenanceProgress.ts.
report_round() { [ ! -e "$last_round" ] || cat "$last_round"; }
