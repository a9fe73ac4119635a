# What hosts before 0.6.0 lack.
set -euo pipefail
. "$STEP_LIB/core/edits.sh"

# accept-changes left only its log. So each file that is older may have been edited.
# The temporary file is left by an attempt that has failed. The step after it has created the list.
if [[ -s $recorded && (! -e $accepted_edits || -e $accepted_edits.guessed) ]]; then
  present_settings | unknown_edits | while IFS=$'\t' read -r file edit; do
    [ -z "$(find "${STEP_LOG%/*}" -name 'accept-changes.log*' -newer "$file")" ] || printf '%s\t%s\n' "$file" "$edit"
  done >"$accepted_edits.guessed"
  cat "$accepted_edits.guessed" >>"$accepted_edits"
  rm "$accepted_edits.guessed"
fi

# An unfinished restore did not save the former endpoints.
readonly kept_settings=/var/lib/kubeadm-ha/kept-settings
[ ! -d "$kept_settings" ] || touch "$kept_settings/former-endpoints"
