# shellcheck shell=bash
# Hands over the leadership of etcd. If a leader stops without this, writes wait for an election. During a transfer, the
# old leader drops every write, and the client of one that another member has forwarded gets a timeout after 7 seconds.
# So the packets with writes are blocked for that moment. TCP sends them again, and the old leader forwards the writes
# when it knows the new one.
# Source: go.etcd.io/raft, leadTransferee in stepLeader; https://github.com/etcd-io/etcd/issues/8975

[[ -v lib_leadership ]] && return
readonly lib_leadership=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/etcd.sh"

# The successor's messages share one connection, so none passes a blocked write. If that is an acknowledgement, the
# transfer fails, and is tried again. The last try spares the successor. So does each try if it needs this member's vote.
move_leadership_away() {
  local try own other moved=0
  for try in 1 2 3; do
    own=$(own_id_if_leader)
    [ -n "$own" ] || return 0
    # This member may stop without a successor, but not after a failed transfer.
    probe_members || return "$moved"
    # The first by name. In a rolling update, it was updated already, and need not hand over the leadership again.
    other=$(voters 'healthy|alarm' "$own" | sed -n '1s/ .*//p')
    [ -n "$other" ] || return "$moved"
    [ "$try" != 1 ] || say "hands over etcd's leadership to member $other"
    hold_back_writes "$other"
    [ "$try" = 3 ] || ! others_are_a_quorum "$own" || hold_back_successor
    if transfer_leadership "$other"; then moved=0; else moved=1; fi
    let_writes_pass
    [ "$moved" = 1 ] || break
  done
  return "$moved"
}

own_id_if_leader() {
  local status own
  status=$(etcdctl endpoint status --write-out fields)
  own=$(sed -n 's/^"MemberID" : //p' <<<"$status")
  [ "$own" != "$(sed -n 's/^"Leader" : //p' <<<"$status")" ] || printf %x "$own"
}

others_are_a_quorum() { [ "$(voters 'healthy|alarm' "$1" | wc -l)" -ge "$(quorum_of "$(voters . | wc -l)")" ]; }

# curl is faster than etcdctl in its container, but needs etcd's gRPC gateway. After curl's timeout (status 28), the block
# has ended, and a second request would meet all the writes that have waited.
transfer_leadership() {
  local pki=/etc/kubernetes/pki/etcd
  run curl --silent --show-error --fail --max-time 2.5 --cacert $pki/ca.crt --cert $pki/healthcheck-client.crt --key $pki/healthcheck-client.key \
    --data "{\"targetID\":\"$(printf %u "0x$1")\"}" https://127.0.0.1:2379/v3/maintenance/transfer-leadership \
    || { [ $? != 28 ] && run etcdctl move-leader "$1"; }
}

# hold_back_writes SUCCESSOR: blocks packets above 200 bytes from clients on other hosts, and from all members but that
# one. The write of a Kubernetes object is larger; Raft's acknowledgements, votes and heartbeats are smaller. If this
# step is interrupted, the kernel ends the block. With etcd's default election timeout, a leader that hears no quorum has
# stepped down by then. If blocking is not possible (no nft, IPv6), a write may be lost.
hold_back_writes() {
  local successor
  command -v nft >/dev/null || return 0
  successor=$(awk -v id=" $1" '" " $1 == id { split($4, peer, "[/:]+"); print peer[2] }' <<<"$probed_members")
  run nft --file - <<RULES || return 0
add table inet kubeadm_ha_etcd
delete table inet kubeadm_ha_etcd
table inet kubeadm_ha_etcd {
  set peers { type inet_service; flags timeout; elements = { 2380 timeout 2500ms } }
  set clients { type inet_service; flags timeout; elements = { 2379 timeout 2500ms } }
  set spared { type ipv4_addr; elements = { $successor } }
  chain input {
    type filter hook input priority filter - 10; policy accept
    iif != lo meta length > 200 tcp sport @peers ip saddr != @spared drop
    iif != lo meta length > 200 tcp dport @clients drop
  }
}
RULES
  sleep 0.05 # the successor has acknowledged the writes that came before
}

hold_back_successor() {
  run nft --file - <<<'flush set inet kubeadm_ha_etcd spared' || return 0
  sleep 0.02 # its writes that have arrived are in the log
}

# TCP doubles its pause with each try. This member must run until the blocked writes have come again, to forward them.
let_writes_pass() {
  nft list table inet kubeadm_ha_etcd >/dev/null 2>&1 || return 0
  run nft delete table inet kubeadm_ha_etcd
  sleep 2
}
