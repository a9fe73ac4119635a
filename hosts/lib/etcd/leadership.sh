# shellcheck shell=bash
# Hands over the leadership of etcd. If a leader stops without this, writes wait for an election. During a transfer, the
# old leader drops the requests that other members forward to it, and the clients get a timeout after 7 seconds. So
# packets from the members that are neither leader nor successor are blocked for that moment. TCP sends them again, and
# the old leader forwards the requests when it knows the new one.
# Source: go.etcd.io/raft, leadTransferee in stepLeader; https://github.com/etcd-io/etcd/issues/8975

[[ -v lib_leadership ]] && return
readonly lib_leadership=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/etcd.sh"

move_leadership_away() {
  local status own leader other moved=0
  status=$(etcdctl endpoint status --write-out fields)
  own=$(sed -n 's/^"MemberID" : //p' <<<"$status")
  leader=$(sed -n 's/^"Leader" : //p' <<<"$status")
  [ "$own" = "$leader" ] || return 0
  own=$(printf %x "$own")
  probe_members || return 0
  # The first by name. In a rolling update, it was updated already, and need not hand over the leadership again.
  other=$(voters 'healthy|alarm' "$own" | sed -n '1s/ .*//p')
  [ -n "$other" ] || return 0
  say "hands over etcd's leadership to member $other"
  hold_back "$(grep -v -e "^$own " -e "^$other " <<<"$probed_members")"
  run transfer_leadership "$other" || run etcdctl move-leader "$other" || moved=1
  hear_all
  return "$moved"
}

# Faster than etcdctl in its container, because the other members wait.
transfer_leadership() {
  local pki=/etc/kubernetes/pki/etcd
  curl --silent --show-error --fail --max-time 3 --cacert $pki/ca.crt --cert $pki/healthcheck-client.crt --key $pki/healthcheck-client.key \
    --data "{\"targetID\":\"$(printf %u "0x$1")\"}" https://127.0.0.1:2379/v3/maintenance/transfer-leadership
}

# hold_back MEMBERS: blocks what these members send on the connections that this member has opened to them. If this step
# is interrupted, the kernel ends the block after two seconds. If blocking is not possible (no nft, IPv6), a write may
# be lost.
hold_back() {
  local held
  command -v nft >/dev/null || return 0
  held=$(awk 'NF { split($4, peer, "[/:]+"); print peer[2] " timeout 2s" }' <<<"$1" | paste -sd,)
  [ -n "$held" ] || return 0
  run nft --file - <<RULES || return 0
add table inet kubeadm_ha_etcd
delete table inet kubeadm_ha_etcd
table inet kubeadm_ha_etcd {
  set held { type ipv4_addr; flags timeout; elements = { $held } }
  chain input { type filter hook input priority filter - 10; policy accept; tcp sport 2380 ip saddr @held drop; }
}
RULES
  sleep 0.05 # packets on their way have arrived
}

hear_all() { ! nft list table inet kubeadm_ha_etcd >/dev/null 2>&1 || run nft delete table inet kubeadm_ha_etcd; }
