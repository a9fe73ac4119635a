# shellcheck shell=bash
# Findings of checks on hosts. Each is a line on stdout with three fields, separated by tabs: "red" or "yellow", the
# message, and what to do. Red findings would make the installation fail: a step refuses them, and `npm run check` reports
# all.

[[ -v lib_finding ]] && return
readonly lib_finding=1
. "$STEP_LIB/core/say.sh"

finding() { printf '%s\t%s\t%s\n' "$1" "$2" "${3:-}"; }

# fact KEY VALUE: what the program judges, because it knows the configuration.
fact() { printf 'fact\t%s\t%s\n' "$1" "$2"; }

# refuse_red FINDINGS: ends the step if one of them is red.
refuse_red() {
  local red
  red=$(grep '^red' <<<"$1" || true)
  [ -z "$red" ] || die "$(cut -f2 <<<"$red" | in_one_line)" "$(cut -f3 <<<"$red" | in_one_line)"
}

say_findings() {
  local color message advice
  while IFS=$'\t' read -r color message advice; do
    [[ $color != red && $color != yellow ]] || say "warning: $message; $advice"
  done <<<"$1"
}

in_one_line() { awk 'NF { printf "%s%s", between, $0; between = "; " }'; }
