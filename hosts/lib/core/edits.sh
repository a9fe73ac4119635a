# shellcheck shell=bash
# Files that somebody has edited by hand, whether the edit was accepted or not. Each step begins by copying them, so no step
# loses an edit, and says which of them it replaces.

[[ -v lib_edits ]] && return
readonly lib_edits=1
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/record.sh"
. "$STEP_LIB/core/say.sh"

# Both have lines "FILE<tab>EDITED<tab>ORIGINAL", with digests. "none" is that of a missing file, and ORIGINAL may be "unknown".
# The second one lists all edits while a step runs.
readonly accepted_edits=/var/lib/kubeadm-ha/settings-accepted edits=/run/kubeadm-ha/edits
# Has each edited version of a file, below its whole path.
readonly edited_files=/var/lib/kubeadm-ha/settings-edited
readonly announced_edits=/run/kubeadm-ha/announced-edits listed_settings=/run/kubeadm-ha/present-settings

# Runs before begin_record.
begin_edits() {
  [ -d "${recorded%/*}" ] || return 0
  present_settings >"$listed_settings"
  { [ -s "$recorded" ] || unknown_edits <"$listed_settings"; } >>"$accepted_edits" # without a record, any file may have been edited
  if is_record_open; then end_open_record || true; fi
  note_edits "$listed_settings"
}

# note_edits SETTINGS: on a full disk, a copy may be missing. announce_revert then refuses.
note_edits() {
  local file
  list_edits "$1" >"$edits"
  while IFS=$'\t' read -r file _; do keep_edit "$file" || true; done <"$edits"
}

# What has changed since a step was killed may be its work, or that of a person. A step that has found the disk full has left its result.
end_open_record() {
  [ -s "$unsaved_after" ] || grep -vxFf "$recorded_before" "$listed_settings" | sed 's/$/\tunknown/' >>"$accepted_edits"
  end_record
}

# outside_record COMMAND…: runs a command that writes no setting, so what changes meanwhile is an edit. A subshell may run beside
# a command that does write.
outside_record() {
  local left_settings exit_trap status_outside=0
  if [ "$BASHPID" != $$ ] || ! is_record_open; then
    "$@"
    return
  fi
  left_settings=$(present_settings)
  if [ "$left_settings" = "$(<"$recorded_before")" ]; then
    rm -f "$recorded_before"
  else
    end_edits
    end_record || true
  fi
  # If the step ends meanwhile, its trap may put files back.
  exit_trap=$(trap -p EXIT)
  eval "${exit_trap/#"trap -- '"/"trap -- 'begin_record; "}"
  "$@" || status_outside=$?
  eval "$exit_trap"
  begin_record
  [ "$left_settings" = "$(<"$unsaved_before")" ] || note_edits "$unsaved_before" 2>>"$STEP_LOG" || true
  return "$status_outside"
}

# Prints each file among the settings on stdin as an edit of an unknown original.
unknown_edits() { awk -F '\t' 'length($2) == 64 { print $0 "\tunknown" }'; }

list_edits() {
  awk -F '\t' -v OFS='\t' '
    FILENAME == ARGV[1] { original[$1, $2] = $3; files[$1]; next }
    length($2) != 64 { next }
    FILENAME == ARGV[2] { now[$1] = $2; files[$1]; next }
    { recorded[$1] = $2; files[$1]; hasRecord = 1 }
    END {
      for (file in files) {
        present = file in now ? now[file] : "none"
        former = file in recorded ? recorded[file] : "none"
        if ((file, present) in original) print file, present, original[file, present]
        else if (hasRecord && present != former) print file, present, (file, former) in original ? original[file, former] : former
      }
    }' "$accepted_edits" "$1" <(cat "$recorded" 2>/dev/null)
}

# edit_of FILE: prints "EDITED<tab>ORIGINAL", or nothing.
edit_of() { [ ! -e "$edits" ] || awk -F '\t' -v file="$1" '$1 == file { print $2 "\t" $3 }' "$edits"; }

# is_edited FILE: it was edited before this step, and no step has replaced it since.
is_edited() {
  local edit
  edit=$(edit_of "$1")
  [[ -n $edit && $edit == "$(file_digest "$1")"$'\t'* ]]
}

copy_of_edit() { echo "$edited_files$1.$(edit_of "$1" | cut -c 1-8)"; }

keep_edit() {
  [[ -e $1 && ! -e $(copy_of_edit "$1") ]] && is_edited "$1" || return 0
  install -d -m 0700 "$edited_files" && keep_copy "$1" "$(copy_of_edit "$1")"
}

# announce_revert FILE: is called before a file is replaced, and does nothing unless it is edited.
announce_revert() {
  is_edited "$1" && ! grep -qsxF "$1" "$announced_edits" || return 0
  keep_edit "$1" || die "$1 was edited by hand, and no copy can be saved in $edited_files" "free some space there, $then_repeat"
  say "warning: this run reverts $(edit_in_words "$1")"
  note_announced "$1"
}

edit_in_words() {
  if [[ $(edit_of "$1") == *unknown ]]; then printf any; else printf the; fi
  printf ' edit by hand of %s' "$1"
  if [ -e "$(copy_of_edit "$1")" ]; then printf '; a copy is in %s' "$(copy_of_edit "$1")"; fi
}

# spare_edit FILE: FILE.new is about to replace it. If that would only revert an edit, FILE.new gets the edit, too.
spare_edit() {
  if [ -e "$1" ] && is_edited "$1" && [[ $(edit_of "$1") == *$'\t'$(file_digest "$1.new") ]]; then
    cat "$1" >"$1.new"
  fi
}

# write_unless_edited FILE: does the same with the content on stdin, and replaces the file.
write_unless_edited() {
  cat >"$1.new"
  spare_edit "$1"
  mv -f "$1.new" "$1"
}

note_announced() { echo "$1" >>"$announced_edits"; }

# Names the edited files that the step has changed without an announcement.
end_edits() {
  local file
  [ -s "$edits" ] && is_record_open || return 0
  while IFS=$'\t' read -r file _; do
    if [[ -e $file && -e $(copy_of_edit "$file") ]] && ! is_edited "$file" && ! grep -qsxF "$file" "$announced_edits"; then
      say "warning: has reverted $(edit_in_words "$file")"
      note_announced "$file"
    fi
  done <"$edits"
}

# forget_edit FILE: the stack has the same content now, so the step records the file as one that it has written.
forget_edit() {
  local list
  rm -f "$(copy_of_edit "$1")"
  for list in "$accepted_edits" "$edits" "$recorded_before"; do
    awk -F '\t' -v file="$1" '$1 != file' "$list" >"$list.tmp" && mv -f "$list.tmp" "$list"
  done
}

# carry_edit FILE NEW: NEW is going to replace the file, and has its edits, too. They count as accepted from then on.
carry_edit() {
  is_edited "$1" || return 0
  printf '%s\t%s\t%s\n' "$1" "$(file_digest "$2")" "$(edit_of "$1" | cut -f2)" >>"$accepted_edits"
  note_announced "$1"
}

accept_edits() {
  [ -e "$edits" ] || return 0
  cp "$edits" "$accepted_edits.tmp"
  put_marker "$accepted_edits"
}
