# delete-retained [--expired]: deletes the data that resets have kept on this host: all of it, or what has expired.
set -euo pipefail
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/retained-data.sh"

[ $# = 0 ] || [ "$*" = --expired ] || die "delete-retained does not know '$*'" "give --expired, or nothing to delete all"
shopt -s nullglob
due=()
for folder in "$retained"/*; do
  if [ $# = 0 ] || [[ $folder == *.tmp ]] || [ "$(cat "$folder/expires")" -le "$(date +%s)" ]; then due+=("$folder"); fi
done
delete_retained "${due[@]}"
say "has deleted ${due[*]:-nothing}"
