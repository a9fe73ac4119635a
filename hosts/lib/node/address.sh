# shellcheck shell=bash
# A host must have the address that it announces. kubeadm does not check that: etcd could not listen there, and kubelet would
# register a Node without addresses, which cannot be corrected later.
# Source: kubelet's validateNodeIP (pkg/kubelet/kubelet_node_status.go)

[[ -v lib_address ]] && return
readonly lib_address=1
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/node/state.sh"

# Also after a failed join, which such an address may have caused. ANNOUNCED_IP is not set if kubeadm chooses the address.
check_address() {
  local wanted=${ANNOUNCED_IP:-} present others
  if [ "$ROLE" = etcd ]; then wanted=$ETCD_ADDRESS; fi
  if [ -z "$wanted" ] || has_joined || is_to_be_adopted || grep -qs '^finished ' "$attempt_marker"; then return; fi
  present=$(usable_addresses)
  if [ -z "$present" ] || grep -qxF "$wanted" <<<"$present"; then return; fi
  others=$(sed 1d <<<"$present" | paste -sd ' ')
  finding red "no network interface has the address $wanted, as behind NAT or a tunnel, so kubelet and etcd could not use it" \
    "set 'nodeIp: $(as_node_ip "${present%%$'\n'*}")' on this host${others:+, or another of its addresses that the other hosts reach: $others}"
}

# Prints the IPv4 addresses that kubelet accepts, those of the default route's interface first.
usable_addresses() {
  local link
  command -v ip >/dev/null || return 0
  link=$(ip -4 route show default | sed -n '1s/.* dev \([^ ]*\).*/\1/p')
  ip -4 -oneline address show | awk -v link="$link" '
    { sub(/\/.*/, "", $4) }
    $4 ~ /^(127|169\.254)\./ { next }
    $2 == link { print $4; next }
    { others = others $4 "\n" }
    END { printf "%s", others }'
}

# as_node_ip IPV4: prints the setting's value, which is a pair with dual stack.
as_node_ip() { if [ -n "${DUAL_STACK_IPS:-}" ]; then echo "\"$1,${DUAL_STACK_IPS#*,}\""; else echo "$1"; fi; }
