#!/usr/bin/env bash
# check: checks this host, and the ports between it and the other hosts (`npm run check`). Changes nothing.
# Reads settings from stdin, as shell variables:
#   those of hosts/steps/prepare.sh
#   PLACES    ports of this host that others will connect to: PORT/PROTOCOL, separated by spaces
#   VISITS    connections that this host will open: lines "PORT/PROTOCOL ADDRESS NAME"
#   VISITORS  hosts that will connect to this one: lines "PORT/PROTOCOL NAME"
#   those of registries.sh
#   PEERS     load balancers with a virtual IP address: the addresses of the others
# Prints lines with fields separated by tabs: the findings of lib/system/needs.sh, and
#   fact KEY VALUE
#   taken PORT/PROTOCOL
#   unreached PORT/PROTOCOL NAME
#   round-trip NAME MILLISECONDS
#   lost NAME BYTES         packets of that size do not arrive
#   time SECONDS            since 1970; the last line
set -Eeuo pipefail
trap '[ "$BASHPID" != $$ ] || echo "the check has stopped at: $BASH_COMMAND" >&2' ERR
here=$(dirname "$(readlink -f "$0")")
readonly here
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
export STEP_LIB=$here/../lib STEP_NAME=check STEP_LOG=$here/log
LOGIN_PROXY_HTTP=${http_proxy:-${HTTP_PROXY:-}} LOGIN_PROXY_HTTPS=${https_proxy:-${HTTPS_PROXY:-}} LOGIN_PROXY_EXCEPT=${no_proxy:-${NO_PROXY:-}}
export LOGIN_PROXY_HTTP LOGIN_PROXY_HTTPS LOGIN_PROXY_EXCEPT
unset {http,https,all,no}_proxy {HTTP,HTTPS,ALL,NO}_PROXY
export NODE_NAME
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/core/own-tools.sh"
. "$STEP_LIB/core/proxy.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/load-balancer/forward-service.sh"
. "$STEP_LIB/load-balancer/leftovers.sh"
. "$STEP_LIB/load-balancer/network.sh"
. "$STEP_LIB/load-balancer/virtual-ip.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/manifests.sh"
. "$STEP_LIB/node/registry-cas.sh"
. "$STEP_LIB/packages/manager.sh"
. "$STEP_LIB/system/firewall.sh"
. "$STEP_LIB/system/needs.sh"
. "$here/network.sh"
. "$here/registries.sh"
. "$here/sources.sh"
. /dev/stdin
use_own_tools "$here/tools"

tell_facts() {
  fact system "$(os_release PRETTY_NAME), $(uname -m)"
  fact size "$(nproc) CPUs, $(awk '$1 == "MemTotal:" { printf "%.0f", $2 / 1048576 }' /proc/meminfo) GiB, $(timeout --signal=KILL 3 df --output=avail --block-size=1G /var/lib | tail -n 1 | tr -d ' ') GiB free"
  fact cluster-id "$(cat "$cluster_id_folder/$([ "$ROLE" = load-balancer ] && echo load-balancer || echo node)" 2>/dev/null || true)"
  # A node can be the load balancer, too.
  if [ "$ROLE" != load-balancer ]; then
    fact machine-id "$(cat /etc/machine-id 2>/dev/null || true)"
    fact product-uuid "$(cat /sys/class/dmi/id/product_uuid 2>/dev/null || true)"
  fi
  fact firewall "$(firewalls | paste -sd ' ')"
}

firewalls() {
  active_firewalls
  if iptables --list-rules INPUT 2>/dev/null | grep -e '^-P INPUT DROP' >/dev/null; then echo iptables; fi
}

# Without the cluster's CA, a node of the right name counts as ours. cli/check/judgement.ts compares the cluster ids of all hosts.
will_be_wiped() {
  [ "${RESET:-}" = yes ] || return 1
  if has_joined; then [ "$(marked_name)" != "$NODE_NAME" ]; else is_foreign || is_reset_for_remains; fi
}

