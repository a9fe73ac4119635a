# shellcheck shell=bash
# Openings in firewalld (firewall.sh). Each is a rich rule, and its priority tells its owner. Plain ports would not do:
# firewalld merges them with the user's. A positive priority comes after the zone's other rules, so the user's refusals hold.
# firewalld is never reloaded, which would drop the rules that others have added at run time.
# Source: firewalld.richlanguage(5), firewall-cmd(1)

[[ -v lib_firewalld ]] && return
readonly lib_firewalld=1
. "$STEP_LIB/core/say.sh"

firewalld_runs() { systemctl --quiet is-active firewalld 2>/dev/null; }

# set_firewalld_openings OWNER FORMER-PODS OPENING…
set_firewalld_openings() {
  local priority=32001 zones
  if [ "$1" = load-balancer ]; then priority=32002; fi
  if firewalld_runs; then
    zones=$(cluster_zones firewall-cmd) || die_of_firewalld
    set_rich_rules firewall-cmd "$priority" "$(wanted_rich_rules "$priority" "$zones" "${@:3}")" "$2"
    set_rich_rules 'firewall-cmd --permanent' "$priority" "$(wanted_rich_rules "$priority" "$zones" "${@:3}")" "$2"
  else
    # Only a running firewalld knows the zone that NetworkManager gives an interface.
    zones=$(opened_zones firewall-offline-cmd "$priority") || die_of_firewalld
    zones=$(cluster_zones firewall-offline-cmd "$zones") || die_of_firewalld
    set_rich_rules firewall-offline-cmd "$priority" "$(wanted_rich_rules "$priority" "$zones" "${@:3}")" "$2"
  fi
}

die_of_firewalld() { die "firewalld's rules cannot be read or changed" "'firewall-cmd --check-config' or $(see_journal firewalld)"; }

# zone_entries COMMAND: prints lines "ZONE interface NAME", "ZONE source SUBNET" and "ZONE rule …".
zone_entries() {
  $1 --list-all-zones 2>>"$STEP_LOG" | awk '
    /^[^ \t]/ { zone = $1 }
    $1 == "interfaces:" || $1 == "sources:" { for (i = 2; i <= NF; i++) print zone, substr($1, 1, length($1) - 2), $i }
    /^[ \t]+rule / { sub(/^[ \t]+/, ""); print zone, $0 }'
}

# opened_zones COMMAND PRIORITY: prints the zones that have our rules for ports, on one line.
opened_zones() {
  zone_entries "$1" | awk -v mark="priority=\"$2\"" '$3 == mark && !/ source address=/ { print $1 }' | sort -u | paste -sd ' '
}

# cluster_zones COMMAND [ZONES]: prints the zones in which packets of the other hosts arrive: those of the cluster's interfaces,
# and those that have this host's network as a source. An interface without a zone counts as in ZONES, or in the default one.
cluster_zones() {
  local entries default device zone kind subnet
  entries=$(zone_entries "$1") && default=$($1 --get-default-zone 2>>"$STEP_LOG") || return 1
  for device in $(cluster_interfaces); do
    awk -v device="$device" -v zone="${2:-$default}" '$2 == "interface" && $3 == device { zone = $1 } END { print zone }' <<<"$entries"
    while read -r zone kind subnet; do
      if [[ $kind == source && $subnet == */* && ! $zone =~ ^(block|drop)$ && -n $(ip -oneline address show dev "$device" to "$subnet" 2>/dev/null) ]]; then echo "$zone"; fi
    done <<<"$entries"
  done | tr ' ' '\n' | sort -u
}

# A host that is reached through NAT does not have its address: then the interface of its default route counts.
cluster_interfaces() {
  local place
  for place in ${FIREWALL_PLACES:-}; do
    if [ -e "/sys/class/net/$place" ]; then echo "$place"; else ip -oneline address show to "$place" 2>/dev/null | awk '{ print $2 }' || true; fi
  done | grep . || ip route show default | sed -n '1s/.* dev \([^ ]*\).*/\1/p' | grep . || echo none
}

# wanted_rich_rules PRIORITY ZONES OPENING…: prints lines "ZONE RULE", in the form in which firewalld lists rules.
# Only the target of a zone accepts forwarded packets, so pods become a source of the zone `trusted`. Their rule there
# says that the source is ours.
wanted_rich_rules() {
  local opening zone rule="rule priority=\"$1\""
  for opening in "${@:3}"; do
    case $opening in
      vrrp) for zone in $2; do echo "$zone $rule protocol value=\"112\" accept"; done ;;
      */tcp | */udp) for zone in $2; do echo "$zone $rule port port=\"${opening%/*}\" protocol=\"${opening#*/}\" accept"; done ;;
      *:*) echo "trusted $rule family=\"ipv6\" source address=\"$opening\" accept" ;;
      *) echo "trusted $rule family=\"ipv4\" source address=\"$opening\" accept" ;;
    esac
  done
}

# set_rich_rules COMMAND PRIORITY RULES FORMER-PODS: makes RULES the only ones of this priority. A source comes after its rule
# and goes before it, so that an interrupted run leaves none without an owner.
set_rich_rules() {
  local entries present line subnet added='' removed=''
  entries=$(zone_entries "$1") || die_of_firewalld
  present=$(grep -F " rule priority=\"$2\" " <<<"$entries" || true)
  while read -r line; do
    subnet=$(source_of_rule "$line")
    # The user has put the pods into a zone.
    if [ -n "$subnet" ] && grep -q " source $subnet$" <<<"$entries"; then continue; fi
    added+=$line$'\n'
  done < <(grep -vxF -e "$present" <<<"$3" | grep . || true)
  removed=$(grep -vxF -e "$3" <<<"$present" || true)
  if [ "$4" = keep ]; then removed=$(grep -vF ' source address=' <<<"$removed" || true); fi
  change_rich_rules "$1" add "$added"
  for subnet in $(source_of_rule "$added$present"); do
    if [[ $removed != *"\"$subnet\""* ]]; then
      grep -q " source $subnet$" <<<"$entries" || call_firewalld "$1" --zone=trusted "--add-source=$subnet"
    elif ! grep -qxF "trusted source $subnet" <<<"$entries"; then
      continue
    elif [ "$4" = remove ]; then
      call_firewalld "$1" --zone=trusted "--remove-source=$subnet"
    elif [ "$1" != firewall-cmd ]; then
      say "leaves $subnet as a source of firewalld's zone trusted, because pods need it. From now on, it is yours to remove"
    fi
  done
  change_rich_rules "$1" remove "$removed"
}

source_of_rule() { sed -n 's/.* source address="\([^"]*\)".*/\1/p' <<<"$1"; }

# change_rich_rules COMMAND add|remove RULES: with one call for each zone, because each takes half a second.
change_rich_rules() {
  local zones zone options
  zones=$(cut -d' ' -f1 <<<"$3" | sort -u)
  for zone in $zones; do
    mapfile -t options < <(sed -n "s/^$zone /--$2-rich-rule=/p" <<<"$3")
    if [ "$1" != firewall-cmd ]; then say "$([ "$2" = add ] && echo adds rules to || echo removes its rules from) firewalld's zone $zone"; fi
    call_firewalld "$1" "--zone=$zone" "${options[@]}"
  done
}

# shellcheck disable=SC2086  # the command may have an option
call_firewalld() { run $1 "${@:2}" || die_of_firewalld; }
