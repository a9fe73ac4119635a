# shellcheck shell=bash
# The identity of this host: its node name and its cluster. Refuses changes of either.

[[ -v lib_identity ]] && return
readonly lib_identity=1
. "$STEP_LIB/core/cluster-id.sh"
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/core/rollback.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/ca-bundle.sh"
. "$STEP_LIB/node/manifests.sh"
. "$STEP_LIB/node/state.sh"

readonly foreign_reason="this host belongs to a cluster that kubeadm-ha did not create (there is $kubelet_kubeconfig, or the static pod of an API server or of etcd)"
readonly wipe_advice="choose a different host, or, if nothing on this one is needed, set 'reset: true' on it: 'pulumi up' then wipes it, and it joins again"

# Place of the API server's manifest while this master leaves. The manifest is moved back if the master cannot leave.
readonly ended_api_server=/var/lib/kubeadm-ha/kube-apiserver.yaml

bring_back_api_server() { [ ! -e "$ended_api_server" ] || mv -f "$ended_api_server" "$api_server_pod"; }

cluster_id() { first_id "$cluster_ca"; }

# Prints the node name of this host's kubelet.
kubelet_name() {
  openssl x509 -in /var/lib/kubelet/pki/kubelet-client-current.pem -noout -subject -nameopt multiline 2>>"$STEP_LOG" \
    | sed -n 's/^ *commonName *= *system:node://p'
}

# decide [RESET]: ends the step if the host's state forbids it.
# Sets: action, what the step has to do (lib/node/state.sh).
decide() {
  local rejoin="set 'reset: true' on it: 'pulumi up' then wipes it, and it joins again"
  action=$(host_action "${1:-no}")
  case $action in
    refuse-other) refuse_other_cluster ;;
    refuse-foreign) die "$foreign_reason" "$wipe_advice" ;;
    refuse-living)
      die "this host is node $(marked_name) of another cluster of kubeadm-ha, and its kubelet runs" \
        "check the host's address; if it is right, remove the host from that cluster first, or, if that cluster no longer exists, run 'systemctl disable --now kubelet' on this host"
      ;;
    refuse-unregistered)
      die "the cluster has no Node $(marked_name) any more, but this host still serves its API, and its etcd member counts for the quorum" \
        "run $(repair_command "$(marked_name)"), which creates the Node again; then run 'pulumi up'"
      ;;
    refuse-removed) die "this host was node $(marked_name) of the cluster, and the cluster has removed it" "$rejoin" ;;
    refuse-half-removed) die "master $(marked_name) still has its Node, but no etcd member any more, and etcd never accepts the data of a removed member again" "$rejoin" ;;
    refuse-removed-member) die "etcd has removed the member of this host, which was lost, and never accepts its data again" "$rejoin" ;;
  esac
}

refuse_other_cluster() {
  refuse_other_cluster_id
  ! is_of_other_cluster || die "this host is a node of a different cluster (the CAs do not match)" "$wipe_advice"
}

# A host must leave the cluster before it gets a different role.
refuse_other_role() {
  local present=worker
  is_joined || return 0
  if [ -e /etc/kubernetes/controller-manager.conf ]; then present=master; fi
  [ "$present" = "$ROLE" ] || die "this host is a $present of the cluster, and the configuration makes it a $ROLE" \
    "remove it from the configuration and run 'pulumi up', so that it leaves; then add it as a $ROLE"
}

# Needs NODE_NAME from the present configuration.
check_node_name() {
  local name=$NODE_NAME
  if has_joined; then
    name=$(marked_name)
  elif is_to_be_adopted; then
    name=$(kubelet_name) || name="(kubelet's certificate cannot be read)"
  fi
  [ "$name" = "$NODE_NAME" ] || finding red "this host is node $name of the cluster, and the configuration calls it $NODE_NAME" \
    "check the host's address; to rename a node, remove $name from the configuration, run 'pulumi up', then add the host as $NODE_NAME"
}

