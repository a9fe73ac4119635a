# shellcheck shell=bash
# The one way in which steps replace the manifests of a running control plane or etcd member, and the files that these name.
# The caller puts all of them into $wanted_manifests, with those of /etc/kubernetes/files in its subfolder `files`.

[[ -v lib_replace ]] && return
readonly lib_replace=1
. "$STEP_LIB/control-plane/files.sh"
. "$STEP_LIB/control-plane/losses.sh"
. "$STEP_LIB/core/edits.sh"
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/core/rollback.sh"
. "$STEP_LIB/node/manifests.sh"
. "$STEP_LIB/node/static-pods.sh"

# replace_control_plane_files PART CHANGE ADVICE COMMAND…: refuses a harmful change, and rolls back one that does not work.
#   PART            has the backup and the health check (lib/core/rollback.sh)
#   CHANGE, ADVICE  are for the error after a rollback
#   COMMAND         calls put_wanted_files, and restarts what uses them
# The caller's variable "allowed_losses" says what the user has asked to give up (losses.sh).
replace_control_plane_files() {
  inspect_wanted_files
  begin_change "$1"
  "${@:4}"
  confirm_change "$1" "$2" "$3"
}

# Has all guards, and changes nothing. So a step can also call it earlier: before a drain, or before any master changes.
inspect_wanted_files() {
  local component file
  for component in $(changed_manifests "$manifests"); do refuse_second_manifests "$component"; done
  refuse_red "$(check_losses "$wanted_manifests" "${allowed_losses:-}")"
  while IFS= read -r file; do
    has_wanted_settings "$file" || announce_revert "$file"
  done < <(replaceable_files)
}

# Prints the paths of the present files and of the wanted ones.
replaceable_files() {
  {
    find "$wanted_manifests" -maxdepth 1 -name '*.yaml' -printf "$manifests/%P\n"
    find "$wanted_manifests/files" "$control_plane_files" -type f -printf "$control_plane_files/%P\n"
  } 2>/dev/null | sort --unique || true
}

# copy_in FOLDER FILE: prints the path that a manifest or a file of the control plane has in a folder like $wanted_manifests.
copy_in() { if [[ $2 == "$manifests"/* ]]; then echo "$1/${2##*/}"; else echo "$1/files/${2#"$control_plane_files"/}"; fi; }

has_wanted_settings() {
  local wanted
  wanted=$(copy_in "$wanted_manifests" "$1")
  cmp -s "$1" "$wanted" || [[ $1 == "$manifests/etcd.yaml" && -e $1 && $(settings_of "$1") == "$(settings_of "$wanted")" ]]
}

# copy_present_files FOLDER: for a change of only some of them. Other programs' static pods are left out.
copy_present_files() {
  local component
  rm -rf "$1"
  install -d -m 0700 "$1"
  for component in $kubeadm_pods; do
    if [ -e "$manifests/$component.yaml" ]; then cp "$manifests/$component.yaml" "$1"; fi
  done
  if [ -d "$control_plane_files" ]; then cp --recursive --preserve=mode "$control_plane_files" "$1/files"; fi
}

# amend_manifest COMPONENT COMMAND…: wants the present files, with this manifest filtered through COMMAND. Its edits by hand stay.
amend_manifest() {
  copy_present_files "$wanted_manifests"
  "${@:2}" <"$manifests/$1.yaml" >"$wanted_manifests/$1.yaml"
  carry_edit "$manifests/$1.yaml" "$wanted_manifests/$1.yaml"
}

put_wanted_files() { put_files_of "$wanted_manifests"; }

put_files_of() {
  local file
  if control_plane_files_differ "$1/files"; then place_control_plane_files "$1/files"; fi
  for file in "$1"/*.yaml; do
    if [ -e "$file" ] && ! cmp -s "$file" "$manifests/${file##*/}"; then put_manifest "$file"; fi
  done
  save_record
}
