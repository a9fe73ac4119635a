#!/usr/bin/env bash
# Tells `init` what a host is called, and where other hosts reach it. Runs without root, and changes nothing.
# Prints lines with fields separated by tabs:
#   name NAME
#   address ADDRESS   for each IPv4 address, the likeliest first: that of this login, then those of the default route
#   ipv6 ADDRESS      for each IPv6 address that lasts, those of the same interface first
#   sudo refuses      if it does so without a password
set -uo pipefail
export LC_ALL=C PATH=$PATH:/usr/sbin:/sbin

addresses() { ip -4 -oneline address show "$@" scope global | awk '{ sub("/.*", "", $4); print "address\t" $4 }'; }

ipv6_addresses() { ip -6 -oneline address show "$@" scope global -temporary -deprecated 2>/dev/null | awk '{ sub("/.*", "", $4); print "ipv6\t" $4 }'; }

printf 'name\t%s\n' "$(uname -n)"
read -r _ _ reached _ <<<"${SSH_CONNECTION:-}"
if [[ $reached =~ ^[0-9.]+$ && $reached != 127.* ]]; then printf 'address\t%s\n' "$reached"; fi
device=$(ip -4 route show default | sed -n '1s/.* dev \([^ ]*\).*/\1/p')
if [ -n "$device" ]; then addresses dev "$device"; fi
addresses
if [[ $reached =~ ^[0-9.]+$ && $reached != 127.* ]]; then device=$(ip -4 -oneline address show to "$reached" | awk 'NR == 1 { print $2 }'); fi
if [ -n "$device" ]; then ipv6_addresses dev "$device"; fi
ipv6_addresses
[ "$(id -u)" = 0 ] || sudo -n true 2>/dev/null || printf 'sudo\trefuses\n'