# refuse_other_address HAS WANTS: an address is empty if it is not known. etcd members identify each other by their
# addresses, and the certificates of kubelets and API servers contain them.
refuse_other_address() {
  [ -n "$1" ] && [ -n "$2" ] && [ "$1" != "$2" ] || return 0
  refuse_red "$(check_moved_host "$@")"
  die "the address of this host cannot be changed: the cluster has $1, and the configuration says $2; nodes and etcd members keep their addresses" \
    "set 'nodeIp: $1' on this host; to change its address, remove the host from the configuration, then add it under a new name"
}

# check_moved_host HAS WANTS: prints a finding if this host has the configured address in place of that in the cluster. Then it
# cannot leave by itself.
check_moved_host() {
  local own
  own=" $(hostname -I 2>/dev/null) " || true
  [[ -n $1 && -n $2 && $own == *" ${2%%,*} "* && $own != *" ${1%%,*} "* ]] || return 0
  finding red "the address of this host cannot be changed: the cluster has $1, and the host has $2 now" \
    "give it $1 again. Or let it join anew, which wipes it: run 'systemctl disable --now kubelet' on it; set 'lost: true' on it, and run 'pulumi up'; then replace that with 'reset: true', and run 'pulumi up' again"
}

refuse_other_port() {
  [ -z "${API_SERVER_PORT:-}" ] || [ "$(api_server_port)" = "$API_SERVER_PORT" ] \
    || die "the API server of this host listens on port $(api_server_port), and the configuration says $API_SERVER_PORT" \
      "set kubeadm.bindPort to $(api_server_port); all masters must have the same port, and keep it"
}

# A worker has its address in an argument of kubelet.
refuse_other_worker_address() {
  has_joined && [ "${ADOPTED:-no}" != yes ] || return 0
  refuse_other_address "$(kubelet_node_ip)" "$(configured_argument /etc/kubeadm-ha/join.yaml node-ip | tr -d '"')"
}

kubelet_node_ip() { sed -n 's/.*--node-ip=\([^ "]*\).*/\1/p' /var/lib/kubelet/kubeadm-flags.env 2>/dev/null; }

# configured_argument FILE NAME: prints the value of an extra argument in a configuration file of kubeadm.
configured_argument() { sed -n "/name: $2\$/{n;s/^ *value: *//p}" "$1"; }

# Without "adopt: true" or "adoption: managed", the stack would use a different PKI.
refuse_forgotten_adoption() {
  ! has_joined || ! grep -qx "ADOPTED='yes'" /etc/kubeadm-ha/host.conf 2>/dev/null || [ -n "${ADOPTED:-}" ] \
    || die "this host is node $(marked_name) of an adopted cluster, and the configuration no longer says so" \
      "set 'adopt: true' on any of its masters, then run 'pulumi up' again"
}

mark_attempt() {
  mkdir -p "$(dirname "$attempt_marker")"
  echo "$1 $(cluster_id) $KUBERNETES_VERSION" >"$attempt_marker.tmp"
  if [ "$1" = finished ]; then write_out; fi
  put_marker "$attempt_marker"
}

# Ignores an attempt with a different Kubernetes version than the configured one: the node would never get the
# configured version.
attempt_finished() {
  local state id version
  read -r state id version 2>/dev/null <"$attempt_marker" && [ "$state" = finished ] && is_id_of_cluster "$id" && [ "$version" = "$KUBERNETES_VERSION" ]
}

attempt_cut_off() { [ -e "$attempt_marker" ] && ! attempt_finished; }

# All users may see that the marker exists: components/ssh/host.ts checks it without root.
mark_joined() {
  mkdir -p "$(dirname "$joined_marker")"
  chmod 0755 "$(dirname "$joined_marker")"
  rm -f "$removed_member_marker"
  echo "$(cluster_id) $NODE_NAME" >"$joined_marker.tmp"
  write_out
  put_marker "$joined_marker"
  rm -f "$attempt_marker"
}
