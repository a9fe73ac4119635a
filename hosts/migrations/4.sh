# What hosts of 0.6.0 have, and no longer need.
set -euo pipefail
. "$STEP_LIB/core/edits.sh"

# It counted how often `drift: true` had asked to revert changes by hand.
rm -f /var/lib/kubeadm-ha/settings-reverts

# A new load balancer made no record in its first step, so its second step took the units for possible edits.
if [ -e "$accepted_edits" ] && ! compgen -G "${STEP_LOG%/*}/accept-changes.log*" >/dev/null; then
  sed -Ei '/\/kubeadm-ha-(load-balancer|health-check)\.service\t.*\tunknown$/d' "$accepted_edits"
fi
