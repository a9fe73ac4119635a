# shellcheck shell=bash
# The version of containerd on a host.

[[ -v lib_containerd_version ]] && return
readonly lib_containerd_version=1
. "$STEP_LIB/core/finding.sh"

containerd_version() { containerd --version | sed 's/^[^ ]* [^ ]* v\?\([0-9.]*\).*/\1/'; }

containerd_is_old() {
  local version
  command -v containerd >/dev/null && version=$(containerd_version) && [ "${version%%.*}" -lt 2 ]
}

# A host that has a suitable containerd from elsewhere need not reach that repository. Needs a library of repositories.
needs_containerd_repository() {
  ! command -v containerd >/dev/null || containerd_is_old || [ -e /var/lib/kubeadm-ha/bundle-installed ] \
    || [ -n "$CONTAINERD_VERSION$(installed_version_of "$CONTAINERD_PACKAGE")" ]
}

# kubeadm-ha writes settings of configuration version 3. containerd 1.x refuses or ignores them.
# Source: containerd, docs/cri/config.md and RELEASES.md
check_containerd_version() {
  ! containerd_is_old || finding red "containerd $(containerd_version) is too old: this program needs containerd 2.0 or newer" \
    "set 'containerd: { upgrade: true }', and 'pulumi up' upgrades it, one node after another; or upgrade it yourself (the package containerd.io from Docker's repository, after 'kubectl drain' if this is a node)"
}

refuse_old_containerd() { refuse_red "$(check_containerd_version)"; }
