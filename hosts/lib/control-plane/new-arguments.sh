# shellcheck shell=bash
# Checks that a new Kubernetes version accepts the arguments and feature gates that this master's components have.
# kubeadm does not check this: a component would not start, and the upgrade would stop half-way.

[[ -v lib_new_arguments ]] && return
readonly lib_new_arguments=1
. "$STEP_LIB/core/comparison.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/version.sh"
. "$STEP_LIB/node/images.sh"
. "$STEP_LIB/node/manifests.sh"
. "$STEP_LIB/packages/node-upgrade.sh"

# Called after the new version is staged, and before any master is upgraded. On the way back from an upgrade that has stopped,
# kubeadm writes the previous arguments again.
refuse_unknown_arguments() {
  local component arguments gates
  is_to_be_upgraded && { is_rolled_back || ! is_way_back "$(installed_version)" "$KUBERNETES_VERSION"; } || return 0
  for component in kube-apiserver kube-controller-manager kube-scheduler etcd; do
    [ -e "$manifests/$component.yaml" ] || continue # etcd can be external
    mapfile -t arguments < <(field "$manifests/$component.yaml" '{range .spec.containers[0].command[*]}{@}{"\n"}{end}' | tail -n +2)
    refuse_arguments "$component" "${arguments[@]}"
  done
  gates=$(field /var/lib/kubelet/config.yaml '{.featureGates}' | sed 's/[{}"]//g; s/:/=/g')
  # kubelet checks its feature gates only when it starts. The API server knows the same ones.
  if [ -n "$gates" ]; then refuse_arguments kube-apiserver "--feature-gates=$gates"; fi
}

# refuse_arguments COMPONENT ARGUMENT…: the new version checks its arguments before it prints its version.
refuse_arguments() {
  local component=$1 image words
  image=$(kubeadm_images "$staged/bin/kubeadm" | grep "/$component:")
  ! words=$(ctr --namespace k8s.io run --rm "$image" "$component-$$-$RANDOM" "$component" "${@:2}" --version 2>&1) || return 0
  # Some components print all their arguments as well.
  words=$(grep -e '^Error: ' -e 'command failed' -e '^flag provided' -e '^invalid value' <<<"$words" | tail -n 1) || true
  if [ -z "$words" ]; then
    say "warning: the new $component could not be run, so it is not known whether it accepts the present arguments"
    return 0
  fi
  die "Kubernetes $KUBERNETES_VERSION does not accept the present settings of $component: $words" \
    "set kubernetesVersion to $(installed_version) again, remove the setting, and run 'pulumi up'; then change the version"
}
