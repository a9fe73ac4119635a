# shellcheck shell=bash
# Bash loads this file (BASH_ENV) before every script on a host of the fault tests. While a recording is active, it
# records each command of a step once, and stops before the first selected command until the test releases the step.
# A step continues without a recording if it outlives the run that started it.
# Format of a line: STEP|FILE|FUNCTION|COMMAND, as written in the script, so that it never contains values of variables.

# The step tests (test/support/steps) copy the host at each stop, so one run serves for all points. They pass a socket as
# TRACE_CHANNEL, and the step stops before every command that may change something, until they answer.
if [ -n "${TRACE_CHANNEL:-}" ]; then
  trace_change() {
    case $1 in
      'run '* | 'mv '* | 'rm '* | 'cp '* | 'ln '* | 'install '* | 'touch '* | 'mkdir '* | 'sed -i '*) ;;
      'etcdctl '* | 'find '*' -delete'* | 'find '*' -exec mv '* | *' > "$'* | *' > /'[!d]*) ;;
      *) return 0 ;;
    esac
    # These run in parallel with the step.
    case " ${FUNCNAME[*]} " in *" guard_api_server "* | *" register_promptly "* | *" have_files "* | *" import_archive "*) return 0 ;; esac
    printf '%s\n' "${STEP_NAME:-}|${FUNCNAME[1]}|${1//$'\n'/ }" >&"$TRACE_CHANNEL"
    read -ru "$TRACE_CHANNEL" _
  }
  set -o functrace
  trap 'trace_change "$BASH_COMMAND"' DEBUG
  return 0
fi

case $0 in
  /usr/local/lib/kubeadm-ha/step | /usr/local/lib/kubeadm-ha/steps/*) ;;
  /run/tmp.*/step | /run/tmp.*/steps/*) ;; # steps that undo something bring their scripts along
  *) return 0 ;;
esac
trace_folder=
{ read -r trace_folder </run/kubeadm-ha-faults/watched; } 2>/dev/null || return 0
readonly trace_folder

readonly trace_step=${STEP_NAME:-$1}
declare -A trace_armed=() trace_seen=()
while read -r trace_line; do trace_armed[$trace_line]=1; done <"$trace_folder/armed"

trace_point() {
  local point="$trace_step|${BASH_SOURCE[1]##*/}|${FUNCNAME[1]}|${1//$'\n'/ }"
  [[ " ${FUNCNAME[*]} " != *" "@(guard_api_server|renew_restart_lock)" "* ]] || return 0 # they run in parallel with the step
  [ -z "${trace_seen[$point]:-}" ] || return 0
  trace_seen[$point]=1
  { printf '%s\n' "$point" >>"$trace_folder/trace"; } 2>/dev/null || return 0
  if [ -n "${trace_armed[$point]:-}" ] && mkdir "$trace_folder/reached" 2>/dev/null; then
    printf '%s\n' "$point" >"$trace_folder/reached/point.new"
    mv "$trace_folder/reached/point.new" "$trace_folder/reached/point"
    while [ -e "$trace_folder" ] && [ ! -e "$trace_folder/go" ]; do sleep 0.02; done
  fi
  return 0
}

set -o functrace
trap 'trace_point "$BASH_COMMAND"' DEBUG
