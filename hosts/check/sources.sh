# shellcheck shell=bash
# Checks that this host reaches the sources of its downloads, each as the step does: repositories with the package manager, and a
# bundle with curl. If the stack has the agent for NetworkPolicies, POLICY_IMAGE is its image, and POLICY_ARCHIVE its file in a bundle.
# Needs lib/core/finding.sh, lib/core/proxy.sh, lib/node/identity.sh, lib/packages/manager.sh and registries.sh.
. "$STEP_LIB/packages/bundle-index.sh"

check_sources() {
  local registry needed='' wanted=''
  if [ "$PACKAGES" = bundle ]; then
    check_bundle
  else
    . "$STEP_LIB/packages/kubernetes-repositories.sh"
    if [[ $(missing_system_packages) == *ca-certificates* ]]; then
      finding yellow "ca-certificates is not installed yet, so the sources of downloads were not checked"
      return
    fi
    check_repositories
    if [ "$ROLE" != etcd ]; then needed=${IMAGE_REPOSITORY:-registry.k8s.io}; fi
    needed=${needed%%/*}
    if [ "$ROLE" != etcd ]; then wanted=${POLICY_IMAGE:-}; fi
  fi
  if ! command -v curl >/dev/null; then
    finding yellow "curl is not installed, so the registries of images were not checked"
    return
  fi
  if [ -n "$needed" ]; then check_registry "$(has_images && echo yellow || echo red)" "$needed"; fi
  while read -r registry; do
    [ "$registry" = "$needed" ] || check_registry yellow "$registry"
  done < <({
    registries_with_ca
    echo "${wanted%%/*}"
  } | awk 'NF && !seen[$0]++')
}

# A missing curl has its own finding (lib/node/preflight.sh).
check_bundle() {
  local said status=0 url=$BUNDLE_URL/SHA256SUMS
  command -v curl >/dev/null || return 0
  said=$(with_proxy curl --fail --silent --show-error --max-time 15 --output /dev/null "$url" 2>&1) || status=$?
  if is_certificate_error "$status"; then
    refused_certificate red "$url" "$said" "if a private CA has issued it, add that CA to this host's CAs"
  elif [ "$status" != 0 ]; then
    finding red "$url cannot be read: $(curl_error "$said")" "check packages.url, and this host's name resolution, firewall and proxy (the setting 'proxy')"
  elif [[ -n ${POLICY_ARCHIVE:-} && $ROLE != etcd ]] && bundle_lacks "$POLICY_ARCHIVE"; then
    finding yellow "the bundle lacks the image $POLICY_IMAGE, without which NetworkPolicies are not enforced" \
      "make a bundle with 'npx kubeadm-ha bundle $KUBERNETES_VERSION --output NEW-FOLDER', or set 'network.policies: false'"
  fi
}

# bundle_lacks FILE: fails, too, if that is not known.
bundle_lacks() {
  local sums
  sums=$(with_proxy curl --fail --silent --max-time 15 "$BUNDLE_URL/SHA256SUMS") || return
  if [ -n "$(index_in "$sums")" ]; then
    sums=$(with_proxy curl --fail --silent --max-time 15 "$BUNDLE_URL/$(host_architecture)/SHA256SUMS") || return
  fi
  [[ $sums != *"$1"* ]]
}

# A host that has its packages needs no repository until its next upgrade.
check_repositories() {
  local url reason color=red
  if has_packages 2>/dev/null && has_crictl; then color=yellow; fi
  while read -r url reason; do
    finding "$color" "$package_tool cannot read $url: $reason" \
      "check that URL under 'packages', and this host's name resolution, firewall, CAs and proxy (the setting 'proxy', or that of $package_tool)"
  done < <(unreadable_repositories "${STEP_LOG%/*}/repositories" </dev/null)
}

# Images that are there are not pulled.
has_images() {
  local images
  has_packages 2>/dev/null || return 1
  ! has_joined || return 0
  images=$(kubeadm_images | needed_images) && xargs crictl inspecti <<<"$images" >/dev/null 2>&1
}
