# shellcheck shell=bash
# The manifests and files that the control plane gets in a repair.

[[ -v lib_recorded_files ]] && return
readonly lib_recorded_files=1
. "$STEP_LIB/control-plane/replace.sh"
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/recorded-settings.sh"

# Other programs' static pods are not among them.
is_replaceable() { [[ $1 == "$manifests"/@(${kubeadm_pods// /|}).yaml || $1 == "$control_plane_files"/* ]]; }

# copy_repaired_files FOLDER SETTING…: fills it like $wanted_manifests, with the recorded content for these settings.
copy_repaired_files() {
  local setting
  copy_present_files "$1"
  for setting in "${@:2}"; do
    require_record "$setting"
    if is_replaceable "$setting"; then copy_with_folders 0600 "$recorded_files$setting" "$(copy_in "$1" "$setting")"; fi
  done
}
