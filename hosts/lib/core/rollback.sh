# shellcheck shell=bash
# Changes a part of a host, and restores its previous files if it does not work with the new ones. Each part supplies:
#   backups[PART]  the paths of its backup. The first one is written last, and marks an unfinished change
#   save_PART      writes the backup to the disk
#   restore_PART   copies the backup back, and restarts the part
#   verify_PART    waits until it is healthy
#   refuse_PART    calls roll_back, and ends the step with the part's error
#   mend_PART      calls roll_back after an interrupted step, if the part needs it

[[ -v lib_rollback ]] && return
readonly lib_rollback=1
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"

# Has the backups of files that a reset removes, so a reset removes it, too.
readonly before_change=/var/lib/kubeadm-ha/before-change
declare -gA backups=()

is_changing() { [[ -v backups[$1] && -e ${backups[$1]%% *} ]]; }

# apply_change PART COMMAND…: COMMAND writes the new files, and restarts the part.
apply_change() {
  begin_change "$1"
  "${@:2}"
  confirm_change "$1"
}

# The backup of an unfinished change stays: it has the last files that are known to work.
begin_change() { is_changing "$1" || "save_$1"; }

# confirm_change PART [ARGUMENT…]: the arguments are for refuse_PART.
confirm_change() {
  "verify_$1" || "refuse_$1" "${@:2}"
  end_change "$1"
}

end_change() {
  write_out
  # shellcheck disable=SC2086  # one word for each path
  rm -rf ${backups[$1]}
}

# Returns 1 if the part does not work with the previous files either. The backup of a service is removed even then,
# because each later step would copy it over a repair by hand.
roll_back() {
  "restore_$1" || return 1
  "verify_$1" && end_change "$1" && return
  case $1 in kubelet | containerd) end_change "$1" ;; esac
  return 1
}

# If the new settings are still configured, a later step applies them again.
mend_change() { ! is_changing "$1" || "mend_$1"; }

# mirror_file FROM TO: removes TO if FROM does not exist.
mirror_file() { if [ -e "$1" ]; then keep_copy "$1" "$2"; else rm -f "$2"; fi; }

restart_failed_service() {
  run systemctl reset-failed "$1" || true
  run systemctl restart "$1" || true
}
