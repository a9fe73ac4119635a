# grant-users: runs on a master after the add-ons. Applies the role bindings of the setting `users` from stdin, and then deletes
# the former ones. So a user whose entry has changed keeps the former rights if the run fails.
set -euo pipefail
. "$STEP_LIB/control-plane/user-bindings.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/kubectl.sh"
. /etc/kubeadm-ha/host.conf

# missing KIND FILE: prints those of the names in the file that the cluster lacks.
missing() {
  local present
  present=$(kube --request-timeout=30s get "$1" --output name 2>>"$STEP_LOG") || die "the cluster's $1 cannot be listed"
  grep -vxFf <(cut -d/ -f2 <<<"$present") "$2" | paste -sd ' ' || true
}

trap remove_identity EXIT
receive_files
wait_for_api_server "$(step_kubeconfig)"
# Kubernetes accepts a binding to a role that does not exist.
roles=$(missing clusterroles /run/kubeadm-ha/roles)
[ -z "$roles" ] || die "the cluster has no ClusterRole $roles, which cluster.users names, so all listed users keep their former rights" \
  "correct the role ('kubectl get clusterroles' lists all), or create it with an add-on; then run 'pulumi up' again"
namespaces=$(missing namespaces /run/kubeadm-ha/namespaces)
for namespace in $namespaces; do
  say "creates the namespace $namespace"
  run kube --request-timeout=30s create namespace "$namespace" || die "the namespace $namespace could not be created"
done
run kube --request-timeout=30s apply --validate=false --filename /run/kubeadm-ha/users.json || die "the role bindings of cluster.users could not be written"
revoke_bindings kube kubeadm-ha/binding /run/kubeadm-ha/kept-bindings || die "the former role bindings of cluster.users could not be deleted"
say "the users have their rights"
