# grant-access [groups]: runs on a master before any node changes. Applies the cluster's RBAC rules (components/hostFiles/accessRules.ts)
# from stdin, revokes former `users`, and changes the cluster's endpoint if the configuration has another one. Prints "withheld=TIME" if groups of
# `oidc[].adminGroups` lack their rights. They get those with "groups", after all masters have their settings.
set -euo pipefail
. "$STEP_LIB/control-plane/admin-groups.sh"
. "$STEP_LIB/control-plane/endpoint.sh"
. "$STEP_LIB/control-plane/node-restriction.sh"
. "$STEP_LIB/control-plane/settings.sh"
. "$STEP_LIB/control-plane/user-bindings.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/kubectl.sh"
. /etc/kubeadm-ha/host.conf

readonly rules=/run/kubeadm-ha/access.json client_pem=/run/kubeadm-ha/admin.pem

# Judges the wanted settings: `maintain` applies them only after this step.
require_node_restriction() {
  ! restricts_nodes "$manifests" || return 0
  if [ "${ADOPTED:-no}" = yes ]; then refuse_without_node_restriction "$manifests"; fi
  if is_ca_external; then stand_in_for_super_admin; fi
  complete_configuration
  render_manifests
  refuse_without_node_restriction "$wanted_manifests"
  if [ -z "$administrators" ]; then correct_new_cluster; fi
}

# No `maintain` follows the first success of this step. Masters that join read the settings from the cluster.
correct_new_cluster() (
  trap start_stopped_kubelet EXIT
  refuse_hidden_changes
  inspect_wanted_files
  tell_cluster
  change_control_plane "$(changed_manifests "$manifests")" no
  wait_for_api_server "$(step_kubeconfig)"
)

# A kubeconfig with a lower number was revoked, and would get its rights back.
refuse_former_administrator() {
  local present=$administrators wanted
  wanted=$(grep -o 'kubeadm-ha:administrators-[0-9]*' "$rules" | sed -n 1p)
  [ "${wanted##*-}" -ge "${present##*-}" ] 2>/dev/null || [ -z "$present" ] \
    || die "pki.administrator is ${wanted##*-}, but was ${present##*-}: a revoked kubeconfig would be valid again" "set it to ${present##*-} or more"
}

# Pulumi's Kubernetes plugin asks for the API's schema next, and gives up after 32 s. The API server builds each format at
# the first request for it, and `kubectl get --raw` cannot ask for the plugin's.
request_schema() {
  (umask 077 && { identity_in "$admin_kubeconfig" certificate && identity_in "$admin_kubeconfig" key; } >"$client_pem")
  run curl --silent --show-error --fail --max-time 60 --retry 2 --output /dev/null --cacert /etc/kubernetes/pki/ca.crt --cert "$client_pem" \
    --header 'Accept: application/com.github.proto-openapi.spec.v2@v1.0+protobuf' "https://$ENDPOINT/openapi/v2"
}

# apply_rules GROUPS
apply_rules() {
  add_groups "$rules" "$1"
  # To validate a List, kubectl fetches the schema of the whole API, which a slow API server does not build in time.
  run kube --request-timeout=30s apply --validate=false --filename "$rules" || die "the cluster's access rules could not be written"
}

trap 'rm -f "$rules" "$client_pem" && remove_stand_in && remove_identity' EXIT
receive_files
wait_for_api_server "$(step_kubeconfig)"
administrators=$(kube --request-timeout=30s get clusterrolebinding kubeadm-ha:administrators --ignore-not-found --output 'jsonpath={.subjects[0].name}') \
  || die "the current administrators cannot be read"
refuse_former_administrator
if [ "${1:-}" = groups ]; then
  apply_rules "$(<"$admin_groups")"
  say "the groups of adminGroups have their rights"
  exit 0
fi
revoke_bindings kube "$login_label" /run/kubeadm-ha/kept-logins || die "the rights of former users could not be removed"
require_node_restriction
groups=$(granted_groups)
apply_rules "$groups"
if [ -e "$admin_groups" ] && [ "$groups" != "$(<"$admin_groups")" ]; then echo "withheld=$(date +%s)"; fi
request_schema || true
change_endpoint_of_cluster
say "the rules for administrators and nodes are in place"
