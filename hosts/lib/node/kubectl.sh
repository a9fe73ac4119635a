# shellcheck shell=bash
# kubectl with the identity of the step: an administrator on a master, the node itself on a worker
# (components/pki/stepIdentities.ts). The kubeconfig is only in this host's memory, and only while the step runs.

[[ -v lib_kubectl ]] && return
readonly lib_kubectl=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/endpoint.sh"

readonly admin_kubeconfig=/run/kubeadm-ha/admin.conf node_kubeconfig=/run/kubeadm-ha/node.conf

# A caller that has no identity of the step may name a kubeconfig of the master in `kubeconfig_override`.
step_kubeconfig() { if [ "${ROLE:-master}" = worker ]; then echo "$node_kubeconfig"; else echo "${kubeconfig_override:-$admin_kubeconfig}"; fi; }

# Uses the host's own kubeconfig if the one of the step has expired or is missing. A leaving node gets none.
replace_old_identity() {
  local own=admin
  if [ "$ROLE" = worker ]; then own=kubelet; fi
  mkdir -p "$(dirname "$(step_kubeconfig)")"
  identity_in "$(step_kubeconfig)" certificate 2>/dev/null | openssl x509 -noout -checkend 0 >/dev/null 2>&1 \
    || ln -sfn "/etc/kubernetes/$own.conf" "$(step_kubeconfig)"
}

kube() { kubectl --kubeconfig "$(step_kubeconfig)" "$@"; }

in_system() { kube --request-timeout=30s --namespace kube-system "$@"; }

# kube_within SECONDS ARGUMENT…: runs kubectl commands that have no timeout option.
kube_within() { timeout "$1" kubectl --kubeconfig "$(step_kubeconfig)" "${@:2}"; }

# identity_in KUBECONFIG certificate|key: prints the certificate or key of its only user, as PEM.
identity_in() { kubectl --kubeconfig "$1" config view --raw --output "jsonpath={.users[0].user.client-$2-data}" | base64 --decode; }

remove_identity() { rm -f "$admin_kubeconfig" "$node_kubeconfig"; }

# wait_for_api_server KUBECONFIG: waits, because etcd needs some time to regain its quorum after masters are switched
# on.
wait_for_api_server() {
  local limit=120
  if [ -n "$(present_endpoint)" ] && endpoint_changes; then limit=30; fi # the masters run
  waiting_until "the API server at $ENDPOINT is ready" within_or_log "$limit" kubectl --kubeconfig "$1" --request-timeout=5s get --raw /readyz && return
  [ "$limit" = 120 ] || die "the new endpoint $ENDPOINT does not lead to a ready API server of this cluster" \
    "make it forward to the masters, then run 'pulumi up' again; or set cluster.endpoint back to $(present_endpoint), which this host still uses"
  die "the API server at $ENDPOINT has not been ready for 2 minutes" "if etcd has lost its quorum, start the masters that are down; if they will not come back, see docs/emergencies.md#a-lost-quorum; else follow the advice of 'npx kubeadm-ha status'; $then_repeat"
}
