# shellcheck shell=bash
# The groups of `oidc[].adminGroups`. They share the binding of the stack's kubeconfig, so applying it also removes former ones, and a
# restore of etcd does not bring them back. GROUPS has a JSON string in each line.

[[ -v lib_admin_groups ]] && return
readonly lib_admin_groups=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/kubectl.sh"

# Exists only if there are any.
readonly admin_groups=/run/kubeadm-ha/admin-groups

# Prints those that have their rights already.
granted_groups() {
  local present
  [ -e "$admin_groups" ] || return 0
  present=$(kube --request-timeout=30s get clusterrolebinding kubeadm-ha:administrators --ignore-not-found \
    --output 'go-template={{range .subjects}}{{if eq .kind "Group"}}{{printf "%q\n" .name}}{{end}}{{end}}' 2>>"$STEP_LOG") || die "the current administrators cannot be read"
  grep -xFf <(echo "$present") "$admin_groups" || true
}

# add_groups RULES GROUPS: adds them to that file, whose binding ends with the name of its only subject.
add_groups() {
  [ -n "$2" ] || return 0
  # shellcheck disable=SC2001  # for each line
  sed 's|^|}, { "apiGroup": "rbac.authorization.k8s.io", "kind": "Group", "name": |' <<<"$2" \
    | sed -i '/"name": "kubeadm-ha:administrators-[0-9]*"$/r /dev/stdin' "$1"
}
