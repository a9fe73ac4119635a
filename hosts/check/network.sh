# shellcheck shell=bash disable=SC2153
# Checks whether hosts reach one another's ports, before any program listens there. Each host listens, and connects to
# the others, until all have met or the time is over.
# Needs lib/core/wait.sh and lib/system/firewall.sh.

readonly seconds_to_meet=25

has_perl() { perl -MIO::Select -MIO::Socket::INET -e '' 2>/dev/null; }

# Nobody listens there, so the other hosts' connections fail. As with a port that is taken, that is no finding.
skip_ports() {
  local place
  for place in $PLACES; do printf 'taken\t%s\n' "$place"; done
}

listen() {
  if ! has_perl; then
    finding yellow "perl is not installed, so the ports between this host and the others were not checked"
    skip_ports
    return
  fi
  if opens_firewall_later; then
    finding yellow "'pulumi up' will open the firewall of this host, so its ports were not checked"
    skip_ports
    VISITORS=''
    return
  fi
  # shellcheck disable=SC2086  # one word for each
  perl "$here/listen.pl" "$NODE_NAME" $PLACES >"$here/visitors" 2>/dev/null &
  # shellcheck disable=SC2064  # the process that $! is now
  trap "kill $! 2>/dev/null || true" EXIT
  within 5 grep -qx listening "$here/visitors" || true
  sed -n 's/^taken /taken\t/p' "$here/visitors"
}

visit() {
  local place address name visits=()
  has_perl || return 0
  meet_until=$((SECONDS + seconds_to_meet))
  while read -r place address name; do
    visit_until_met "$place" "$address" "$name" &
    visits+=($!)
  done < <(grep . <<<"$VISITS")
  if [ "${#visits[@]}" != 0 ]; then wait "${visits[@]}"; fi
  while [ "$SECONDS" -lt "$meet_until" ] && [ -n "$(missing_visitors)" ]; do sleep 0.2; done
}

# Prints the hosts that have not connected yet. Leaves out ports where another program listens, because it is unknown
# who has connected there.
missing_visitors() {
  local place name
  while read -r place name; do
    grep -qxF -e "visited $place $name" -e "taken $place" "$here/visitors" || echo "$name"
  done < <(grep . <<<"$VISITORS")
}

visit_until_met() {
  until "meet_${1#*/}" "$2" "${1%/*}" "$3"; do
    if [ "$SECONDS" -ge "$meet_until" ]; then
      printf 'unreached\t%s\t%s\n' "$1" "$3"
      return
    fi
    sleep 0.5
  done
}

# meet_tcp ADDRESS PORT NAME
meet_tcp() { timeout 5 bash -c ". '$here/network.sh' && talk_tcp \"\$@\"" - "$@" 2>/dev/null; }

# The greeting is last, because the other host may stop listening after it. An API server that already runs sends nothing
# first, so the connection alone is enough.
talk_tcp() {
  local start line i
  exec 3<>"/dev/tcp/$1/$2" || return 1
  read -r -t 1 -u 3 line || return 0
  start=${EPOCHREALTIME/./}
  for ((i = 0; i < 10; i++)); do
    echo >&3
    read -r -u 3 line
  done
  awk -v name="$3" -v time="$((${EPOCHREALTIME/./} - start))" 'BEGIN { printf "round-trip\t%s\t%.1f\n", name, time / 10000 }'
  printf 'hello %s\n' "$NODE_NAME" >&3
  read -r -u 3 line
}

meet_udp() { timeout 12 bash -c ". '$here/network.sh' && talk_udp \"\$@\"" - "$@" 2>/dev/null; }

talk_udp() {
  local device size
  exec 3<>"/dev/udp/$1/$2"
  echo >&3
  datagram >/dev/null || return 1
  device=$(ip route get "$1" | sed -n '1s/.* dev \([^ ]*\).*/\1/p')
  size=$(cat "/sys/class/net/$device/mtu")
  [ "$size" -gt 9000 ] || packet_arrives "$size" || printf 'lost\t%s\t%s\n' "$3" "$size" # larger: loopback
  printf 'hello %s\n' "$NODE_NAME" >&3
  datagram >/dev/null || true
}

# packet_arrives SIZE: sends packets of the full size that the network interface allows, until one comes back.
packet_arrives() {
  local i
  for i in {1..7}; do
    head -c $(($1 - 28)) /dev/zero | dd bs=65536 iflag=fullblock status=none >&3
    ! datagram >/dev/null || return 0
  done
  return 1
}

datagram() { timeout 1 dd bs=65536 count=1 status=none <&3; }
