# shellcheck shell=bash
# Opens firewalld and ufw for the cluster, if the configuration has `firewall: open`. Settings:
#   FIREWALL_OPENINGS  words: "6443/tcp", "30000-32767/udp", "vrrp", or a subnet of pods
#   FIREWALL_PLACES    addresses and interfaces of this host at which the others reach it
# A host can be a node and a load balancer, so each rule has an OWNER: "node" or "load-balancer". The owner is written
# into the rule itself. So a rule of the user is not taken for ours. A source of a zone of firewalld cannot have an
# owner: adding it once more changes nothing, so the user may count on one that we have added.

[[ -v lib_firewall ]] && return
readonly lib_firewall=1
. "$STEP_LIB/core/finding.sh"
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
    "set 'firewall: open'; or open what docs/hosts.md#firewalls lists, and set 'firewall: keep'"
}

opens_firewall_later() {
  [ "${FIREWALL:-}" = open ] && [ -n "$(active_firewalls)" ] \
    && ! has_opened_firewall "$([ "$ROLE" = load-balancer ] && echo load-balancer || echo node)"
}

# follow_firewall OWNER [FORMER-PODS]
follow_firewall() {
  local openings served
  if [ "${FIREWALL:-}" != open ]; then
    close_firewall "$1" hand-over
    return
  fi
  read -ra openings <<<"$FIREWALL_OPENINGS"
  # keepalived stops at the end of the run that removes virtualIp. Until then, it would take the address without VRRP.
  if [ "$1" = load-balancer ] && [ -e /etc/kubeadm-ha/keepalived.conf ] && [[ $FIREWALL_OPENINGS != *vrrp* ]]; then openings+=(vrrp); fi
  # nginx gets a new port late in the run, or never if a step refuses the change.
  if [ "$1" = load-balancer ] && [ -e /etc/kubeadm-ha/nginx.conf ]; then
    served=$(sed -n 's/^ *listen \([0-9]*\) .*/\1/p' /etc/kubeadm-ha/nginx.conf)
    if [[ -n $served && " $FIREWALL_OPENINGS " != *" $served/tcp "* ]]; then openings+=("$served/tcp"); fi
  fi
  mkdir -p "$(dirname "$firewall_marker")"
  touch "$firewall_marker-$1" && sync --data "$firewall_marker-$1"
  set_openings "$1" "${2:-remove}" "${openings[@]}"
}

# Closes what was open only for the former configuration of nginx or keepalived.
follow_load_balancer_firewall() {
  if has_opened_firewall load-balancer; then (. /etc/kubeadm-ha/load-balancer.conf && follow_firewall load-balancer); fi
}

# close_firewall OWNER [FORMER-PODS]
close_firewall() {
  has_opened_firewall "$1" || return 0
  set_openings "$1" "${2:-remove}"
  rm -f "$firewall_marker-$1"
}

# set_openings OWNER FORMER-PODS OPENING…: also in a firewall that is off, because the user may switch it on.
# FORMER-PODS is for opened subnets that are not among the openings: "remove", "keep", or "hand-over", which removes their
# rules and leaves firewalld's source to the user.
set_openings() {
  if command -v firewall-cmd >/dev/null; then set_firewalld_openings "$@"; fi
  if command -v ufw >/dev/null; then set_ufw_openings "$@"; fi
}
