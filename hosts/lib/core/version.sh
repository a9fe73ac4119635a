# shellcheck shell=bash
# Compares versions such as "1.36.3" and "1.38.0-rc.0".

[[ -v lib_version ]] && return
readonly lib_version=1

minor_of() { cut -d. -f2 <<<"$1"; }

# Prints the newest of the versions on stdin. A candidate comes before its release, and sort knows that only of a tilde.
newest_version() { sed 's/-rc/~rc/' | sort --version-sort | tail -n 1 | sed 's/~rc/-rc/'; }

# is_at_least VERSION OLDEST
is_at_least() { [ "$(printf '%s\n' "$1" "$2" | newest_version)" = "$1" ]; }

# is_way_back FROM TO
is_way_back() { ! is_at_least "$2" "$1"; }

# steps_over_minor FROM TO
steps_over_minor() { [ $(($(minor_of "$2") - $(minor_of "$1"))) -gt 1 ]; }
