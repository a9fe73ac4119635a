# shellcheck shell=bash
# The identity of this host: its node name and its cluster. Refuses changes of either.

[[ -v lib_identity ]] && return
readonly lib_identity=1
. "$STEP_LIB/core/cluster-id.sh"
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/ca-bundle.sh"

readonly kubelet_kubeconfig=/etc/kubernetes/kubelet.conf
# CA certificate of the step's cluster, always the first file on stdin. During a CA rotation the file has two
# certificates: first the CA that signs, then the other one. Either one identifies the cluster.
readonly cluster_ca=/run/kubeadm-ha/cluster-ca.crt
# Written after a verified initialization or join: "CLUSTER-ID NODE-NAME".
readonly joined_marker=/var/lib/kubeadm-ha/joined
# Written before `kubeadm init` or `kubeadm join` ("begun ID VERSION") and after it ("finished …"). If a step was
# interrupted in between, its files may be removed. If kubeadm has finished, only the rest of the step is missing.
readonly attempt_marker=/var/lib/kubeadm-ha/attempt
readonly wipe_advice="choose a different host, or, if nothing on this one is needed, set 'reset: true' on it: 'pulumi up' then wipes it, and it joins again"

# Manifest of the API server, and its place while this master leaves. The manifest is moved back if the master cannot
# leave.
readonly api_server_pod=/etc/kubernetes/manifests/kube-apiserver.yaml ended_api_server=/var/lib/kubeadm-ha/kube-apiserver.yaml

bring_back_api_server() { [ ! -e "$ended_api_server" ] || mv -f "$ended_api_server" "$api_server_pod"; }

cluster_id() { first_id "$cluster_ca"; }

is_id_of_cluster() { has_certificate "$cluster_ca" "$1"; }

has_joined() { [ -s "$joined_marker" ]; }

is_joined() { [ -s "$joined_marker" ] && [ -s "$kubelet_kubeconfig" ]; }

marked_cluster() { cut -d' ' -f1 "$joined_marker" 2>/dev/null || true; }

marked_name() { cut -d' ' -f2 "$joined_marker" 2>/dev/null || true; }

is_of_other_cluster() { [ -s "$joined_marker" ] && ! is_id_of_cluster "$(marked_cluster)"; }

# Checks for traces of a cluster that kubeadm-ha did not create.
is_foreign() {
  [ ! -e "$attempt_marker" ] && [ ! -e "$joined_marker" ] && ! is_member_by_hand || return 1
  [ -e "$kubelet_kubeconfig" ] || [ -e "$api_server_pod" ] || [ -e /etc/kubernetes/manifests/etcd.yaml ]
}

# Checks for a node of this cluster that kubeadm-ha did not join, and that is to be adopted (adopt: true).
is_member_by_hand() {
  [ "${ADOPTED:-no}" = yes ] && [ ! -e "$attempt_marker" ] && [ ! -e "$joined_marker" ] && [ -s "$kubelet_kubeconfig" ] \
    && [ "$(fingerprint "$cluster_ca")" = "$(fingerprint /etc/kubernetes/pki/ca.crt)" ]
}

# Checks for a node of the cluster that is adopted, on a host where no step has delivered the cluster's CA.
is_to_be_adopted() { [ "${ADOPTED:-no}" = yes ] && ! has_joined && [ -s "$kubelet_kubeconfig" ]; }

# fingerprint FILE: prints the certificate's fingerprint, or, if the file is missing, a text that matches no other
# certificate.
fingerprint() { openssl x509 -in "$1" -noout -fingerprint -sha256 2>/dev/null || echo "no certificate: $1"; }

# Prints the node name of this host's kubelet.
kubelet_name() {
  openssl x509 -in /var/lib/kubelet/pki/kubelet-client-current.pem -noout -subject -nameopt multiline 2>>"$STEP_LOG" \
    | sed -n 's/^ *commonName *= *system:node://p'
}

# Checks whether the cluster has removed this node (declared lost, or its Node deleted). The host still has all files of
# a node, so the endpoint is asked. The host's own API server stopped with its etcd member.
is_evicted() {
  local answer
  is_joined || return 1
  ! answer=$(kubectl --kubeconfig "$kubelet_kubeconfig" --server "https://$ENDPOINT" --request-timeout=10s get node "$(marked_name)" 2>&1) || return 1
  log_line "$answer"
  [[ $answer == *NotFound* ]]
}

refuse_other_cluster() {
  refuse_other_cluster_id
  ! is_of_other_cluster || die "this host is a node of a different cluster (the CAs do not match)" "$wipe_advice"
}

