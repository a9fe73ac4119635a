# shellcheck shell=bash
# Whether the stack has other settings for this master than those that it has applied. Steps also run for other reasons, such as
# an update of kubeadm-ha or a worker that is paused. Such a run leaves edits by hand as they are.

[[ -v lib_applied_settings ]] && return
readonly lib_applied_settings=1
. "$STEP_LIB/core/disk.sh"

readonly applied_settings=/var/lib/kubeadm-ha/settings-applied

stack_settings_digest() {
  {
    grep -E '^(ADOPTED|KUBERNETES_VERSION|PROXY_HTTPS?|NO_PROXY|REGISTRY_CAS)=' /etc/kubeadm-ha/host.conf
    find /etc/kubeadm-ha/{kubeadm.yaml,containerd.toml,files,patches} -type f -exec sha256sum {} + || true
  } 2>/dev/null | sort | sha256sum
}

has_new_settings() { [ -e "$applied_settings" ] && [ "$(<"$applied_settings")" != "$(stack_settings_digest)" ]; }

note_applied_settings() {
  stack_settings_digest >"$applied_settings.tmp"
  put_marker "$applied_settings"
}

# Any settings count as new from now on, also the former ones, until a step has applied them.
require_new_settings() {
  echo due >"$applied_settings.tmp"
  put_marker "$applied_settings"
}

# A master that has not been changed since it joined has the settings of its last `prepare`.
note_first_settings() { [ -e "$applied_settings" ] || note_applied_settings; }
