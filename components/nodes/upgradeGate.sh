# Runs GATE, a command of the user's, on this machine if UPGRADE ("FROM TO") differs from that of the last run, which is
# in PULUMI_COMMAND_STDOUT. An empty UPGRADE means that no node was upgraded. NODE is the upgraded node, or empty before
# the first one. stdin: a kubeconfig for the command.
# In a round of maintenance, FROM and TO are the same, and GATE runs if MAINTENANCE_GENERATION differs.
set -eu
occasion=${UPGRADE:+${MAINTENANCE_GENERATION:-$UPGRADE}}
if [ -n "$occasion" ] && [ "$occasion" != "${PULUMI_COMMAND_STDOUT:-}" ]; then
  umask 077
  KUBECONFIG=$(mktemp)
  trap 'rm -f "$KUBECONFIG"' EXIT
  cat >"$KUBECONFIG"
  export KUBECONFIG FROM="${UPGRADE% *}" TO="${UPGRADE#* }"
  sh -c "$GATE" >&2 || {
    status=$?
    if [ -n "$NODE" ]; then words="upgrade.after failed for $NODE"; else words="upgrade.before failed"; fi
    if [ -n "${MAINTENANCE_GENERATION:-}" ]; then
      echo "$words (status $status), so no other host is patched. Repair the cause and run 'pulumi up' again" >&2
    else
      echo "$words (status $status), so no other node is upgraded. Repair the cause and run 'pulumi up' again; to go back, see docs/upgrades.md, If an upgrade stops" >&2
    fi
    exit 1
  }
fi
printf %s "$occasion"
