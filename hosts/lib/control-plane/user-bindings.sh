# shellcheck shell=bash
# The role bindings of the setting `users` (components/hostFiles/userBindings.ts).

[[ -v lib_user_bindings ]] && return
readonly lib_user_bindings=1
. "$STEP_LIB/core/say.sh"

readonly login_label=kubeadm-ha/login binding_kinds=rolebindings,clusterrolebindings

# revoke_bindings KUBECTL [LABEL FILE]: deletes all, except for those whose label has one of the values in the file. That may be missing.
revoke_bindings() {
  local kept=''
  [ ! -s "${3:-}" ] || kept=",$2 notin ($(paste -sd , "$3"))"
  run "$1" --request-timeout=30s delete "$binding_kinds" --all-namespaces --selector "$login_label$kept"
}
