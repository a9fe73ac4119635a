# shellcheck shell=bash
# The role bindings of the setting `users` (components/hostFiles/userBindings.ts).

[[ -v lib_user_bindings ]] && return
readonly lib_user_bindings=1
. "$STEP_LIB/core/say.sh"

readonly login_label=kubeadm-ha/login binding_kinds=rolebindings,clusterrolebindings

# revoke_logins KUBECTL [KEPT]: deletes all bindings but those with these values of the label, which commas separate.
revoke_logins() { run "$1" --request-timeout=30s delete "$binding_kinds" --all-namespaces --selector "$login_label${2:+,$login_label notin ($2)}"; }
