# end-restore: forgets a restore after Pulumi's state shows its result. A later one then begins anew.
set -euo pipefail
. "$STEP_LIB/control-plane/kept-settings.sh"
. "$STEP_LIB/control-plane/retired-keys.sh"
. "$STEP_LIB/etcd/restore.sh"

rm -rf "$restoring" "$kept_settings"
forget_uploaded_keys
