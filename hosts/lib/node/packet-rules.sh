# shellcheck shell=bash
# Packet rules of a node that has left the cluster.

[[ -v lib_packet_rules ]] && return
readonly lib_packet_rules=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/network-addons.sh"

# Removes the rules that kube-proxy, kubelet and the network add-on leave. No table is replaced as a whole, so rules that
# other programs add at the same time stay.
clear_packet_rules() {
  local command family table
  for command in iptables ip6tables; do
    command -v "$command-save" >/dev/null || continue
    "$command-save" | without_node_chains | run "$command-restore" --noflush || true
  done
  if command -v nft >/dev/null; then
    for table in kube-proxy "${addon_nft_tables[@]}"; do
      for family in ip ip6 arp; do nft delete table "$family" "$table" 2>/dev/null || true; done
    done
    nft delete table inet kube-network-policies 2>/dev/null || true
  fi
}

# Reads the output of iptables-save, and prints the commands that remove a node's chains and the rules that jump to
# them. Calico also puts rules with other targets into the kernel's chains, and marks them with a comment.
without_node_chains() {
  awk -v of_node="^(KUBE-$(printf '|%s' "${addon_chains[@]}"))" '
    function is_of_node(chain) { return chain ~ of_node }
    /^\*/ { print; count = 0; next }
    /^:/ { chain = substr($1, 2); if (is_of_node(chain)) chains[++count] = chain; next }
    /^-A/ {
      target = ""
      for (i = 3; i < NF; i++) if ($i == "-j" || $i == "-g") target = $(i + 1)
      if (!is_of_node($2) && (is_of_node(target) || / --comment "cali:/)) print "-D" substr($0, 3)
      next
    }
    /^COMMIT/ {
      for (i = 1; i <= count; i++) print "-F " chains[i]
      for (i = 1; i <= count; i++) print "-X " chains[i]
      print
    }'
}
