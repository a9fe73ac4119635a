# shellcheck shell=bash
# The cluster's access rules let nodes delete Nodes. The admission plugin NodeRestriction limits each node to its own. The
# program adds it to the user's arguments, so only a patch or an adopted cluster can lack it.

[[ -v lib_node_restriction ]] && return
readonly lib_node_restriction=1
. "$STEP_LIB/core/say.sh"

# restricts_nodes FOLDER-OF-MANIFESTS: the lists of a repeated argument add up.
restricts_nodes() {
  local plugins
  plugins=$(sed -n 's/^ *- --enable-admission-plugins=//p' "$1/kube-apiserver.yaml" 2>/dev/null | paste -sd ,) || true
  [[ -z $plugins || ,$plugins, == *,NodeRestriction,* ]]
}

# refuse_without_node_restriction FOLDER-OF-MANIFESTS
refuse_without_node_restriction() {
  local place='your patch for kube-apiserver'
  if [ "${ADOPTED:-no}" = yes ]; then place="$1/kube-apiserver.yaml and the ConfigMap kubeadm-config"; fi
  restricts_nodes "$1" || die "the API server would run without the admission plugin NodeRestriction, so each node could delete any Node" \
    "add it to enable-admission-plugins in $place; then run 'pulumi up' again"
}
