# Bash loads this file (BASH_ENV) before hosts/step and the step's script. It has the stand-ins that must run in the
# step's own process.
case $0 in "$HOST_ROOT"/scripts/*) ;; *) return 0 ;; esac

# Once it is unset, SECONDS is an ordinary variable. So time limits do not depend on the speed of this machine.
unset SECONDS
SECONDS=0

# Lets ten simulated seconds pass, in which kubelet acts. The two loops that run beside a step really wait.
sleep() {
  case " ${FUNCNAME[*]} " in
    *" guard_api_server "*) read -rt 1 <>"$SANDBOX/silence" || true ;;
    *" register_promptly "*) read -rt 0.03 <>"$SANDBOX/silence" || true ;;
    *)
      case $STEP_NAME in recover | test-restore) wait ;; esac # they start etcd in the background
      SECONDS=$((SECONDS + 10))
      settle
      ;;
  esac
}

date() {
  local format=${*: -1}
  format=${format/\%3N/000}
  if [[ $* == *--date* ]]; then command date "$@"; else printf "%(${format#+})T\n" $((CLOCK + SECONDS)); fi
}

# Steps call these two so often that starting a program would slow the tests down.
sync() { :; }
dirname() { if [[ $1 == ?*/* ]]; then echo "${1%/*}"; else command dirname "$1"; fi; }

# Has no limit, because time is simulated. Steps also use it to try a port, which bash would really connect to.
timeout() {
  if [[ $1 == --* ]]; then shift; fi
  if [[ $* =~ /dev/tcp/(.*)/(.*) ]]; then connect "${BASH_REMATCH[@]:1}"; else "${@:2}"; fi
}

# A step may ignore the failure, so the test has to learn of it in another way.
command_not_found_handle() {
  echo "no stand-in for: $*" >>"$SANDBOX/cluster/errors"
  return 127
}

if [ -n "${TRACE_CHANNEL:-}" ]; then . "$SANDBOX/trace.sh"; fi
