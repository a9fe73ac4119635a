# virtual-ip ADDRESS OWN-ADDRESS PORT: lets this load balancer have the virtual IP address ADDRESS. keepalived gives it to
# one of the load balancers (lib/load-balancer/virtual-ip.sh).
set -euo pipefail
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/load-balancer/leftovers.sh"
. "$STEP_LIB/load-balancer/network.sh"
. "$STEP_LIB/load-balancer/nginx.sh"
. "$STEP_LIB/load-balancer/service.sh"
. "$STEP_LIB/load-balancer/virtual-ip.sh"
. "$STEP_LIB/node/manifests.sh"

readonly address=$1 own_address=$2 port=$3
readonly cluster_ca=/var/lib/kubeadm-ha/roster.ca # from the step `departures`

# Without virtualIp, masters have no load balancers.
port_without_virtual_ip() { if [ -e /etc/kubernetes/manifests/kube-apiserver.yaml ]; then api_server_port; else echo "$port"; fi; }

# keepalived would remove the present address while nodes still use it.
refuse_other_address() {
  local present
  present=$(sed -n 's|^ *\([0-9.]*\)/32 dev .*|\1|p' "$keepalived_conf" 2>/dev/null) || return 0
  [ "${present:-$address}" = "$address" ] || [ ! -e "$serves_joined_masters" ] \
    || die "the virtual IP address cannot change from $present to $address in one run, because nodes may use $present" \
      "first move the endpoint: replace virtualIp with 'endpoint: $own_address:$(port_without_virtual_ip)' and run 'pulumi up'; then remove endpoint, and set the new virtualIp"
}

# Checks whether the address leads to this cluster. Then a load balancer has it that is being replaced.
leads_to_this_cluster() {
  curl --silent --noproxy '*' --max-time 5 --cacert "$cluster_ca" --connect-to "::$address:$port" --output /dev/null "https://kubernetes/readyz"
}

# Prints what keepalived does not accept in a configuration. Its status says nothing: version 2.2.7 always ends with 143. A
# single load balancer has no peers, which is no mistake. keepalived then names their folder, and from 2.2.8 on also says that it
# uses multicast. Source: keepalived, vrrp_complete_instance in keepalived/vrrp/vrrp.c
mistakes_in() {
  local log=/run/kubeadm-ha/keepalived-mistakes expected=(-e "Config files missing '$peers/")
  if [ -z "$(peer_addresses)" ]; then expected+=(-e 'without any unicast peers'); fi
  rm -f "$log"
  keepalived --config-test="$log" --use-file="$1" >/dev/null 2>&1 || true
  { grep -vF "${expected[@]}" "$log" || true; } 2>/dev/null
}

# If a firewall drops the packets of the load balancer that has the address, keepalived takes it, too.
refuse_second_holder() {
  ! within 8 has_address "$address" || {
    run systemctl disable --now kubeadm-ha-virtual-ip
    die "this load balancer receives no VRRP packets from the one that has the virtual IP address $address" \
      "allow IP protocol 112 between the load balancers; 'npx kubeadm-ha check' tells whether another program holds the address there. Then run 'pulumi up' again"
  }
}

# nginx changes its port only after the masters have joined, and keepalived would give the address away until then.
refuse_other_port() {
  [ "$(own_port)" = "$port" ] || die "the port of this load balancer cannot change from $(own_port) to $port while it serves the cluster" \
    "set the port back to $(own_port); to change it, first run 'pulumi up' with another endpoint and without these load balancers"
}

receive_files
refuse_other_address
refuse_other_port
mapfile -t others < <(peer_addresses)
sed -i "s/@INTERFACE@/$(interface_of "$own_address")/" "$keepalived_conf.new"
device=$(sed -n "s|^ *$address/32 dev ||p" "$keepalived_conf.new")
refuse_red "$(check_network "$address" "$device" "$own_address" && check_peers "$own_address" "${others[@]}")"
command -v keepalived >/dev/null || install_service_packages keepalived
mistakes=$(mistakes_in "$keepalived_conf.new")
[ -z "$mistakes" ] || die "keepalived does not accept $keepalived_conf.new: $mistakes" "correct the settings under virtualIp, or upgrade keepalived on this host if it lacks a keyword; then run 'pulumi up' again"
holder=$(holder_of "$address" "$port" "$device" "${others[@]}")
refuse_red "$(check_former_holders "$address" "$port" "$device")" # one may have come since the first step
[ "$holder" != other ] || leads_to_this_cluster || die "another machine has the virtual IP address $address" \
  "set virtualIp.address to an unused address. A load balancer that you replace still has it: see 'Change the endpoint' in docs/load-balancer.md"
mv -f "$keepalived_conf.new" "$keepalived_conf"
# Stops after nginx, which can close its connections only while this host has the address.
write_unit kubeadm-ha-virtual-ip <<UNIT
[Unit]
Description=Virtual IP address of the load balancers (kubeadm-ha)
After=network-online.target kubeadm-ha-load-balancer-forward.service
Before=kubeadm-ha-load-balancer.service
Wants=network-online.target
StartLimitIntervalSec=0

[Service]
Type=notify
Environment=STEP_LIB=/usr/local/lib/kubeadm-ha/lib STEP_NAME=virtual-ip STEP_LOG=/dev/null
ExecStartPre=/bin/bash -c '. \$STEP_LIB/load-balancer/virtual-ip.sh && wait_while_other_has_address $address $port $device'
ExecStart=/usr/sbin/keepalived --dont-fork --vrrp --use-file=$keepalived_conf --pid=/run/kubeadm-ha-virtual-ip.pid --vrrp_pid=/run/kubeadm-ha-virtual-ip-vrrp.pid
ExecReload=/bin/kill -HUP \$MAINPID
ExecStop=/bin/bash -c '. \$STEP_LIB/load-balancer/hand-over.sh && finish_requests_at_shutdown $address $port'
TimeoutStartSec=infinity
Restart=always
RestartSec=1
Nice=-10
$(sandbox "CAP_DAC_OVERRIDE CAP_KILL CAP_NET_ADMIN CAP_NET_BROADCAST CAP_NET_RAW CAP_SETGID CAP_SETUID CAP_SYS_NICE" \
  "AF_INET AF_INET6 AF_NETLINK AF_PACKET AF_UNIX")

[Install]
WantedBy=multi-user.target
UNIT
run systemctl daemon-reload
run systemctl enable kubeadm-ha-virtual-ip
if systemctl --quiet is-active kubeadm-ha-virtual-ip; then
  run systemctl reload kubeadm-ha-virtual-ip
else
  run systemctl start --no-block kubeadm-ha-virtual-ip
  if [ "$holder" = peer ]; then refuse_second_holder; fi
fi
wait_until 60 "a load balancer accepts connections at the virtual IP address $address (see 'journalctl -u kubeadm-ha-virtual-ip')" \
  accepts_connections "$address" "$port"
say "$(if has_address "$address"; then echo has; else echo can have; fi) the virtual IP address $address"
