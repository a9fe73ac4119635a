# hold NAME STEP [ARGUMENT…]: keeps Pulumi from running this delete on the host, which the configuration calls NAME.
set -euo pipefail
. "$STEP_LIB/core/hold.sh"
. "$STEP_LIB/node/retained-data.sh"

write_hold held "$@"
[ "$2" != reset ] || rm -f "$nothing_to_retain" # of a reset that was interrupted and taken back
