# shellcheck shell=bash
# Changes the cluster's endpoint on a master and in the cluster. First, all masters get the new name into the certificates of
# their API servers (prepare). Then the cluster's ConfigMaps change (grant-access), and last each node (maintain). The previous
# endpoint continues to work while it leads to the masters, so the certificates keep its name.

[[ -v lib_control_plane_endpoint ]] && return
readonly lib_control_plane_endpoint=1
. "$STEP_LIB/certificates/external-ca.sh"
. "$STEP_LIB/certificates/renewal.sh"
. "$STEP_LIB/certificates/sans.sh"
. "$STEP_LIB/control-plane/present-configuration.sh"
. "$STEP_LIB/core/comparison.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/snapshots.sh"
. "$STEP_LIB/node/endpoint.sh"
. "$STEP_LIB/node/kubectl.sh"
. "$STEP_LIB/node/node.sh"

# host_of HOST:PORT
host_of() { sed -e 's/:[0-9]*$//' -e 's/^\[\(.*\)\]$/\1/' <<<"$1"; }

# Gives the API server a certificate that has the new endpoint's name, too. Needs no API server. The version is the installed
# one, because kubeadm refuses to work for a newer one.
answer_to_new_endpoint() {
  local configuration=/run/kubeadm-ha/new-endpoint.yaml certificate=$serving_pki/apiserver.crt
  is_joined && endpoint_changes || return 0
  if is_ca_external; then
    refuse_certificate_without "$(host_of "$(present_endpoint)")"
    follow_given_names
    return
  fi
  # shellcheck disable=SC2046 # one word for each
  with_present_address <"$kubeadm_configuration" | with_names $(names_of "$certificate") \
    | sed "s/^kubernetesVersion: .*/kubernetesVersion: v$(installed_version)/" >"$configuration"
  follow_names_in "$configuration" apiserver
}

# refuse_certificate_without NAME: clients that use the previous endpoint would no longer trust the API server.
refuse_certificate_without() {
  local certificate=$given$serving_pki/apiserver.crt
  openssl x509 -in "$certificate" -noout -checkhost "$1" 2>/dev/null | grep ' does match ' >/dev/null \
    || openssl x509 -in "$certificate" -noout -checkip "$1" 2>/dev/null | grep ' does match ' >/dev/null \
    || die "the endpoint changes to $ENDPOINT, and the new certificate of this API server lacks the name of the present one, $1" \
      "add $1 to kubeadm.clusterConfiguration.apiServer.certSANs for as long as clients use it"
}

# Changes the endpoint in what nodes and new clients read from the cluster. kubeadm-config is last, because it shows whether that is
# done.
change_endpoint_of_cluster() {
  local configuration present
  configuration=$(cluster_configuration) || die "the ConfigMap kubeadm-config cannot be read"
  present=$(sed -n 's/^controlPlaneEndpoint: *//p' <<<"$configuration" | tr -d "\"'")
  [ -n "$present" ] && [ "$present" != "$ENDPOINT" ] || return 0
  if [ "$ETCD" = stacked ]; then keep_snapshot before-endpoint-change; fi
  say "the cluster's endpoint changes from $present to $ENDPOINT"
  note_former_endpoint "$(host_of "$present")"
  lead_config_map kube-system kube-proxy
  restart_kube_proxy
  lead_config_map kube-public cluster-info
  store_configuration "$configuration"
  if [ "${ADOPTED:-no}" = yes ]; then say "workers that are not in the configuration still use $present. $(how_to_move_worker)"; fi
  wait_for_kube_proxy "$present"
}

# note_former_endpoint HOST: masters that join later need its name in their certificates, too.
note_former_endpoint() {
  local former
  former=$(former_endpoints) || exit 1
  [[ " $former " == *" $1 "* ]] \
    || run kube --request-timeout=30s annotate namespace kube-system --overwrite "kubeadm-ha/former-endpoints=${former:+$former }$1" \
    || die "the namespace kube-system cannot be annotated"
}

# store_configuration PRESENT: stores kubeadm's ClusterConfiguration with the new endpoint, and with the names of former ones for
# masters that join.
store_configuration() {
  local file=/run/kubeadm-ha/ClusterConfiguration names
  names=$(former_endpoints) || exit 1
  names=$({ field - '{range .apiServer.certSANs[*]}{@}{"\n"}{end}' <<<"$1" && tr ' ' '\n' <<<"$names"; } | sed -e '/^$/d' -e 's/.*/"&"/' | sort -u | paste -sd ,)
  kubectl patch --local --filename - --type merge --output yaml --patch "{\"controlPlaneEndpoint\":\"$ENDPOINT\",\"apiServer\":{\"certSANs\":[$names]}}" \
    <<<"$1" >"$file" 2>>"$STEP_LOG" || die "the cluster's new ClusterConfiguration could not be created"
  kube create configmap kubeadm-config --namespace kube-system --from-file="$file" --dry-run=client --output yaml | run kube replace --filename - \
    || die "the ConfigMap kubeadm-config could not be written"
}

how_to_move_worker() {
  cat <<WORDS
Run on each of them, as root:
  sed -i 's#^\( *server:\).*#\1 https://$ENDPOINT#' /etc/kubernetes/kubelet.conf
  systemctl restart kubelet
WORDS
}

# lead_config_map NAMESPACE NAME: points the kubeconfig in this ConfigMap to the endpoint.
lead_config_map() {
  local old new
  old=$(kube --request-timeout=30s --namespace "$1" get configmap "$2" --ignore-not-found --output yaml 2>>"$STEP_LOG") \
    || die "the ConfigMap $2 in $1 cannot be read"
  new=$(printf '%s\n' "$old" | sed "s#^\( *server:\).*#\1 https://$ENDPOINT#")
  [ "$new" = "$old" ] || run kube replace --filename - <<<"$new" || die "the endpoint could not be written to the ConfigMap $2 in $1"
}

# Pods of kube-proxy read their configuration only when they start. Until they are replaced, they use the previous endpoint.
restart_kube_proxy() {
  local present
  present=$(kube --request-timeout=30s --namespace kube-system get daemonset kube-proxy --ignore-not-found --output name 2>>"$STEP_LOG") \
    || die "the DaemonSet kube-proxy cannot be read"
  [ -n "$present" ] || return 0
  run kube --namespace kube-system patch daemonset kube-proxy --patch \
    "{\"spec\":{\"template\":{\"metadata\":{\"annotations\":{\"kubeadm-ha/endpoint\":\"$ENDPOINT\"}}}}}" || die "kube-proxy could not be restarted"
}

# wait_for_kube_proxy ENDPOINT: the previous load balancer may be removed in the same run. If it is dead, the kubelets of the workers
# cannot restart pods yet.
wait_for_kube_proxy() {
  answers "https://$1/readyz" || return 0
  note_activity "waits until kube-proxy has restarted on all nodes"
  run kube_within 600 --namespace kube-system rollout status daemonset/kube-proxy \
    || say "kube-proxy has not restarted on all nodes within 10 minutes; those still use $1 (kubectl --namespace kube-system get pods --output wide)"
}
