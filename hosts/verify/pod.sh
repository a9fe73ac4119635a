#!/usr/bin/env bash
# pod: runs this host's programs in the network of its pod of `npm run verify`. So the pod needs no image with tools.
# Reads settings from stdin, as shell variables:
#   ACTION    listen  starts listen.pl for ADDRESSES. It ends with the pod. Prints the MTU of the interface with HOST_ADDRESS
#             probe   runs PROBES at the same time: lines "KIND FAMILY SECONDS TARGET…"; see probe.pl, and `probe` below
#   POD_UID, NODE_NAME, PORT
# probe prints lines with fields separated by tabs: NUMBER-OF-THE-PROBE RESULT DETAIL…
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
readonly here
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
unset {http,https,all,no}_proxy {HTTP,HTTPS,ALL,NO}_PROXY
. /dev/stdin
. "$here/../lib/core/own-tools.sh"
use_own_tools "$here/tools"

fail() {
  echo "$1" >&2
  exit 1
}

perl -MIO::Socket::IP -e '' 2>/dev/null || fail "perl or its module IO::Socket::IP is not installed"
sandbox=$(crictl pods --quiet --state ready --label "io.kubernetes.pod.uid=$POD_UID" | sed -n 1p)
[ -n "$sandbox" ] || fail "containerd on this host does not run the pod of the Node $NODE_NAME"
pid=$(crictl inspectp --output go-template --template '{{.info.pid}}' "$sandbox")
readonly sandbox pid

in_pod() { nsenter --target "$pid" --net "$@"; }

# As a service, because logind may end what a login has started. Among the pod's processes, so that it ends with them.
listen() {
  local i
  # shellcheck disable=SC2086  # one word for each
  systemd-run --quiet --collect --unit "kubeadm-ha-verify-$POD_UID" --property "StandardInputData=$(base64 --wrap=0 "$here/listen.pl")" \
    nsenter --target "$pid" --net --pid --setuid 65534 --setgid 65534 perl - "$NODE_NAME" "$PORT" $ADDRESSES
  for ((i = 0; i < 200; i++)); do
    if [ -n "$(in_pod ss --no-header --listening --tcp "sport = :$PORT")" ]; then
      ip -oneline link show "$(ip -oneline address show to "$HOST_ADDRESS" | awk 'NR == 1 { print $2 }')" 2>/dev/null | sed -En 's/.* mtu ([0-9]+) .*/\1/p' || true
      return
    fi
    sleep 0.1
  done
  fail "no program could listen in the pod: see 'journalctl -u kubeadm-ha-verify-$POD_UID' on this host"
}

probe() {
  local number=0 kind family seconds target more
  while read -r kind family seconds target more; do
    case $kind in
      api) printf '%s\t%s\n' "$number" "$(probe_api_server "$seconds" "$target")" ;;
      policy) printf '%s\t%s\n' "$number" "$(in_pod perl "$here/probe.pl" policy "$family" "$seconds" "$target" "$more")" ;;
      dns) printf '%s\t%s\n' "$number" "$(in_pod perl "$here/probe.pl" dns "$family" "$seconds" "$(name_server)" 53 "$target" "$more")" ;;
      *) printf '%s\t%s\n' "$number" "$(in_pod perl "$here/probe.pl" "$kind" "$family" "$seconds" "$target" "$PORT" "$more")" ;;
    esac &
    number=$((number + 1))
  done <<<"$PROBES"
  wait
}

# The one that kubelet has given to the pod, which may be a cache on the node.
name_server() { awk '$1 == "nameserver" { print $2; exit }' "/proc/$pid/root/etc/resolv.conf"; }

# probe_api_server SECONDS HOST:PORT: any answer with a certificate of the cluster's CA will do, also a refusal.
probe_api_server() {
  local end=$((SECONDS + $1)) error
  until error=$(in_pod curl --disable --silent --show-error --max-time 3 --cacert /etc/kubernetes/pki/ca.crt --output /dev/null "https://$2/livez" 2>&1); do
    if [ "$SECONDS" -ge "$end" ]; then
      printf 'failed\t%s\n' "${error%%$'\n'*}"
      return
    fi
    sleep 0.5
  done
  echo ok
}

"$ACTION"
