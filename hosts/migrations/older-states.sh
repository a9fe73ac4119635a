# shellcheck shell=bash
# The deletes that states before format 2 have stored. They reach today's scripts if a host leaves before its steps are updated.

. "$STEP_LIB/core/cluster-id.sh"

# They have the stdin of their create, whose first line has the scripts.
skip_stored_scripts() { [[ -z $STEP_FIRST_LINE || $STEP_FIRST_LINE == '#'* ]] || read_first_line; }

# Those of 0.1.0 have no cluster id, but begin with the cluster's CA.
resets_other_cluster() {
  [[ $STEP_NAME == reset && $STEP_FIRST_LINE == '#file '* ]] || return 1
  (. "$STEP_LIB/core/receive.sh" && receive_file) || fail
  (. "$STEP_LIB/node/state.sh" && is_of_other_cluster)
}
