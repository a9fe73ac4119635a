# shellcheck shell=bash
# Blocks new connections from other hosts to this host's API server while a step restarts it and it is not ready. Any
# load balancer then immediately uses another master for a new connection. Open connections, and those from this host
# itself, are not blocked.

[[ -v lib_traffic ]] && return
readonly lib_traffic=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/manifests.sh"
. "$STEP_LIB/node/node.sh"

# When an API server is told to stop, it is no longer ready, leaves the Service `kubernetes`, and serves for another 7 s
# (components/hostFiles/kubeadmConfiguration.ts). In that time, the kube-proxies stop forwarding connections to it.
readonly seconds_to_leave=6

guard=''

start_guard() {
  (exec >/dev/null 2>&1 9>&- && guard_api_server) & # without the lock
  guard=$!
}

# A shell that gets a signal does not always run its trap, so the step removes the rule too.
end_guard() {
  [ -n "$guard" ] || return 0
  { kill "$guard" && wait "$guard"; } 2>/dev/null || true
  unblock_clients || true
}

# Runs in parallel with a step, and always ends with it. First removes a rule that an earlier run has left.
guard_api_server() {
  local ready_at=$SECONDS asked_at=$SECONDS closed=no guarded_port
  guarded_port=$(api_server_port)
  trap unblock_clients EXIT
  unblock_clients
  while kill -0 $$ 2>/dev/null; do
    if { [ "$closed" = no ] || is_worth_asking; } && api_server_ready 10; then # the Service still forwards to one that is only slow
      if [ "$closed" != no ]; then unblock_clients; fi
      ready_at=$SECONDS closed=no
      sleep 1
    elif [ "$closed" = yes ]; then
      sleep 0.05 # the Service forwards to it as soon as it is ready
    elif [ $((SECONDS - ready_at)) -ge "$seconds_to_leave" ]; then
      trap exit TERM # the shell now waits for nft, which could otherwise set the rule after its removal
      turn_away || log_line "the packet rule could not be set: clients may reach this API server before it is ready"
      trap - TERM
      closed=yes
    else
      sleep 0.2
    fi
  done
}

# The guard looks 20 times a second, and curl is expensive. While the port is closed, once a second is enough.
is_worth_asking() {
  [ "$asked_at" != "$SECONDS" ] || api_server_listens || return 1
  asked_at=$SECONDS
}

api_server_listens() { true <>"/dev/tcp/127.0.0.1/$guarded_port"; } 2>/dev/null

# A host of external etcd has no API server. Its clients are those of etcd.
port_of_clients() { if [ "${ROLE:-}" = etcd ]; then echo 2379; else api_server_port; fi; }

turn_away() {
  if command -v nft >/dev/null; then
    run nft --file - <<RULES
add table inet kubeadm_ha
flush table inet kubeadm_ha
table inet kubeadm_ha {
  chain input {
    type filter hook input priority filter - 10; policy accept;
    tcp dport $(port_of_clients) ct state new fib saddr type != local reject with tcp reset
  }
}
RULES
  else
    visitors_rule iptables --insert && { visitors_rule ip6tables --insert || true; }
  fi
}

unblock_clients() {
  if command -v nft >/dev/null; then
    if nft list table inet kubeadm_ha >/dev/null 2>&1; then run nft delete table inet kubeadm_ha; fi
  else
    while visitors_rule iptables --delete || visitors_rule ip6tables --delete; do :; done
  fi
}

# visitors_rule iptables|ip6tables --insert|--delete
visitors_rule() {
  run "$1" --wait "$2" INPUT --protocol tcp --dport "$(port_of_clients)" --match conntrack --ctstate NEW --match addrtype ! --src-type LOCAL \
    --match comment --comment kubeadm-ha-upgrade --jump REJECT --reject-with tcp-reset
}
