#!/usr/bin/env bash
# Sourced: the lab's network. A bridge in its own network namespace, with one cable to each host and one to the machine.
# There is no route out of the lab: the bridge answers "unreachable" at once for any address outside it.
# shellcheck source-path=SCRIPTDIR
source "$(dirname "${BASH_SOURCE[0]}")/names.sh"

# Derives the MAC address from the IP address. With a new one at each boot, neighbours would use the old one for 30 s.
mac_of() { # IPV4
  local numbers
  IFS=. read -ra numbers <<<"$1"
  printf '02:00:%02x:%02x:%02x:%02x' "${numbers[@]}"
}

switch_is_there() { ip netns exec "$switch_netns" true 2>/dev/null; }

make_switch() {
  ! switch_is_there || return 0
  remove_switch
  ip netns add "$switch_netns"
  ip -n "$switch_netns" link set lo up
  ip -n "$switch_netns" link add br0 address "$(mac_of "$gateway")" type bridge stp_state 0 forward_delay 0
  ip -n "$switch_netns" addr add "$gateway/24" dev br0
  ip -n "$switch_netns" link set br0 up
  set_in_switch net/ipv4/ip_forward 1
  set_in_switch net/ipv4/icmp_ratelimit 0 # otherwise only the first few packets get "unreachable" at once
  keep_bridge_out_of_iptables
  connect_machine
}

# KEY VALUE; skips a key that this kernel does not have.
set_in_switch() {
  # shellcheck disable=SC2016 # for the inner shell
  ip netns exec "$switch_netns" bash -c '[[ ! -e /proc/sys/$1 ]] || echo "$2" >"/proc/sys/$1"' bash "$@"
}

# Without this, iptables rules see frames between hosts on machines that have br_netfilter.
keep_bridge_out_of_iptables() {
  local table
  for table in iptables ip6tables arptables; do
    set_in_switch "net/bridge/bridge-nf-call-$table" 0
  done
}

connect_machine() {
  ip link add "$uplink" address "$(mac_of "$LAB_SUBNET.1")" type veth peer name uplink netns "$switch_netns"
  ip -n "$switch_netns" link set uplink master br0 up
  echo 0 >"/proc/sys/net/ipv4/conf/$uplink/forwarding" # hosts cannot use the machine as a gateway
  ip addr add "$LAB_SUBNET.1/24" dev "$uplink"
  ip link set "$uplink" up
}

remove_switch() {
  ip link del "$uplink" 2>/dev/null || true
  ip netns del "$switch_netns" 2>/dev/null || true
}

# HOST ADDRESS: creates the host's network namespace and its cable to the bridge. After `cut` the cable stays unplugged.
plug_in() {
  local netns
  netns=$(host_netns "$1")
  unplug "$1"
  ip netns add "$netns"
  ip -n "$netns" link add eth0 address "$(mac_of "$2")" type veth peer name "$1" netns "$switch_netns"
  ip -n "$switch_netns" link set "$1" master br0
  [[ -e $(host_folder "$1")/run/cut ]] || ip -n "$switch_netns" link set "$1" up
  ip -n "$netns" link set lo up
  ip -n "$netns" addr add "$2/24" dev eth0
  ip -n "$netns" link set eth0 up
  ip -n "$netns" route add default via "$gateway" # packets to a ClusterIP need a route, too
  [[ ${KUBEADM_HA_LAB_IPV6:-} != 1 ]] || add_ipv6 "$netns" "$2"
}

# 10.77.3.11 becomes fd77:3:77::11, as in labHosts.ts.
ipv6_of() { # IPV4
  local numbers
  IFS=. read -ra numbers <<<"$1"
  echo "fd77:${numbers[2]}:${numbers[1]}::${numbers[3]}"
}

# NETNS IPV4: gives a host, the bridge and the machine's cable IPv6 addresses, which work at once (nodad).
add_ipv6() {
  [[ -d /proc/sys/net/ipv6 ]] || fail "IPv6 is off in this machine's kernel. Unset KUBEADM_HA_LAB_IPV6, or boot without ipv6.disable=1."
  set_in_switch net/ipv6/conf/all/forwarding 1 # or the bridge would not answer "unreachable"
  set_in_switch net/ipv6/icmp/ratelimit 0
  echo 0 >"/proc/sys/net/ipv6/conf/$uplink/disable_ipv6"
  ip addr replace "$(ipv6_of "$LAB_SUBNET.1")/64" dev "$uplink" nodad
  ip -n "$switch_netns" addr replace "$(ipv6_of "$gateway")/64" dev br0 nodad
  ip -n "$1" addr add "$(ipv6_of "$2")/64" dev eth0 nodad
  ip -n "$1" -6 route add default via "$(ipv6_of "$gateway")" dev eth0
}

unplug() { # HOST
  ip -n "$switch_netns" link del "$1" 2>/dev/null || true
  ip netns del "$(host_netns "$1")" 2>/dev/null || true
}
