# release NAME STEP [ARGUMENT…]: allows this delete again. The NAME "-" stands for any name.
set -euo pipefail
. "$STEP_LIB/core/hold.sh"

read_hold "${@:2}"
# An older state may have this host under a name that it had earlier.
if [ "$1" = - ] || [ "${holder:-$1}" = "$1" ]; then
  rm -f "$(hold_file "${@:2}")"
  sync --file-system "$holds" 2>/dev/null || true
fi
