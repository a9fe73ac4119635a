# shellcheck shell=bash

[[ -v lib_wait ]] && return
readonly lib_wait=1
. "$STEP_LIB/core/say.sh"

# within SECONDS COMMAND…: retries the command until it succeeds; returns 1 if the time is over first.
within() {
  local end=$((SECONDS + $1))
  shift
  until "$@" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$end" ] || return 1
    sleep 0.2
  done
}

# seldom COMMAND…: makes `within` retry about once a second instead of five times, to save CPU time.
seldom() { "$@" || { sleep 0.8 && return 1; }; }

# wait_until SECONDS CONDITION COMMAND…: does the same, but ends the step if the time is over. The error names
# CONDITION, and a last try writes the command's errors to the log.
wait_until() {
  within "$1" "${@:3}" || "${@:3}" >/dev/null 2>>"$STEP_LOG" || die "timed out after $1 s while waiting until $2"
}

# steady SECONDS COMMAND…: checks that the command succeeds all that time.
steady() {
  local end=$((SECONDS + $1))
  while [ "$SECONDS" -lt "$end" ]; do
    "${@:2}" || return 1
    sleep 0.5
  done
}
