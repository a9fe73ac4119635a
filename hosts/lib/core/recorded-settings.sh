# shellcheck shell=bash
# Undoes changes by hand: gives settings the values that the steps have recorded (record.sh).

[[ -v lib_recorded_settings ]] && return
readonly lib_recorded_settings=1
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/edits.sh"
. "$STEP_LIB/core/record.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/endpoint.sh"

# Has the changed files that repairs have replaced, below their whole paths.
readonly before_repair=/var/lib/kubeadm-ha/before-repair

recorded_value() { awk -F '\t' -v setting="$1" '$1 == setting { print $2 }' "$recorded"; }

# can_restore SETTING: there is no copy of a program or a kubeconfig, nor of a file that was changed before steps kept copies.
can_restore() {
  local value
  value=$(recorded_value "$1")
  case $1 in
    /proc/sys/*) [ -n "$value" ] ;;
    *) if [[ $value == *://* ]]; then [ -s "$1" ]; else [ "$(file_digest "$recorded_files$1")" = "$value" ]; fi ;;
  esac
}

# chosen_settings PATTERN: prints those of SETTINGS that match.
chosen_settings() { tr ' ' '\n' <<<"$SETTINGS" | grep -E "$1" || true; }

require_record() { can_restore "$1" || die "this host has no record of $1 any more" "run the same command again"; }

# restore_settings SETTINGS
restore_settings() {
  local setting value
  for setting in $1; do
    require_record "$setting"
    value=$(recorded_value "$setting")
    say "restores $setting"
    case $setting:$value in
      /proc/sys/*) echo "$value" >"$setting" ;;
      *://*) set_server "$setting" "$value" ;;
      *) restore_file "$setting" ;;
    esac
  done
}

# kubelet would read a new file next to a manifest as a second manifest, unless its name begins with a dot.
restore_file() {
  local new="${1%/*}/.${1##*/}.new"
  keep_changed_file "$1"
  mkdir -p "${1%/*}"
  cp --preserve=mode "$recorded_files$1" "$new"
  sync --data "$new"
  mv -f "$new" "$1"
}

keep_changed_file() {
  [ -e "$1" ] || return 0
  install -d -m 0700 "$before_repair"
  spare_copy "$before_repair$1" "$1"
  keep_copy "$1" "$before_repair$1"
  note_announced "$1"
}
