# shellcheck shell=bash
# Brings a host's files to today's format before a step reads them. N.sh adds what the formats before N lack. It must change nothing on a
# host that has that already, because it also runs on new hosts, and again until a stack of this release has claimed the host.

. "$STEP_LIB/core/cluster-id.sh"
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"

# The number is that of components/migrations/format.ts.
readonly host_format=4 format_marker=/var/lib/kubeadm-ha/format migrations=${STEP_LIB%/*}/migrations
. "$migrations/older-releases.sh"
. "$migrations/older-states.sh"

is_migrated=no

format_of_host() { cat "$format_marker" 2>/dev/null || echo 1; }

# A step goes on after a failure, because it may be the one that frees a full disk. The next one tries again.
migrate_host() {
  local format
  for ((format = $(format_of_host) + 1; format <= host_format; format++)); do
    [ ! -e "$migrations/$format.sh" ] || bash "$migrations/$format.sh" </dev/null >>"$STEP_LOG" 2>&1 || return 0
  done
  is_migrated=yes
}

# Keeps older releases away for as long as the host is in a cluster. A command does not, as the stack may still be theirs.
claim_host() {
  if ! compgen -G "$cluster_id_folder/*" >/dev/null; then
    unprotect_scripts "$STEP_INSTALLED"
    rm -f "$format_marker"
  elif carries_other_cluster_id && [ ! -e "$format_marker" ]; then
    return 0 # its own stack may need to install its older scripts again
  elif [[ $STEP_INSTALLED == "${STEP_LIB%/*}" || $STEP_NAME == take-over ]]; then
    protect_scripts "$STEP_INSTALLED"
    [[ $is_migrated == no || $(format_of_host) == "$host_format" ]] || { echo "$host_format" >"$format_marker.tmp" && put_marker "$format_marker"; } || true
  fi
}
