# shellcheck shell=bash
# The deletes that states before format 4 have stored. They reach today's scripts from a former stack, or from a backup of a state.

. "$STEP_LIB/core/cluster-id.sh"

# Before format 2, they have the stdin of their create, whose first line has the scripts.
skip_stored_scripts() { [[ -z $STEP_FIRST_LINE || $STEP_FIRST_LINE == '#'* ]] || read_first_line; }

# These have kept a replacement from running a delete. A delete now lacks consent anyway (lib/core/consent.sh).
is_former_step() { [[ $STEP_NAME == @(hold|release) ]]; }
