# shellcheck shell=bash
# Opens firewalld and ufw for the cluster, if the configuration has `firewall: open`. Settings:
#   FIREWALL_OPENINGS  words: "6443/tcp", "30000-32767/udp", "vrrp", or a subnet of pods
#   FIREWALL_PLACES    addresses and interfaces of this host at which the others reach it
# A host can be a node and a load balancer, so each rule has an OWNER: "node" or "load-balancer". The owner is written
# into the rule itself. So a rule of the user is never taken for ours, even if it is added later.

[[ -v lib_firewall ]] && return
readonly lib_firewall=1
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/system/firewalld.sh"
. "$STEP_LIB/system/ufw.sh"

# Followed by the owner. Exists while it may have rules: without it and without the setting, no firewall is asked.
readonly firewall_marker=/var/lib/kubeadm-ha/firewall-of

has_opened_firewall() { [ -e "$firewall_marker-$1" ]; }

active_firewalls() {
  if ufw_is_active; then echo ufw; fi
  if firewalld_runs; then echo firewalld; fi
}

# For a new host.
check_firewall() {
  local active
  active=$(active_firewalls | paste -sd ' ')
  [ -n "${FIREWALL:-}" ] || [ -z "$active" ] || finding yellow "$active is active, and nothing will be opened in it" \
    "set 'firewall: open'; or open what docs/firewall.md lists, and set 'firewall: keep'"
}

opens_firewall_later() {
  [ "${FIREWALL:-}" = open ] && [ -n "$(active_firewalls)" ] \
    && ! has_opened_firewall "$([ "$ROLE" = load-balancer ] && echo load-balancer || echo node)"
}

# follow_firewall OWNER
follow_firewall() {
  local openings
  if [ "${FIREWALL:-}" != open ]; then
    close_firewall "$1"
    return
  fi
  read -ra openings <<<"$FIREWALL_OPENINGS"
  # keepalived stops at the end of the run that removes virtualIp. Until then, it would take the address without VRRP.
  if [ "$1" = load-balancer ] && [ -e /etc/kubeadm-ha/keepalived.conf ] && [[ $FIREWALL_OPENINGS != *vrrp* ]]; then openings+=(vrrp); fi
  mkdir -p "$(dirname "$firewall_marker")"
  touch "$firewall_marker-$1" && sync --data "$firewall_marker-$1"
  set_openings "$1" "${openings[@]}"
}

# close_firewall OWNER
close_firewall() {
  has_opened_firewall "$1" || return 0
  set_openings "$1"
  rm -f "$firewall_marker-$1"
}

# set_openings OWNER OPENING…: also in a firewall that is off, because the user may switch it on.
set_openings() {
  if command -v firewall-cmd >/dev/null; then set_firewalld_openings "$@"; fi
  if command -v ufw >/dev/null; then set_ufw_openings "$@"; fi
}
