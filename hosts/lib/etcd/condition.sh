# shellcheck shell=bash
# The condition of an etcd member, and what follows from it. Needs no etcdctl, so every host can use it.
#   healthy
#   alarm:NAME  serves reads and votes, but etcd has raised this alarm
#   slow        accepts connections, but gives no healthy answer in time
#   dead        accepts no connection; only such a member may be declared lost

[[ -v lib_condition ]] && return
readonly lib_condition=1
. "$STEP_LIB/core/say.sh"

readonly if_full="run 'npx kubeadm-ha defragment', or raise quota-backend-bytes (see docs/snapshots.md#etcds-size); then run 'pulumi up' again"
# How the user runs etcdctl on the host of a member: hosts have it only in etcd's image.
readonly etcdctl_command="crictl exec \$(crictl ps --name etcd --latest --quiet) etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/healthcheck-client.crt --key /etc/kubernetes/pki/etcd/healthcheck-client.key"
# NOSPACE in steps that end this alarm.
accepted_alarm=''

# quorum_of NUMBER-OF-VOTERS
quorum_of() { echo $(($1 / 2 + 1)); }

# condition_of ANSWER URL: ANSWER is what `etcdctl endpoint health` or /health says about the member, and may be empty.
# Both call a member with an alarm unhealthy, and etcdctl has the same words for a slow member as for a dead one.
condition_of() {
  if [[ $1 == *' is healthy'* || $1 == *'"health":"true"'* ]]; then
    echo healthy
  elif [ -n "$(alarm_in "$1")" ]; then
    echo "alarm:$(alarm_in "$1")"
  elif is_port_open "$2"; then
    echo slow
  else
    echo dead
  fi
}

# alarm_in ANSWER: prints the worst alarm in such an answer, or nothing.
alarm_in() {
  local pattern='(Active Alarm\(s\):|"ALARM) ([A-Z]+)'
  [[ $1 =~ $pattern ]] || return 0
  if [[ $1 == *CORRUPT* ]]; then echo CORRUPT; else echo "${BASH_REMATCH[2]}"; fi
}

# is_port_open [SCHEME://]HOST:PORT: the kernel accepts them even for a program that gets no CPU time.
is_port_open() { timeout 3 bash -c ": </dev/tcp/$(host_of_url "$1")/${1##*:}" 2>/dev/null; }

host_of_url() {
  local authority=${1#*://}
  authority=${authority%:*}
  echo "${authority//[][]/}"
}

# format_condition CONDITION: completes "NAME …".
format_condition() {
  case $1 in
    healthy) echo "is healthy" ;;
    alarm:*) echo "has the alarm ${1#*:}" ;;
    slow) echo "runs, but is slow or not ready" ;;
    dead) echo "does not answer" ;;
  esac
}

# refuse_alarm TEXT: ends the step if a condition in the text is an alarm. An alarm applies to all members.
# Source: https://etcd.io/docs/latest/op-guide/maintenance/#space-quota
refuse_alarm() {
  [[ $1 =~ alarm:([A-Z]+) && ${BASH_REMATCH[1]} != "$accepted_alarm" ]] || return 0
  [ "${BASH_REMATCH[1]}" != NOSPACE ] || die "etcd runs, but has raised the alarm NOSPACE: its database has reached its quota, so it accepts no writes" "$if_full"
  die "etcd runs, but has raised the alarm ${BASH_REMATCH[1]}" \
    "find the member with '$etcdctl_command alarm list' on a host of etcd, and follow https://etcd.io/docs/latest/op-guide/data_corruption/; then run 'pulumi up' again"
}

# refuse_slow_member SUBJECT
refuse_slow_member() {
  die "$1 $(format_condition slow)" "look at the load, disk and network of that host, and at $(log_command etcd) there; remove what slows it down, $then_repeat"
}
