# shellcheck shell=bash
# The state of this host, which is its owner and its membership, and what a step does in each state
# (docs/contributing/host-states.md). Nothing here changes the host or the cluster.

[[ -v lib_state ]] && return
readonly lib_state=1
. "$STEP_LIB/core/cluster-id.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/ca-bundle.sh"
. "$STEP_LIB/node/foreign-files.sh"
. "$STEP_LIB/node/manifests.sh"

readonly kubelet_kubeconfig=/etc/kubernetes/kubelet.conf api_server_pod=/etc/kubernetes/manifests/kube-apiserver.yaml
# CA certificate of the step's cluster, always the first file on stdin. During a CA rotation the file has two
# certificates: first the CA that signs, then the other one. Either one identifies the cluster.
readonly cluster_ca=/run/kubeadm-ha/cluster-ca.crt
# Written after a verified initialization or join: "CLUSTER-ID NODE-NAME".
readonly joined_marker=/var/lib/kubeadm-ha/joined
# Written before `kubeadm init` or `kubeadm join` ("begun ID VERSION") and after it ("finished …"). If a step was
# interrupted in between, its files may be removed. If kubeadm has finished, only the rest of the step is missing.
readonly attempt_marker=/var/lib/kubeadm-ha/attempt
# Written before a removed member of external etcd is wiped. The wipe deletes etcd's log, which is the only other evidence.
readonly removed_member_marker=/var/lib/kubeadm-ha/member-removed

# action_for STEP ROLE OWNER MEMBERSHIP RESET: prints what the step does. The first line that matches decides.
action_for() {
  case "${1%-etcd} $2 $3 $4 $5" in
    'leave '*' ours none '*) echo skip ;;
    'leave '*' ours '*) echo proceed ;;
    'leave '*) echo skip ;;

    'prepare '*' foreign none yes' | 'prepare '*' other none yes' | 'prepare '*' other removed yes') echo wipe ;;
    'prepare '*' other joined yes') echo refuse-living ;;
    *' other '*) echo refuse-other ;;

    'adopt '*' adoptable '* | 'join '*' adoptable '*) echo adopt ;;
    'adopt '*' none '* | 'adopt '*' joining '*) echo skip ;;
    *' foreign '* | 'found '*' adoptable '*) echo refuse-foreign ;;

    'prepare '*' ours removed yes') echo wipe ;;
    'prepare '*' ours half-removed yes') echo delete-node-and-wipe ;;
    'prepare etcd ours removed '* | 'join etcd ours removed '*) echo refuse-removed-member ;;
    'join '*' ours removed '*) echo refuse-removed ;;
    'join '*' ours half-removed '*) echo refuse-half-removed ;;
    'prepare worker ours unregistered yes' | 'join worker ours unregistered '*) echo register ;;
    'prepare '*' ours unregistered yes' | 'join '*' ours unregistered '*) echo refuse-unregistered ;;

    'prepare '* | *' none '* | *' joining '*) echo proceed ;;
    *) echo keep ;;
  esac
}

# host_action RESET: prints what this step does on this host. Asks the cluster only if its answer matters: the cluster
# may be down, and there may be thousands of hosts.
host_action() {
  local owner membership facts
  owner=$(host_owner)
  membership=$(membership_in_files "$owner")
  facts=("$STEP_NAME" "$ROLE" "$owner")
  if [ "$membership" = unknown ] && [ "$(action_for "${facts[@]}" unknown "$1")" != "$(action_for "${facts[@]}" removed "$1")" ]; then
    if [ "$owner" = ours ]; then membership=$(membership_in_cluster); else membership=$(membership_elsewhere); fi
  fi
  log_line "owner: $owner, membership: $membership"
  action_for "${facts[@]}" "$membership" "$1"
} </dev/null

host_owner() {
  if is_foreign; then
    echo foreign
  elif is_of_other_cluster || carries_other_cluster_id; then
    echo other
  elif has_marker; then
    echo ours
  elif is_member_by_hand; then
    echo adoptable
  else
    echo none
  fi
}

# membership_in_files OWNER: a host that has joined is "unknown", because it keeps its files if the cluster removes it.
membership_in_files() {
  case $1 in
    ours) if has_files_of_member; then echo unknown; elif may_have_entered; then echo joining; else echo none; fi ;;
    other) if has_joined; then echo unknown; else echo none; fi ;;
    adoptable) echo unknown ;;
    *) echo none ;;
  esac
}

has_files_of_member() { if [ "$ROLE" = etcd ]; then has_joined && [ -e "$member_manifest" ]; else is_joined; fi; }

# Checks whether an unfinished join may have left an etcd member or a Node.
may_have_entered() {
  case $ROLE in
    etcd) [ -s /var/lib/kubeadm-ha/etcd-peers ] ;;
    master) [ -s /etc/kubernetes/admin.conf ] ;;
    worker) [ -s "$kubelet_kubeconfig" ] && [ "$(ask_for_node "$NODE_NAME")" = found ] ;;
  esac
}

