# found [GENERATION]: runs `kubeadm init`, once in the cluster's life.
# Source: https://kubernetes.io/docs/reference/setup-tools/kubeadm/kubeadm-init/
set -euo pipefail
. "$STEP_LIB/certificates/serving-certificate.sh"
. "$STEP_LIB/control-plane/files.sh"
. "$STEP_LIB/control-plane/registration.sh"
. "$STEP_LIB/control-plane/retired-keys.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/first-data.sh"
. "$STEP_LIB/node/existing-cluster.sh"
. "$STEP_LIB/node/foreign-files.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/node.sh"
. /etc/kubeadm-ha/host.conf
. "$STEP_LIB/maintenance/markers.sh"

readonly admin=/etc/kubernetes/admin.conf

# Usually, nodes join with a bootstrap token. Here every host has its own identity, so no token is needed.
delete_bootstrap_tokens() {
  run kubectl --kubeconfig "$admin" --namespace kube-system delete secret --field-selector type=bootstrap.kubernetes.io/token
}

# An external etcd has the Nodes of former masters if all of them were lost (cli/recover/allLost.ts).
remove_former_masters() {
  local former
  former=$(kubectl --kubeconfig "$admin" get nodes --selector node-role.kubernetes.io/control-plane --output name) || die "the Nodes of masters cannot be listed"
  former=$(grep -vx "node/$NODE_NAME" <<<"$former") || return 0
  say "removes the Nodes of lost masters: ${former//$'\n'/ }"
  # shellcheck disable=SC2086  # one word for each Node
  run kubectl --kubeconfig "$admin" delete --ignore-not-found $former || die "the Nodes of lost masters could not be deleted"
}

# Runs the pods of CoreDNS on different nodes, unless the user has no CoreDNS.
spread_dns() {
  local present patch=/var/lib/kubeadm-ha/coredns-patch.json dns=(kubectl --kubeconfig "$admin" --namespace kube-system)
  [ -e "$patch" ] || return 0
  present=$("${dns[@]}" get deployment coredns --ignore-not-found --output name 2>>"$STEP_LOG") || die "the Deployment of CoreDNS cannot be read"
  if [ -n "$present" ]; then
    run "${dns[@]}" patch deployment coredns --patch-file "$patch" || die "CoreDNS could not be patched"
  fi
  rm -f "$patch"
}

initialize() {
  register_promptly run kubeadm init --config /run/kubeadm-ha/init.yaml --skip-token-print --ignore-preflight-errors "$etcd_folder_check" \
    || die "kubeadm init ended with status $?"
}

etcd_is_usable() { [ -e "$manifests/kube-apiserver.yaml" ] && { [ "$ETCD" != stacked ] || etcd_runs; } && ask_etcd endpoint health; }

# Restored data may need keys that the API server does not get. kubeadm may wait for that data, so both run at once.
initialize_with_restored_data() {
  local initialization
  initialize &
  initialization=$!
  # A wait outside a subshell would take what kubeadm writes meanwhile for edits by hand (lib/core/edits.sh).
  (
    within 1200 has_ended_or "$initialization" etcd_is_usable || true
    if run etcd_is_usable; then leave_retired_keys; fi
  )
  wait "$initialization"
  note_present_keys
  forget_uploaded_keys
}

endpoint_ready() { run kubectl --kubeconfig "$admin" --request-timeout=5s get --raw /readyz; }

receive_file
decide
if [ "$action" = keep ]; then
  say "is a master of the cluster already"
  exit 0
fi
receive_init_settings
refuse_other_init_host
if ! attempt_finished; then
  receive_file # the hosts to ask whether the cluster exists
  refuse_existing_cluster master
  if attempt_cut_off; then
    say "cleans up after an interrupted initialization"
    clear_node
  else
    note_foreign_files
  fi
  if [ "$ETCD" = stacked ]; then claim_etcd_data; fi
  refuse_existing_cluster endpoint # not earlier: it may forward to what this host's own attempt left
  mark_attempt begun
  receive_files
  place_serving_certificate
  place_control_plane_files "$wanted_control_plane_files"
  # kubeadm init only warns about unknown fields.
  run kubeadm config validate --config /run/kubeadm-ha/init.yaml \
    || die "kubeadm does not accept the settings under 'kubeadm' in the configuration" "correct the field that the lines above name, then run 'pulumi up' again"
  place_first_data /run/kubeadm-ha/init.yaml
  say "initializes the cluster (kubeadm init)"
  if [ -e "$uploaded_keys" ]; then initialize_with_restored_data; else initialize; fi
  # Older versions of kubeadm init have stored this host's resolvConf for all nodes. The phase alone does not.
  # Source: https://github.com/kubernetes/kubeadm/issues/3327
  run kubeadm init phase upload-config kubelet --config /run/kubeadm-ha/init.yaml \
    || die "kubeadm could not store kubelet's settings in the cluster" "run 'pulumi up' again"
  mark_attempt finished
fi
wait_until 120 "the API server of this host answers /readyz" api_server_ready
wait_until 120 "the endpoint $ENDPOINT answers /readyz" endpoint_ready
# Nothing needs this file any more, and it gives all rights, whatever the cluster's RBAC rules are.
if [ "${EXTERNAL_CA:-no}" != no ]; then rm -f /etc/kubernetes/super-admin.conf; fi
if [ "$ETCD" = external ]; then remove_former_masters; fi
spread_dns
delete_bootstrap_tokens || die "the bootstrap token that kubeadm init creates could not be deleted"
restrict_files
skip_round "$@"
mark_joined
say "the cluster is initialized"