refuse_foreign() {
  ! is_foreign || die "this host belongs to a cluster that kubeadm-ha did not create (there is $kubelet_kubeconfig, or the static pod of an API server or of etcd)" "$wipe_advice"
}

# A host must leave the cluster before it gets a different role.
refuse_other_role() {
  local present=worker
  is_joined || return 0
  if [ -e /etc/kubernetes/controller-manager.conf ]; then present=master; fi
  [ "$present" = "$ROLE" ] || die "this host is a $present of the cluster, and the configuration makes it a $ROLE" \
    "remove it from the configuration and run 'pulumi up', so that it leaves; then add it as a $ROLE"
}

# Checks whether this host is a running node, or member of an external etcd, of another kubeadm-ha cluster. The Node may
# be not Ready: that cluster may be waiting for it.
lives_in_other_cluster() { { is_of_other_cluster || carries_other_cluster_id; } && has_joined && systemctl --quiet is-active kubelet; }

# Checks whether kubelet would create this worker's Node again. A master has lost more: its etcd member.
can_return() { [ "$ROLE" = worker ] && [ "$(marked_name)" = "$NODE_NAME" ] && [ ! -e /etc/kubernetes/controller-manager.conf ] && systemctl --quiet is-active kubelet; }

refuse_evicted() {
  ! is_evicted || die "this host was node $(marked_name) of the cluster, and the cluster has removed it" \
    "set 'reset: true' on it: 'pulumi up' then wipes it, and it joins again"
}

# Needs NODE_NAME from the present configuration.
refuse_other_name() {
  local name=$NODE_NAME
  if has_joined; then
    name=$(marked_name)
  elif is_member_by_hand; then
    name=$(kubelet_name)
  fi
  [ "$name" = "$NODE_NAME" ] || die "this host is node $name of the cluster, and the configuration calls it $NODE_NAME" \
    "check the host's address; to rename a node, remove $name from the configuration, run 'pulumi up', then add the host as $NODE_NAME"
}

# refuse_other_address HAS WANTS: an address is empty if it is not known. etcd members identify each other by their
# addresses, and the certificates of kubelets and API servers contain them.
refuse_other_address() {
  [ -z "$1" ] || [ -z "$2" ] || [ "$1" = "$2" ] \
    || die "the address of this host cannot be changed: the cluster has $1, and the configuration says $2; nodes and etcd members keep their addresses" \
      "set 'nodeIp: $1' on this host; to change its address, remove the host from the configuration, then add it under a new name"
}

# A worker has its address in an argument of kubelet.
refuse_other_worker_address() {
  has_joined && [ "${ADOPTED:-no}" != yes ] || return 0
  refuse_other_address "$(sed -n 's/.*--node-ip=\([^ "]*\).*/\1/p' /var/lib/kubelet/kubeadm-flags.env 2>/dev/null)" \
    "$(configured_argument /etc/kubeadm-ha/join.yaml node-ip)"
}

# configured_argument FILE NAME: prints the value of an extra argument in a configuration file of kubeadm.
configured_argument() { sed -n "/name: $2\$/{n;s/^ *value: *//p}" "$1"; }

# Without "adopt: true", the stack would use a different PKI.
refuse_forgotten_adoption() {
  ! has_joined || ! grep -qx "ADOPTED='yes'" /etc/kubeadm-ha/host.conf 2>/dev/null || [ "${ADOPTED:-no}" = yes ] \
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

# Also removes the markers of an interrupted upgrade, change of settings or CA rotation. Backups of etcd are removed
# too: they hold the Secrets of a cluster that this host no longer belongs to.
remove_markers() {
  local folder=/var/lib/kubeadm-ha
  rm -rf "$joined_marker" "$attempt_marker" "$folder"/{previous-server,upgrade,upgrade.first,last-upgrade,containerd-upgrade,containerd-config-found,before-change,rotation,expired,restoring,kept-settings,kept-settings.new,snapshots,etcd-peers,drained,cordoned-to-leave,coredns-patch.json} "$folder"/etcd-before-recovery-*
}

# All users may see that the marker exists: components/ssh/host.ts checks it without root.
mark_joined() {
  mkdir -p "$(dirname "$joined_marker")"
  chmod 0755 "$(dirname "$joined_marker")"
  echo "$(cluster_id) $NODE_NAME" >"$joined_marker.tmp"
  write_out
  put_marker "$joined_marker"
  rm -f "$attempt_marker"
}
