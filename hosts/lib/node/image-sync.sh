# shellcheck shell=bash
# Makes containerd write an image to the disk before it counts as pulled. Otherwise a power loss can leave it with empty files. Only
# containerd's local pull can do that, and it falls back to that by itself. The transfer service ignores the diff service's `sync_fs`.
# The host adds this setting, because new settings from the stack would revert a master's edits by hand.
# Source: https://github.com/containerd/containerd/issues/5854; containerd 2.0.0 to 2.3.4, internal/cri/config/config.go
# (CheckLocalImagePullConfigs), internal/cri/server/images/image_pull.go, plugins/transfer/plugin.go

[[ -v lib_image_sync ]] && return
readonly lib_image_sync=1
. "$STEP_LIB/node/registry-folders.sh"

# with_image_sync TOML: prints these settings with that one, unless they have decided.
with_image_sync() {
  awk -v table='[plugins."io.containerd.cri.v1.images"]' -v setting='image_pull_with_sync_fs = true' '
    NR == FNR { if ($1 == "image_pull_with_sync_fs") has = 1; next }
    { print }
    $0 == table && !has { print setting; has = 1 }
    END { if (!has) print table "\n" setting }' <(echo "$1") <(echo "$1")
}

# syncs_images DUMP
syncs_images() { image_settings "$1" | grep -x 'image_pull_with_sync_fs = true' >/dev/null; }

# verifies_images DUMP: only the transfer service runs the programs that verify images, so it must stay.
verifies_images() {
  local folder
  folder=$(sed -n "/io\.containerd\.image-verifier\.v1\.bindir/,/bin_dir/s/^ *bin_dir = ['\"]\(.*\)['\"]$/\1/p" "$1")
  [ -n "$folder" ] && [ -n "$(ls -A "$folder" 2>/dev/null)" ] && uses_transfer_service "$1"
}
