# shellcheck shell=bash

[[ -v lib_timer ]] && return
readonly lib_timer=1
. "$STEP_LIB/core/say.sh"

# remove_timer PATH: removes a systemd timer and its service. PATH lacks the suffix.
remove_timer() {
  [ -e "$1.timer" ] || return 0
  run systemctl disable --now "${1##*/}.timer" || true
  rm -f "$1".{timer,service}
  run systemctl daemon-reload
}
