# shellcheck shell=bash
# What flannel, Calico and Cilium leave on a node, and run in the cluster. A host does not know which of them its cluster
# has: the user may have installed it. config/networkAddons.ts has the same workloads, and the sources of all names.

[[ -v lib_network_addons ]] && return
readonly lib_network_addons=1

readonly addon_links=(
  cni0 flannel.1 flannel-v6.1 flannel-wg flannel-wg-v6 flannel.ipip
  vxlan.calico vxlan-v6.calico wireguard.cali wg-v6.cali bpfin.cali bpfout.cali
  cilium_host cilium_net cilium_vxlan cilium_geneve cilium_wg0 lxc_health
)
# How the names of their iptables chains start.
readonly addon_chains=(FLANNEL- cali- CILIUM_ OLD_CILIUM_)
readonly addon_nft_tables=(flannel-ipv4 flannel-ipv6 calico calico-arp)
readonly addon_cni_files=(10-flannel.conflist 10-calico.conflist 05-cilium.conflist)
readonly addon_files=(
  /run/flannel /var/lib/cni/{flannel,networks/cbr0}
  /etc/cni/net.d/calico-kubeconfig /opt/cni/bin/{calico,calico-ipam} /run/calico /var/lib/calico /var/log/calico
  /etc/sysctl.d/99-zzz-override_cilium.conf /opt/cni/bin/cilium-cni /run/cilium
)
# NAMESPACE/KIND/NAME
readonly addon_workloads=(
  {kube-flannel,kube-system}/daemonset/kube-flannel-ds
  {kube-system,calico-system}/{daemonset/calico-node,deployment/calico-kube-controllers,deployment/calico-typha}
  kube-system/{daemonset/cilium,deployment/cilium-operator}
)

# flannel writes it when it starts: FLANNEL_SUBNET is the address of the node's bridge, with its range.
readonly flannel_subnet=/run/flannel/subnet.env
# Cilium's agent writes it when it starts. Source: cilium/cilium, pkg/option/config.go (StoreInFile)
readonly cilium_settings=/run/cilium/state/agent-runtime-config.json

# These agents read the range of their Node only when they start.
agent_has_read_node() { [[ -e $flannel_subnet || -e $cilium_settings ]]; }

# Cilium's agent is ready even if it cannot open its tunnel, whose port is also flannel's.
cilium_tunnel_is_down() { [[ $(ip link show cilium_vxlan 2>/dev/null) == *'state DOWN'* ]]; }

# Prints the agent's own address, if that comes from the range of its Node.
cilium_address() {
  grep -qs '"IPAM": "kubernetes"' "$cilium_settings" && grep -q '"LocalRouterIPv4": ""' "$cilium_settings" || return 0
  ip -4 -oneline address show cilium_host 2>/dev/null | awk -F '[ /]+' '{ print $4; exit }'
}

remove_pod_links() {
  local link
  for link in "${addon_links[@]}"; do ip link delete "$link" 2>/dev/null || true; done
}

# A blackhole route would swallow a block of pod addresses in the host's next cluster. An IP set can go only after the
# rules that use it. Source: projectcalico/calico, DefaultRouteProto and IPSetNamePrefix in felix
remove_calico_routes_and_sets() {
  local family name
  [ -d /var/lib/calico ] || return 0
  for family in -4 -6; do ip "$family" route flush proto 80 2>/dev/null || true; done
  for name in $(ipset list -name 2>/dev/null | grep '^cali[46]'); do ipset destroy "$name" 2>/dev/null || true; done
}

# Calico and Cilium mount the host's control groups in their folders, and rm must not descend into those.
remove_addon_files() {
  umount --lazy /run/calico/cgroup /run/cilium/cgroupv2 2>/dev/null || true
  rm -rf --one-file-system "${addon_files[@]}" 2>/dev/null || true
}

# Detaches the programs that Cilium has attached with pinned BPF links. Before Linux 6.6, those on network links are tc
# filters instead, which stay until a reboot. So the maps stay, too: without its tail calls, a filter drops packets.
# Source: cilium/cilium, cilium-dbg/cmd/post_uninstall_cleanup.go
unpin_addon_programs() { rm -rf /sys/fs/bpf/cilium/{socketlb,devices/*,endpoints/*}/links 2>/dev/null || true; }
