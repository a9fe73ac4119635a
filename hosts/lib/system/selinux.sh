# shellcheck shell=bash
# SELinux, as the setting `selinux` wants it. kubeadm's documentation asks for the mode permissive.
# Source: https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/install-kubeadm/

[[ -v lib_selinux ]] && return
readonly lib_selinux=1
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/core/say.sh"

readonly selinux_config=/etc/selinux/config

# Prints Enforcing, Permissive or Disabled.
selinux_mode() { if command -v getenforce >/dev/null; then getenforce; else echo Disabled; fi; }

has_selinux() { [ "$(selinux_mode)" != Disabled ]; }

enforces_after_boot() { has_selinux && grep -qsiE '^ *SELINUX="?enforcing' "$selinux_config"; }

# For a new host.
check_selinux() {
  local advice="set 'selinux: permissive', or 'selinux: keep' to leave it so; with both, the services of kubeadm-ha (nginx, keepalived, timers) run unconfined"
  if [ -n "${SELINUX_SETTING:-}" ]; then
    :
  elif [ "$(selinux_mode)" = Enforcing ]; then
    finding red "SELinux is enforcing, which kubeadm does not support without further policies" "$advice"
  elif enforces_after_boot; then
    finding red "$selinux_config makes SELinux enforcing at the next boot, which kubeadm does not support without further policies" "$advice"
  fi
}

follow_selinux() {
  if [ "${SELINUX_SETTING:-}" = keep ] && [ "$(selinux_mode)" = Enforcing ]; then
    say "keeps SELinux enforcing; the services of kubeadm-ha (nginx, keepalived, timers) run unconfined"
  fi
  [ "${SELINUX_SETTING:-}" = permissive ] || return 0
  if enforces_after_boot; then sed -i --follow-symlinks -E 's/^ *SELINUX="?enforcing.*/SELINUX=permissive/I' "$selinux_config"; fi
  [ "$(selinux_mode)" = Enforcing ] || return 0
  say "makes SELinux permissive"
  run setenforce 0 || die "SELinux cannot be made permissive now" "reboot this host, then run 'pulumi up' again"
}

# Copies a service of kubeadm-ha from stdin to stdout. In their own domains, nginx may neither bind nor connect to port
# 6443, and keepalived's script may not connect to it. Our scripts have the label of libraries, which starts no domain.
# systemd starts env in unconfined_service_t, and the programs stay there. So the host needs no boolean and no label of
# a port, which would also apply to its other web servers.
# Source: fedora-selinux/selinux-policy, policy/modules: contrib/apache.te, contrib/keepalived.te, system/unconfined.te
fit_unit_to_selinux() { if has_selinux; then sed -E 's#^(Exec[A-Za-z]+=)/#\1/usr/bin/env /#'; else cat; fi; }

# restore_labels FOLDER…: a file that was moved keeps the label of its former folder.
restore_labels() { if has_selinux; then run restorecon -R "$@"; fi; }
