#!/usr/bin/env bash
# support: prints the last lines of this host's logs, and then its status (`npm run support`). Changes nothing.
# Reads the settings of status.sh from stdin, and LOG_BYTES: the size of all logs together. Prints, separated by tabs:
#   file NAME BASE64     a log as it is. The program removes its secrets
set -uo pipefail
here=$(dirname "$(readlink -f "$0")")
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
export STEP_LIB=$here/../lib
unset {http,https,all,no}_proxy {HTTP,HTTPS,ALL,NO}_PROXY
settings=$(cat)
eval "$settings"
. "$STEP_LIB/core/own-tools.sh"
. "$here/cluster.sh"

# The status is read meanwhile. It comes last, so the logs arrive even if it hangs.
exec 4< <(bash "$here/status.sh" < <(echo "$settings"))
status_process=$!
use_own_tools "$here/support-tools"

# send NAME BYTES COMMAND…: drops a line that is cut, because a part of a secret could not be recognized.
send() { printf 'file\t%s\t%s\n' "$1" "$({ echo && "${@:3}" || echo "ended with status $?"; } 2>&1 | tail -c "$2" | sed 1d | base64 -w 0)"; }

journal() { timeout 10 journalctl --no-pager --quiet --output short-iso --lines 1000 "$@"; }

send_logs() {
  local log unit bytes=$LOG_BYTES units=(kubelet containerd) logs=()
  if [[ $ROLE == master && -z ${ALONE:-} ]]; then
    send events.txt $((bytes / 4)) ask_own_api_server 15 get events --all-namespaces --sort-by .metadata.resourceVersion
    bytes=$((bytes * 3 / 4))
  fi
  if [ "$ROLE" = load-balancer ]; then units=(); fi
  for log in /var/log/kubeadm-ha/*.log*; do [[ ! -s $log || $log == *.gz ]] || logs+=("$log"); done
  bytes=$((bytes / (${#logs[@]} + ${#units[@]} + 2)))
  for log in "${logs[@]}"; do send "step-${log##*/}" "$bytes" tail -c "$bytes" "$log"; done
  for unit in "${units[@]}"; do send "journal-$unit.log" "$bytes" journal --unit "$unit"; done
  send journal-kubeadm-ha.log "$bytes" journal --unit 'kubeadm-ha*'
  send journal-kernel.log "$bytes" journal _TRANSPORT=kernel
}

if [ "$LOG_BYTES" != 0 ]; then send_logs; fi
cat <&4
wait "$status_process"
