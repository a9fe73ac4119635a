# shellcheck shell=bash
# The virtual IP address of the load balancers. keepalived gives it to one of them, and moves it if that one fails.

[[ -v lib_virtual_ip ]] && return
readonly lib_virtual_ip=1

readonly keepalived_conf=/etc/kubeadm-ha/keepalived.conf
# Has a file for each other load balancer: name and content are its address.
readonly peers=/etc/kubeadm-ha/virtual-ip-peers

# leads_to_cluster ADDRESS PORT SECONDS: checks whether the load balancer there leads to an API server, with whatever HTTP
# status.
leads_to_cluster() {
  curl --silent --insecure --noproxy '*' --connect-timeout 1 --max-time "$3" --output /dev/null "https://$1:$2/readyz"
}

peer_addresses() { ls "$peers" 2>/dev/null || true; }

# peer_leads_to_cluster PORT SECONDS: asks all of them at once.
peer_leads_to_cluster() {
  local peer asked=() one
  for peer in $(peer_addresses); do
    leads_to_cluster "$peer" "$@" &
    asked+=("$!")
  done
  for one in "${asked[@]}"; do
    if wait "$one"; then return; fi
  done
  return 1
}

# accepts_connections ADDRESS PORT
accepts_connections() { timeout 1 bash -c ": >/dev/tcp/$1/$2" 2>/dev/null; }

has_address() { ip -o -4 address show to "$1" | grep . >/dev/null; }

shares_address() { grep -qsF " $1/32 dev " "$keepalived_conf"; }

# mac_of ADDRESS PORT INTERFACE: prints the MAC address that answers for it in this network; nothing if none does.
mac_of() {
  ip neigh flush to "$1" dev "$3" 2>/dev/null || true
  accepts_connections "$1" "$2" || true # the kernel asks the network for the address
  ip neigh show to "$1" dev "$3" | sed -n 's/.* lladdr \([0-9a-f:]*\).*/\1/p'
}

# holder_of ADDRESS PORT INTERFACE PEER…: prints which machine has the virtual IP address: none, one of the peers, other, or
# this one.
holder_of() {
  local mac peer
  if has_address "$1"; then
    echo this
    return
  fi
  mac=$(mac_of "$1" "$2" "$3")
  for peer in "${@:4}"; do
    if [ "$(mac_of "$peer" "$2" "$3")" = "$mac" ] && [ -n "$mac" ]; then
      echo peer
      return
    fi
  done
  if [ -n "$mac" ]; then echo other; else echo none; fi
}

# Called before keepalived starts. A load balancer that is being replaced may still have the address. It is no peer of this
# one, so keepalived would not notice it, and take the address, too.
wait_while_other_has_address() {
  # shellcheck disable=SC2046  # one word for each
  while [ "$(holder_of "$@" $(peer_addresses))" = other ]; do sleep 0.5; done
}

# The address stays where it is while keepalived reads its configuration again.
reload_keepalived() {
  if systemctl --quiet is-active kubeadm-ha-virtual-ip; then systemctl reload kubeadm-ha-virtual-ip; fi
}
