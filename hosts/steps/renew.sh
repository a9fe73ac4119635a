# renew: renews this master's certificates if they are due, without Pulumi (kubeadm-ha-renewal.timer). etcd reads its files for each
# new connection, so it keeps running, and the quorum is never at risk.
# Source: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-certs/#manual-certificate-renewal
set -euo pipefail
. /etc/kubeadm-ha/host.conf
. "$STEP_LIB/certificates/renewal.sh"
. "$STEP_LIB/control-plane/restart.sh"
. "$STEP_LIB/control-plane/traffic.sh"
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/backup-files.sh"
. "$STEP_LIB/node/containerd.sh"
. "$STEP_LIB/node/kubectl.sh"

kubeconfig_override=/etc/kubernetes/admin.conf
has_failed=yes

finish() {
  end_guard
  if [ "$has_failed" = yes ]; then report_failure; else rm -f "$renewal_failure"; fi
}

# For `status`, and for whoever watches the cluster's Events.
report_failure() {
  local reason message now
  reason=$(sed -n 1p "$STEP_REASON" 2>/dev/null) || reason="the step has failed or was stopped"
  echo "$reason" >"$renewal_failure" || true
  message="The certificates could not be renewed: ${reason//[\"\\]/}" now=$(date --utc +%FT%TZ)
  run kube --request-timeout=10s create --validate=false --filename - <<EVENT || true
{ "apiVersion": "v1", "kind": "Event", "metadata": { "generateName": "$NODE_NAME.", "namespace": "default" },
  "involvedObject": { "kind": "Node", "name": "$NODE_NAME", "uid": "$NODE_NAME" }, "source": { "component": "kubeadm-ha", "host": "$NODE_NAME" },
  "type": "Warning", "reason": "CertificateRenewalFailed", "message": "$message", "count": 1, "firstTimestamp": "$now", "lastTimestamp": "$now" }
EVENT
}

# Without a key, kubeadm skips those certificates and succeeds. The control plane would restart in vain, again and again.
require_keys() {
  local key
  for key in /etc/kubernetes/pki/{ca,front-proxy-ca}.key $([ "$ETCD" != stacked ] || echo /etc/kubernetes/pki/etcd/ca.key); do
    [ -s "$key" ] || die "$key is missing" "copy it from another master"
  done
}

# In the second half of the time, it goes on anyway: a master that stays down must not make the others expire.
require_healthy_masters() {
  local ill
  ! is_renewal_urgent || return 0
  ill=$(ill_masters 2>>"$STEP_LOG" | paste -sd ' ') || die "the other masters cannot be read from the API server at $ENDPOINT"
  [ -z "$ill" ] || die "the master $ill is not Ready" "$(bring_back "$ill")"
  [ "$ETCD" != stacked ] || (find_etcd && no_other_member_is_dead) || die "another etcd member does not answer" "follow the advice of 'npx kubeadm-ha status'"
}

renew_in_turn() {
  # The host may just have booted.
  [ -e "$renewing_marker" ] || is_renewal_urgent || wait_until 180 "its control plane is healthy" control_plane_healthy
  hold_restart_lock
  require_healthy_masters
  if [ ! -e "$renewing_marker" ]; then
    keep_files
    touch "$renewing_marker.tmp" && put_marker "$renewing_marker"
  fi
  if ends_within "$RENEWAL_SECONDS"; then
    say "renews its certificates, the first of which expires at $(date_of "$(first_end)")"
    renew_certificates
  fi
  forget_kept_files
  start_guard
  stop_containers_of 30 kube-apiserver kube-controller-manager kube-scheduler # kubelet starts them again
  rm -f "$renewing_marker"
  wait_for_control_plane
  ! ends_within "$RENEWAL_SECONDS" || die "kubeadm has not renewed all of them" "see 'kubeadm certs check-expiration' on this host"
}

timer_has_work || exit 0
trap finish EXIT
put_back_lost_files
require_keys
if ends_within 0; then rm -f "$renewing_marker"; fi # the repair restarts everything
mend_expired_certificates
if timer_has_work; then renew_in_turn; fi
has_failed=no
say "has certificates until $(date_of "$(first_end)")"
