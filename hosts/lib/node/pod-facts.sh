# shellcheck shell=bash
# Facts about what pods need of a host that has not joined yet. components/hostReport/podNeeds.ts judges them. On a node,
# the add-on has its own routes and rules, and `npm run verify` tries them.

[[ -v lib_pod_facts ]] && return
readonly lib_pod_facts=1
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/system/firewall.sh"

tell_pod_facts() {
  local subnet module
  command -v ip >/dev/null || return 0
  fact routes "$(list_routes | awk '$1 ~ /^[0-9]|:/ { print $1 (/ proto (kernel|dhcp|ra) / && !/ via / ? ",attached" : ",routed") }' | paste -sd ' ')"
  fact unrouted "$(for subnet in $SERVICE_SUBNETS; do ip route get "${subnet%/*}" >/dev/null 2>&1 || echo "$subnet"; done | paste -sd ' ')"
  fact name-servers "$(awk '$1 == "nameserver" { print $2 }' "$(resolv_conf)" 2>/dev/null | paste -sd ' ')"
  fact resolv-conf "$(resolv_conf)"
  fact forwarding-blocked "$(blockers_of FORWARD | paste -sd ',')"
  tell_input_filter
  for module in vxlan nft_queue; do
    if [ ! -e "/sys/module/$module" ] && command -v modprobe >/dev/null && ! modprobe --dry-run "$module" 2>/dev/null; then fact "$module" missing; fi
  done
}

list_routes() {
  ip -4 route show
  if [ -n "${DUAL_STACK_IPS:-}" ]; then ip -6 route show 2>/dev/null || true; fi
}

# The file that pods and CoreDNS get. Source: kubeadm, app/componentconfigs/kubelet_unix.go, mutateResolverConfig
resolv_conf() {
  if [ -n "${RESOLV_CONF:-}" ]; then
    echo "$RESOLV_CONF"
  elif systemctl --quiet is-active systemd-resolved 2>/dev/null; then
    echo /run/systemd/resolve/resolv.conf
  else
    echo /etc/resolv.conf
  fi
}

# blockers_of FORWARD|INPUT: prints what drops all packets that nothing has accepted. Add-ons add rules to iptables' chain
# FORWARD, so its policy does not matter. But a packet must pass each table of nftables.
blockers_of() {
  local command
  for command in iptables ${DUAL_STACK_IPS:+ip6tables}; do
    "$command" --list-rules "$1" 2>/dev/null | awk -v chain="the chain $1 of $command" '
      /^-P INPUT DROP/ { print chain; exit }
      /^-A [A-Z]+ -j (DROP|REJECT)/ { print "a rule in " chain; exit }' || true
  done
  nft list chains 2>/dev/null | awk -v own="$1" '
    $1 == "table" { table = $2 " " $3 }
    $1 == "chain" { chain = $2 }
    $0 ~ " hook " tolower(own) " .*policy drop" && chain != own { print "the chain " chain " in the nftables table " table }' || true
}

# check_firewall reports ufw and firewalld.
tell_input_filter() {
  local blockers
  blockers=$([ -n "$(active_firewalls)" ] || blockers_of INPUT | paste -sd ',')
  [ -n "$blockers" ] || return 0
  fact input-blocked "$blockers"
  fact input-accepted "$(accepted_sources | sort -u | paste -sd ' ')"
}

# Prints the networks that a rule accepts packets from, except in chains for forwarded or outgoing packets.
accepted_sources() {
  local command
  for command in iptables ${DUAL_STACK_IPS:+ip6tables}; do
    "$command" --list-rules 2>/dev/null | sed -En '/^-A (FORWARD|OUTPUT) /d; s/.*[^!] -s ([^ ]+) .*-j ACCEPT$/\1/p' || true
  done
  nft list ruleset 2>/dev/null | awk '$1 == "chain" { other = 0 } / hook / { other = !/ hook input / } !other && / saddr [^!].* accept/' \
    | grep -oE '[0-9a-f.:]+/[0-9]+' || true
}
