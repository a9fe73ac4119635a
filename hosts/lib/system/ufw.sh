# shellcheck shell=bash
# Openings in ufw (firewall.sh). The comment of a rule tells its owner. ufw applies a change at once, and keeps it.
# Source: ufw(8)

[[ -v lib_ufw ]] && return
readonly lib_ufw=1
. "$STEP_LIB/core/say.sh"

ufw_is_active() { command -v ufw >/dev/null && [[ $(ufw status 2>/dev/null) == 'Status: active'* ]]; }

# set_ufw_openings OWNER FORMER-PODS OPENING…
set_ufw_openings() {
  local comment="kubeadm-ha $1" rules wanted rule
  rules=$(ufw show added 2>>"$STEP_LOG" | sed -n 's/^ufw //p') || die_of_ufw
  wanted=$(wanted_ufw_rules "${@:3}")
  while read -r rule; do
    # ufw would replace a rule for the same packets, even one that denies them.
    if [ -n "$rule" ] && ! as_allowing <<<"$rules" | grep -xF "$rule" >/dev/null; then add_ufw_rule "$rule" "$comment"; fi
  done <<<"$wanted"
  while read -r rule; do
    if grep -qxF "$rule" <<<"$wanted" || [[ $2 == keep && $rule == *'allow from '* ]]; then continue; fi
    say "removes its rule '$rule' from ufw"
    # shellcheck disable=SC2086  # separate words
    run ufw ${rule/allow/delete allow} || die_of_ufw
  done < <(sed -n "s/ comment '$comment'$//p" <<<"$rules")
}

die_of_ufw() { die "ufw's rules cannot be read or changed" "fix the error that the lines above or 'ufw status verbose' on this host show, $then_repeat"; }

# wanted_ufw_rules OPENING…: prints them in the form in which ufw lists rules.
wanted_ufw_rules() {
  local opening
  for opening in "$@"; do
    case $opening in
      vrrp) echo 'allow to any proto vrrp' ;;
      */tcp | */udp) echo "allow ${opening/-/:}" ;;
      *) printf '%s\n' "allow from $opening" "route allow from $opening" ;;
    esac
  done
}

# Prints the rules on stdin as if they allowed their packets, without logging and comments.
as_allowing() { sed -E "s/ comment '.*//; s/^(route )?(deny|reject|limit) /\1allow /; s/ log(-all)? / /"; }

# add_ufw_rule RULE COMMENT: older versions of ufw have no name for VRRP.
add_ufw_rule() {
  say "adds the rule '$1' to ufw"
  # shellcheck disable=SC2086  # separate words
  run ufw $1 comment "$2" && return
  [[ $1 == *vrrp ]] || die_of_ufw
  say "its ufw does not know VRRP: if it is active, allow IP protocol 112 in /etc/ufw/before.rules"
}
