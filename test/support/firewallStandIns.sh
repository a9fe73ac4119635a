# shellcheck shell=bash
# Stand-ins for firewalld and ufw, with their state in the current folder. What they print is as from firewalld 1.3.3 and
# ufw 0.36.2, without the fields that no script reads. test/cluster/rhel.test.ts has the real ones.

# The files `runtime` and `permanent` have lines "ZONE interface NAME", "ZONE source SUBNET" and "ZONE rule …".
firewall-cmd() { if [ "$1" = --permanent ]; then firewalld_with permanent "${@:2}"; else firewalld_with runtime "$@"; fi; }

firewall-offline-cmd() { firewalld_with permanent "$@"; }

firewalld_with() {
  local state=$1 option zone entry
  for option in "${@:2}"; do
    case $option in
      --get-default-zone) echo public ;;
      --list-all-zones) list_zones "$state" ;;
      --zone=*) zone=${option#*=} ;;
      --add-* | --remove-*)
        entry="$zone $([[ $option != *-source=* ]] || echo 'source ')${option#*=}"
        count_change
        if [[ $option == --add-* ]]; then echo "$entry" >>"$state"; else remove_line "$state" "$entry"; fi
        ;;
      *) exit 90 ;;
    esac
  done
}

list_zones() {
  local zone
  for zone in drop internal public trusted; do
    printf '%s (active)\n  target: default\n' "$zone"
    echo "  interfaces: $(sed -n "s/^$zone interface //p" "$1" | paste -sd ' ')"
    echo "  sources: $(sed -n "s/^$zone source //p" "$1" | paste -sd ' ')"
    echo '  rich rules: '
    sed -n "s/^$zone rule /\trule /p" "$1"
    echo
  done
}

# The file `ufw` has a line for each rule.
ufw() {
  local words="$*"
  case $words in
    status) echo 'Status: active' ;;
    'show added') echo "Added user rules (see 'ufw status' for running firewall):" && sed 's/^/ufw /' ufw ;;
    *delete*) count_change && remove_line ufw "$(grep "^${words/delete /} comment" ufw)" ;;
    *) count_change && echo "${*:1:$#-1} '${*: -1}'" >>ufw ;;
  esac
}

remove_line() {
  grep -qxF "$2" "$1" || exit 91
  { grep -vxF "$2" "$1" || true; } >"$1.new"
  mv "$1.new" "$1"
}

# Ends the step instead of making the change with the number CUT_OFF_AT.
count_change() {
  echo >>changes
  [ "$(wc -l <changes)" != "${CUT_OFF_AT:-0}" ] || exit 92
}
