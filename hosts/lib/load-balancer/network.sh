# shellcheck shell=bash
# Requirements of a virtual IP address for the network.

[[ -v lib_load_balancer_network ]] && return
readonly lib_load_balancer_network=1
. "$STEP_LIB/core/finding.sh"

# check_network ADDRESS INTERFACE OWN-ADDRESS: the host can have ADDRESS on that interface if it is in that network, and
# the network lets hosts announce addresses. INTERFACE may be empty: the one with OWN-ADDRESS.
check_network() {
  local cloud own
  own=$(interface_of "$3")
  if [ -z "$own" ]; then
    finding red "no network interface of this host has the address $3" "set nodeIp of this load balancer to the address at which the other ones reach it"
    return
  fi
  is_near "$1" "${2:-$own}" || finding red "the virtual IP address $1 is not in the network of this load balancer, $3" \
    "set virtualIp.address to an unused address of that network"
  cloud=$(cloud)
  [ -z "$cloud" ] || finding red "this host runs in $cloud, whose networks do not let hosts move an IP address" \
    "use a load balancer of $cloud: set 'endpoint' to its address, and remove virtualIp"
}

# check_peers OWN-ADDRESS PEER…: the first step does not know them, because a new one would change the settings of all others.
check_peers() {
  local peer own
  own=$(interface_of "$1")
  for peer in ${own:+"${@:2}"}; do
    is_near "$peer" "$own" || finding red "the load balancer at $peer is in a different network than this one, $1" "use load balancers in one network"
  done
}

virtual_ip_interface() { echo "${VIRTUAL_IP_INTERFACE:-$(interface_of "$OWN_ADDRESS")}"; }

interface_of() { ip -o -4 address show to "$1" | awk '{ print $2; exit }'; }

# is_near ADDRESS INTERFACE: checks whether this host reaches the address there without a router. It may have the address.
is_near() {
  local route
  route=$(ip -o -4 route get "$1" 2>/dev/null) || return 1
  [[ $route == local\ * || ($route != *' via '* && $route == *" dev $2 "*) ]]
}

# Prints the name of the cloud if a virtual IP address does not work there.
# Source: systemd, src/basic/virt.c (AWS, Google Cloud); cloud-init, tools/ds-identify (Azure)
cloud() {
  ! systemd-detect-virt --container --quiet || return 0 # its network may be a different one
  if [ "$(dmi sys_vendor)" = 'Amazon EC2' ]; then
    echo AWS
  elif [ "$(dmi chassis_asset_tag)" = 7783-7084-3265-9085-8269-3286-77 ]; then
    echo Azure
  elif [ "$(dmi product_name)" = 'Google Compute Engine' ]; then
    echo 'Google Cloud'
  fi
}

dmi() { cat "/sys/class/dmi/id/$1" 2>/dev/null || true; }
