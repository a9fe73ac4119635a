# shellcheck shell=bash

[[ -v lib_wait ]] && return
readonly lib_wait=1
. "$STEP_LIB/core/say.sh"
if [ -n "${STEP_WRITES_SETTINGS:-}" ]; then
  . "$STEP_LIB/core/edits.sh"
fi

# idly COMMAND…: runs a command that takes time, and writes none of the host's settings (edits.sh).
idly() { if [ -n "${STEP_WRITES_SETTINGS:-}" ]; then outside_record "$@"; else "$@"; fi; }

# within SECONDS COMMAND…: retries the command until it succeeds; returns 1 if the time is over first.
within() {
  local end=$((SECONDS + $1))
  "${@:2}" >/dev/null 2>&1 || idly retry_until "$end" "${@:2}"
}

# After ten quick tries, the pause grows to a second: the tries take CPU time from the program that they wait for.
retry_until() {
  local failed_tries=0 tenths=2
  while [ "$SECONDS" -lt "$1" ]; do
    if ((++failed_tries > 10 && tenths < 10)); then tenths=$((tenths + 1)); fi
    sleep "$((tenths / 10)).$((tenths % 10))"
    ! "${@:2}" >/dev/null 2>&1 || return 0
  done
  return 1
}

# within_or_log SECONDS COMMAND…: like `within`, with a last try that writes the command's errors to the log.
within_or_log() { within "$@" || "${@:2}" >/dev/null 2>>"$STEP_LOG"; }

# waiting_until CONDITION COMMAND…: runs a command that waits, such as `within`. Meanwhile, the step's progress names CONDITION.
waiting_until() {
  local wait_status=0
  note_activity "waits until $1"
  "${@:2}" || wait_status=$?
  end_activity
  return "$wait_status"
}

# wait_until SECONDS CONDITION COMMAND…: retries the command, and ends the step with an error if the time is over first.
wait_until() { waiting_until "$2" within_or_log "$1" "${@:3}" || die "timed out after $1 s while waiting until $2"; }

# steady SECONDS COMMAND…: checks that the command succeeds all that time.
steady() { idly succeeds_until $((SECONDS + $1)) "${@:2}"; }

succeeds_until() {
  while [ "$SECONDS" -lt "$1" ]; do
    "${@:2}" || return 1
    sleep 0.5
  done
}