# etcd needs 99 of 100 writes on the disk within 10 ms.
# Source: https://etcd.io/docs/v3.6/faq/, wal_fsync_duration_seconds
check_disk_of_etcd() {
  local folder=/var/lib/etcd file i start slow times=()
  if [ ! -d "$folder" ]; then folder=/var/lib; fi
  file=$folder/.kubeadm-ha-check.$$
  for ((i = 0; i < 100; i++)); do
    start=${EPOCHREALTIME/./}
    dd if=/dev/zero of="$file" bs=2300 count=1 conv=notrunc,fdatasync status=none 2>"$STEP_LOG" || break
    times+=($((${EPOCHREALTIME/./} - start)))
  done
  rm -f "$file" 2>/dev/null || true
  if [ "$i" != 100 ]; then
    finding red "etcd could not write to $folder: $(sed -n '$s/.*: //p' "$STEP_LOG")" "free space if 'df -h $folder' on this host shows none; else 'dmesg' there says why: repair or replace the disk"
    return
  fi
  slow=$(printf '%s\n' "${times[@]}" | sort --numeric-sort | sed -n 99p)
  fact fsync "$((slow / 1000)) ms"
  [ "$slow" -le 12000 ] || finding yellow "99 of 100 writes reach the disk within $((slow / 1000)) ms, but etcd needs 10 ms" "use an SSD, or a dedicated disk for /var/lib/etcd"
}

# check_former_holders has found a machine that takes no connections. One that does may be a peer.
check_other_load_balancers() {
  local others
  read -ra others <<<"$PEERS"
  check_peers "$OWN_ADDRESS" "${others[@]}"
  [ "$(holder_of "$VIRTUAL_IP" "$LOAD_BALANCER_PORT" "$(virtual_ip_interface)" "${others[@]}")" = other ] || return 0
  if leads_to_cluster "$VIRTUAL_IP" "$LOAD_BALANCER_PORT" 5; then
    finding yellow "another machine has the virtual IP address $VIRTUAL_IP, and leads to an API server" \
      "if that is a different cluster, set virtualIp.address to an unused address"
  elif shares_address "$VIRTUAL_IP" || accepts_connections "$VIRTUAL_IP" "$LOAD_BALANCER_PORT"; then
    name_other_machine "$VIRTUAL_IP"
  fi
}

# Prints the fingerprint of the API server's certificate at HOST:PORT; nothing if none answers. Each master has its own.
api_server_at() {
  # Nothing is verified, and loading the system's CAs takes so much CPU time that a busy host would miss answers.
  local -x SSL_CERT_FILE=/dev/null
  sleep 1 | timeout 10 openssl s_client -connect "$1" 2>/dev/null | openssl x509 -noout -fingerprint -sha256 2>/dev/null | cut -d= -f2 || true
}

# For the question whether the load balancer leads to all masters. The connections are open at the same time, so that it
# distributes them.
tell_api_servers() {
  local own i
  own=$(api_server_at "127.0.0.1:$(api_server_port)")
  [ -n "$own" ] || return 0
  fact api-server "$own"
  fact balanced-to "$(for i in {1..12}; do api_server_at "$ENDPOINT" & done | sort -u | paste -sd ' ')"
}

tell_facts
if will_be_wiped; then
  finding yellow "what an earlier cluster left on this host will be removed (reset: true)"
  check_needs used
else
  check_needs "$(host_stage)"
fi

# The rest measures, or asks other machines.
if [ -n "${VIRTUAL_IP:-}" ]; then check_other_load_balancers; fi
[[ $ROLE == @(worker|load-balancer) || ${ETCD:-} == external ]] || has_joined || check_disk_of_etcd
listen
visit
if [ "$ROLE" != load-balancer ]; then check_sources; fi
if [ "$ROLE" = master ]; then tell_api_servers; fi
tell_time
