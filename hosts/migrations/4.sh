# What hosts of 0.6.0 have, and no longer need.
set -euo pipefail
. "$STEP_LIB/core/edits.sh"

# It counted how often `drift: true` had asked to revert changes by hand.
rm -f /var/lib/kubeadm-ha/settings-reverts

# They have held stored deletes back. The former scripts still need them while a command only visits.
if [ "$STEP_INSTALLED" = "${STEP_LIB%/*}" ]; then rm -rf /var/lib/kubeadm-ha/holds; fi

# A new load balancer made no record in its first step, so its second step took the units for possible edits.
if [ -e "$accepted_edits" ] && ! compgen -G "${STEP_LOG%/*}/accept-changes.log*" >/dev/null; then
  sed -Ei '/\/kubeadm-ha-(load-balancer|health-check)\.service\t.*\tunknown$/d' "$accepted_edits"
fi

# With today's libraries, the former health check would reload nginx every second. The new one needs Perl, which the load balancer's
# first step installs. That step restarts it anyway, but a node on the same host may bring the scripts earlier.
if [[ -e /etc/kubeadm-ha/forward.conf && $STEP_INSTALLED == "${STEP_LIB%/*}" && $STEP_NAME == prepare ]] && command -v perl; then
  systemctl try-restart --no-block kubeadm-ha-health-check
fi
