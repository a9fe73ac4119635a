# What hosts before 0.6.0 lack.
set -euo pipefail
. "$STEP_LIB/core/edits.sh"

# accept-changes left only its log. So each file that is older may have been edited.
if [[ -s $recorded && ! -e $accepted_edits ]]; then
  present_settings | unknown_edits | while IFS=$'\t' read -r file edit; do
    [ -z "$(find "${STEP_LOG%/*}" -name 'accept-changes.log*' -newer "$file")" ] || printf '%s\t%s\n' "$file" "$edit"
  done >"$accepted_edits.tmp"
  put_marker "$accepted_edits"
fi

# An unfinished restore did not save the former endpoints.
readonly kept_settings=/var/lib/kubeadm-ha/kept-settings
[ ! -d "$kept_settings" ] || touch "$kept_settings/former-endpoints"