# Needs lib/etcd/external-member.sh on a host of external etcd, and lib/etcd/etcd.sh on a master.
membership_in_cluster() {
  if [ "$ROLE" = etcd ]; then
    membership_in_external_etcd
    return
  fi
  case $(node_at_endpoint) in
    found) membership_with_node ;;
    missing) if can_return || serves_without_its_node; then echo unregistered; else echo removed; fi ;;
    *) echo unknown ;;
  esac
}

membership_in_external_etcd() {
  if answers_health https://127.0.0.1:2379; then
    echo joined
  elif [ -e "$removed_member_marker" ] || is_removed_member; then
    echo removed
  else
    echo unknown
  fi
}

# A removal takes the etcd member first, so a Node does not prove that a master still has one. An API server that
# answers does. Otherwise another master is asked.
membership_with_node() (
  local member kubeconfig_override=/etc/kubernetes/admin.conf
  if [ "$ROLE" != master ] || [ ! -e "$member_manifest" ] || [ "$(node_at_own_server)" = found ]; then
    echo joined
  elif [ "$(marked_name)" = "$NODE_NAME" ] && run choose_member && member=$(own_member_id 2>>"$STEP_LOG"); then
    if [ -n "$member" ]; then echo joined; else echo half-removed; fi
  else
    echo unknown
  fi
)

# Another cluster cannot be asked, so a running kubelet counts, even if its Node is not Ready. If only the cluster id
# differs, this may be our own node, and Pulumi's state is from an older backup.
membership_elsewhere() {
  if ! is_of_other_cluster && [[ $(membership_in_cluster) != @(removed|unregistered) ]]; then
    echo unknown
  elif systemctl --quiet is-active kubelet || [ $? -lt 3 ] || serves_without_its_node; then # a lower status is a failure of systemctl
    echo joined
  else
    echo removed
  fi
}

# ask_for_node NAME [OPTION…]: prints "found", "missing" or "unknown".
ask_for_node() {
  local answer
  if answer=$(kubectl --kubeconfig "$kubelet_kubeconfig" "${@:2}" --request-timeout=10s get node "$1" 2>&1); then
    echo found
  else
    log_line "$answer"
    if [[ $answer == *NotFound* ]]; then echo missing; else echo unknown; fi
  fi
}

node_at_endpoint() { ask_for_node "$(marked_name)" --server "https://$ENDPOINT"; }

node_at_own_server() { ask_for_node "$(marked_name)" --server "https://127.0.0.1:$(api_server_port)" --tls-server-name kubernetes; }

is_evicted() { is_joined && [ "$(node_at_endpoint)" = missing ]; }

# Checks whether this host's own API server says that the Node is gone: then it has the cluster's current data. After a
# recovery (docs/emergencies.md#a-lost-quorum), masters that were left out still have their Nodes.
serves_without_its_node() { is_joined && [ -e "$member_manifest" ] && [ "$(node_at_own_server)" = missing ]; }

# Checks whether kubelet would create this worker's Node again.
can_return() { [ "$ROLE" = worker ] && [ "$(marked_name)" = "$NODE_NAME" ] && [ ! -e /etc/kubernetes/controller-manager.conf ] && systemctl --quiet is-active kubelet; }

has_marker() { [ -e "$attempt_marker" ] || [ -e "$joined_marker" ]; }

has_joined() { [ -s "$joined_marker" ]; }

is_joined() { has_joined && [ -s "$kubelet_kubeconfig" ]; }

marked_cluster() { cut -d' ' -f1 "$joined_marker" 2>/dev/null || true; }

marked_name() { cut -d' ' -f2 "$joined_marker" 2>/dev/null || true; }

is_id_of_cluster() { has_certificate "$cluster_ca" "$1"; }

# The steps of a removal get no CA.
is_of_other_cluster() { has_joined && [ -e "$cluster_ca" ] && ! is_id_of_cluster "$(marked_cluster)"; }

# Checks for traces of a cluster that kubeadm-ha did not create.
is_foreign() { ! has_marker && ! is_member_by_hand && [[ -e $kubelet_kubeconfig || -e $api_server_pod || -e $member_manifest ]]; }

# Checks for a node of the cluster that is adopted (adopt: true), as far as that is possible without the cluster's CA.
is_to_be_adopted() { [ "${ADOPTED:-no}" = yes ] && ! has_joined && [ -s "$kubelet_kubeconfig" ]; }

# Checks for a node of this cluster that kubeadm-ha did not join.
is_member_by_hand() { is_to_be_adopted && ! has_marker && [ "$(fingerprint "$cluster_ca")" = "$(fingerprint /etc/kubernetes/pki/ca.crt)" ]; }

# fingerprint FILE: prints the certificate's fingerprint, or, if the file is missing, a text that matches no other
# certificate.
fingerprint() { openssl x509 -in "$1" -noout -fingerprint -sha256 2>/dev/null || echo "no certificate: $1"; }
