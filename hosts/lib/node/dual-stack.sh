# shellcheck shell=bash
# What a node of a dual-stack cluster needs of its host. Only such a node has DUAL_STACK_IPS: "IPV4,IPV6".
# Steps inherit the login's variables, so a common name such as NODE_IP would not do.

[[ -v lib_dual_stack ]] && return
readonly lib_dual_stack=1
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/node/identity.sh"

readonly ipv6_settings=/proc/sys/net/ipv6/conf

is_dual_stack() { [ -n "${DUAL_STACK_IPS:-}" ]; }

link_with() { ip -oneline address show to "$1" 2>/dev/null | awk 'NR == 1 { print $2 }'; }

# Sources: kubelet's validateNodeIP (pkg/kubelet/kubelet_node_status.go); flannel's LookupExtIface (pkg/ipmatch/match.go)
check_ipv6() {
  local ipv4 ipv6 link other
  is_dual_stack || return 0
  IFS=, read -r ipv4 ipv6 <<<"$DUAL_STACK_IPS"
  if [ ! -d "$ipv6_settings" ]; then
    finding red "IPv6 is off in the kernel, and the cluster is dual-stack" "boot the host without ipv6.disable=1"
  elif command -v ip >/dev/null; then
    link=$(link_with "$ipv6") other=$(link_with "$ipv4")
    if [ -z "$link" ]; then
      finding red "no network interface has the address $ipv6" "give it to the host, or correct its nodeIp"
    elif [ "$link" != "${other:-$link}" ]; then
      finding yellow "$ipv4 is on $other, but $ipv6 is on $link, so flannel would not start" "choose two addresses of one network interface for nodeIp"
    fi
  fi
}

# Prints lines for sysctl.d. With forwarding, the kernel drops the routes from router advertisements and ignores new ones,
# unless accept_ra is 2. So the links that accept them now get that first. Pods' links must not: a pod could send one.
# On a node that has joined, a link that does not forward may be a pod's.
# Source: Linux, Documentation/networking/ip-sysctl.rst, accept_ra and forwarding
ipv6_forwarding_settings() {
  local folder line
  is_dual_stack || return 0
  for folder in "$ipv6_settings"/*; do
    line="net/ipv6/conf/${folder##*/}/accept_ra = 2" # with slashes, because names may contain dots
    case ${folder##*/}:$(cat "$folder"/{accept_ra,forwarding} 2>/dev/null | tr -d '\n') in
      all:* | default:* | lo:*) ;;
      *:2?) echo "$line" ;;
      *:10) has_joined || echo "$line" ;;
    esac
  done
  printf 'net.ipv6.conf.%s.forwarding = 1\n' all default
}

# The manifests of a master have only its IPv4 address.
refuse_other_node_ip() {
  is_dual_stack && has_joined || return 0
  refuse_other_address "$(kubelet_node_ip)" "$DUAL_STACK_IPS"
}
