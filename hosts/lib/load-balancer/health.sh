# shellcheck shell=bash
# Decides whether a backend should be down, from its answers so far.

[[ -v lib_health ]] && return
readonly lib_health=1

# A backend goes down after this many failures in a row. A kube-apiserver that shuts down must serve for longer than
# this takes: shutdown-delay-duration in components/hostFiles/kubeadmConfiguration.ts.
readonly failures_to_go_down=2
# A backend is up again after one success. But each reload of nginx leaves processes behind until their connections end.
# So a backend that goes down again within relapse_seconds must then be ready for twice as many seconds as the last
# time. The time stays short if only one other backend is up, because that may be the next to go down.
readonly relapse_seconds=600 longest_trial=64 longest_trial_of_two=4
# Longer than a hitch of the network, and far shorter than the 50 s after which a Node without a heartbeat is NotReady.
readonly seconds_of_silence=8

declare -A failures=() successes=() trial=() went_down_at=()

# count BACK-END HTTP-STATUS: records the answer of its /readyz, once a second.
count() {
  if [ "$2" = 200 ]; then
    failures[$1]=0
    successes[$1]=$((${successes[$1]:-0} + 1))
  else
    failures[$1]=$((${failures[$1]:-0} + 1))
    successes[$1]=0
  fi
}

# should_be_down BACK-END up|down UP: decides from its current state, and from how many backends are up.
should_be_down() {
  if [ "$2" = up ]; then
    [ "${failures[$1]}" -ge "$failures_to_go_down" ]
  else
    [ "${successes[$1]}" -lt "${trial[$1]:-1}" ] && { [ "$3" -gt 1 ] || [ "${successes[$1]}" -lt "$longest_trial_of_two" ]; }
  fi
}

# note_down BACK-END: records that it goes down now.
note_down() {
  local last=${went_down_at[$1]:-}
  if [ -z "$last" ] || [ $((SECONDS - last)) -ge "$relapse_seconds" ]; then
    trial[$1]=1
  elif [ "${trial[$1]}" -lt "$longest_trial" ]; then
    trial[$1]=$((2 * ${trial[$1]}))
  fi
  went_down_at[$1]=$SECONDS
}
