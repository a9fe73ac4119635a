# shellcheck shell=bash
# Messages of a step: `say` writes to the user and the log, `log_line` and `run` write to the log, `die` ends the step
# with an error. A long step repeats its present activity: its last `say` or `note_activity`, or its wait (wait.sh).

[[ -v lib_say ]] && return
readonly lib_say=1

# Reason and advice of the last `die`, saved for explain_failure.
readonly STEP_REASON=/run/kubeadm-ha/reason-$STEP_NAME

log_line() { printf '%s %s\n' "$(date +%FT%T.%3N)" "$*" >>"$STEP_LOG"; }

# Makes the distribution's logrotate keep eight weeks of logs.
rotate_logs() {
  local settings=/etc/logrotate.d/kubeadm-ha
  [ -d "$(dirname "$settings")" ] && [ ! -e "$settings" ] || return 0
  printf '%s {\n\tweekly\n\trotate 8\n\tcompress\n\tdelaycompress\n\tmissingok\n\tnotifempty\n\tnocreate\n}\n' '/var/log/kubeadm-ha/*.log' >"$settings"
}

# note_activity WORDS: for work that the user needs to hear of only if it takes long.
note_activity() { log_line "> $*" || true; }

# Makes the activity before the last one the present one again.
end_activity() { log_line "--- done" || true; }

say() {
  note_activity "$@"
  print_message "$@" || true
}

# Is no activity, and fails if the connection is broken.
say_to_user() {
  log_line "$*"
  print_message "$@"
}

print_message() { printf '%s: %s\n' "$(host_name)" "$*" >&2 2>/dev/null; }

# Prints the host's name in the configuration. Few hosts have both files.
host_name() {
  local names
  names=$(sed -n "s/^NODE_NAME='\(.*\)'$/\1/p" /etc/kubeadm-ha/{host,load-balancer}.conf 2>/dev/null) || true
  names=${names%%$'\n'*}
  echo "${names:-$(hostname)}"
}

# die REASON [WHAT TO DO]
die() {
  mkdir -p /run/kubeadm-ha
  printf '%s\n%s\n' "$1" "${2:-}" >"$STEP_REASON"
  log_line "fails: $1"
  exit 1
}

# Parts of advice. Many functions serve `pulumi up` and other commands, so these do not name the one that has failed.
readonly then_repeat="then run the same command again"
readonly see_snapshots="'npx kubeadm-ha snapshot --list' shows all"

# see_journal UNIT
see_journal() { echo "'journalctl -u $1' on this host says why; fix that, $then_repeat"; }

# log_command CONTAINER: reads the log of a static pod without an API server, also if the container has ended.
log_command() { echo "'crictl logs --tail 20 \$(crictl ps --all --name $1 --latest --quiet)'"; }

# see_log CONTAINER [HOST]
see_log() { echo "$(log_command "$1") on ${2:-this host} says why; fix that, $then_repeat"; }

# repair_command HOSTS: only for hosts that have joined. Without names, it rebuilds no etcd member.
repair_command() { echo "'npx kubeadm-ha repair${1:+ $1}'"; }

# bring_back HOSTS: for hosts that may be off, or whose services have stopped.
bring_back() { echo "switch ${1:-the host} on, or run $(repair_command "$1") if it is on"; }

# For a static pod of this host that was down before the step.
repair_this_host() { echo "run $(repair_command "$(host_name)"), $then_repeat; if that does not help, $(log_command "$1") on this host says why"; }

# Runs a command and writes its output to the log.
run() {
  log_line "\$ $*"
  "$@" >>"$STEP_LOG" 2>&1
}

# Prints the log of this run only: messages of an earlier run would be misleading.
last_run() { tail -n 1000 "$STEP_LOG" | awk '/^[^ ]+ --- [a-z-]+ begins$/ { text = "" } { text = text $0 "\n" } END { printf "%s", text }'; }

# latest_in_log activity|message: prints the present activity, or the last line of this run that a program has written or that names an
# activity. Reads the whole log, because a drain or apt may have written thousands of lines since.
latest_in_log() {
  awk -v wanted="$1" '$1 !~ /^[0-9-]+T[0-9:.]+$/ { if (NF) message = $0; next }
    $2 == "---" && $4 == "begins" { depth = 0; message = "" }
    $2 == "---" && $3 == "done" && depth && message == activities[depth--] { message = activities[depth] }
    $2 == ">" { message = activities[++depth] = substr($0, length($1) + 4) }
    END { print (wanted == "activity" ? activities[depth + 0] : substr(message, 1, 300)) }' "$STEP_LOG"
}

# report_progress SECONDS: until stdin ends, prints the step's activity at this interval.
report_progress() {
  local seconds=0 activity
  while read -rt "$1" || [ $? -gt 128 ]; do
    seconds=$((seconds + $1))
    activity=$(latest_in_log activity)
    echo "$(host_name): step $STEP_NAME is running ($seconds s)${activity:+: $activity}" >&2
  done
}

# explain_failure OUTCOME: prints host, step, reason, the last lines of the log, and what to do.
explain_failure() {
  local reason='' advice='' last=''
  if [ -s "$STEP_REASON" ]; then
    { read -r reason && read -r advice; } <"$STEP_REASON" || true
  fi
  rm -f "$STEP_REASON"
  # Without a `die`, a command has failed or the time is over.
  if [ -z "$reason" ]; then last=$(latest_in_log message) || true; fi
  {
    echo "$(host_name): step $STEP_NAME $1${reason:+: $reason}${last:+ after this message: $last}"
    echo "  last lines of $STEP_LOG on that host:"
    last_run | grep -v -e ' --- ' -e ' fails: ' | tail -n 12 | cut -c 1-300 | sed 's/^/    /'
    echo "  what to do: ${advice:-fix the problem that the lines above show, then run 'pulumi up' again; it continues from here}"
  } >&2 2>/dev/null || true
}
