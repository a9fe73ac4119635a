# shellcheck shell=bash
# Facts about what pods need of a host that has not joined yet. cli/check/podNeeds.ts judges them. On a node, the add-on
# has its own routes and rules, and `npm run verify` tries them.

tell_pod_facts() {
  local subnet
  command -v ip >/dev/null || return 0
  fact routes "$(list_routes | awk '$1 ~ /^[0-9]|:/ { print $1 (/ proto (kernel|dhcp|ra) / && !/ via / ? ",attached" : ",routed") }' | paste -sd ' ')"
  fact unrouted "$(for subnet in $SERVICE_SUBNETS; do ip route get "${subnet%/*}" >/dev/null 2>&1 || echo "$subnet"; done | paste -sd ' ')"
  fact name-servers "$(awk '$1 == "nameserver" { print $2 }' "$(resolv_conf)" 2>/dev/null | paste -sd ' ')"
  fact resolv-conf "$(resolv_conf)"
  fact forwarding-blocked "$(forwarding_blockers | paste -sd ',')"
  if [ ! -e /sys/module/vxlan ] && command -v modprobe >/dev/null && ! modprobe --dry-run vxlan 2>/dev/null; then fact vxlan missing; fi
}

list_routes() {
  ip -4 route show
  if [ -n "${DUAL_STACK_IPS:-}" ]; then ip -6 route show 2>/dev/null || true; fi
}

# The file that pods and CoreDNS get. Source: kubeadm, app/componentconfigs/kubelet_unix.go, mutateResolverConfig
resolv_conf() {
  if [ -n "$RESOLV_CONF" ]; then
    echo "$RESOLV_CONF"
  elif systemctl --quiet is-active systemd-resolved 2>/dev/null; then
    echo /run/systemd/resolve/resolv.conf
  else
    echo /etc/resolv.conf
  fi
}

# Add-ons add rules to iptables' chain FORWARD, so its policy does not matter. But a packet must pass each table of nftables.
forwarding_blockers() {
  local command
  for command in iptables ${DUAL_STACK_IPS:+ip6tables}; do
    "$command" --list-rules FORWARD 2>/dev/null | awk -v of="$command" '/^-A FORWARD -j (DROP|REJECT)/ { print "a rule in the chain FORWARD of " of; exit }' || true
  done
  nft list chains 2>/dev/null | awk '
    $1 == "table" { table = $2 " " $3 }
    $1 == "chain" { chain = $2 }
    / hook forward .*policy drop/ && chain != "FORWARD" { print "the chain " chain " in the nftables table " table }' || true
}
