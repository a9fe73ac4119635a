# shellcheck shell=bash
# Settings, client certificate and API server of kubelet on an existing node.

[[ -v lib_kubelet ]] && return
readonly lib_kubelet=1
. "$STEP_LIB/certificates/expiry.sh"
. "$STEP_LIB/certificates/external-ca.sh"
. "$STEP_LIB/core/edits.sh"
. "$STEP_LIB/core/rollback.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/endpoint.sh"
. "$STEP_LIB/node/kubectl.sh"
. "$STEP_LIB/node/kubelet-arguments.sh"
. "$STEP_LIB/node/kubelet-checkpoints.sh"
. "$STEP_LIB/node/node.sh"

readonly kubelet_certificate=/var/lib/kubelet/pki/kubelet-client-current.pem
readonly kept_kubelet=$before_change/kubelet
backups["kubelet"]="$kept_kubelet.yaml $kept_kubelet.env $kept_kubelet.former"

# Applies the cluster's kubelet settings and the patches for this host, as kubeadm merges them, and changed arguments.
follow_kubelet_settings() {
  local stale
  begin_change kubelet
  write_kubelet_files
  stale=$(stale_checkpoints | paste -sd ' ')
  if [ -n "$stale" ]; then
    put_back_kubelet_files # kubelet may restart during the drain
    idly drain_for_checkpoints "$stale" || {
      end_change kubelet
      end_checkpoint_change
      exit 1
    }
    write_kubelet_files
  fi
  take_up_kubelet_settings
}

write_kubelet_files() {
  write_kubelet_settings kubeadm
  if kubelet_arguments_differ; then write_kubelet_arguments; fi
}

# write_kubelet_settings KUBEADM
write_kubelet_settings() {
  announce_revert "$kubelet_settings"
  begin_checkpoint_change
  run "$1" upgrade node phase kubelet-config --config /run/kubeadm-ha/upgrade.yaml || die "kubeadm could not write kubelet's settings"
  rm -rf /etc/kubernetes/tmp/kubeadm-kubelet-config*
}

# Restarts kubelet if its settings or its arguments have changed.
take_up_kubelet_settings() {
  if ! cmp -s "$kubelet_settings" "$kept_kubelet.yaml" || { [ -e "$kept_kubelet.env" ] && ! cmp -s "$kubelet_arguments" "$kept_kubelet.env"; } \
    || [ -n "$(stale_checkpoints)" ]; then
    say "kubelet gets new settings"
    try_kubelet_settings
    wait_for_node 120
  fi
  end_change kubelet
}

# wait_for_node SECONDS: the caller sets `may_stay_unready` on the way back, if what the Node lacks may come with a later node.
wait_for_node() {
  if [ "${may_stay_unready:-no}" = no ]; then
    wait_until "$1" "the Node is Ready" node_ready
  elif ! waiting_until "the Node is Ready" within 60 node_ready; then
    say "warning: its Node is still not Ready"
  fi
}

try_kubelet_settings() {
  delete_stale_checkpoints
  run systemctl restart kubelet || true
  verify_kubelet || refuse_kubelet
}

save_kubelet() {
  rm -f "$kept_kubelet".{env,former}
  if [ -e "$former_arguments" ]; then
    keep_copy "$kubelet_arguments" "$kept_kubelet.env"
    keep_copy "$former_arguments" "$kept_kubelet.former"
  fi
  keep_copy "$kubelet_settings" "$kept_kubelet.yaml"
}

restore_kubelet() { put_back_kubelet_files && delete_stale_checkpoints && restart_failed_service kubelet; }

put_back_kubelet_files() {
  if [ -e "$kept_kubelet.former" ]; then
    keep_copy "$kept_kubelet.env" "$kubelet_arguments" && keep_copy "$kept_kubelet.former" "$former_arguments" || return 1
  fi
  keep_copy "$kept_kubelet.yaml" "$kubelet_settings"
}

verify_kubelet() { waiting_until "kubelet is healthy" within 90 steady 5 kubelet_healthy; }
mend_kubelet() { roll_back kubelet || true; } # the step may still repair it, for example with a new certificate

refuse_kubelet() {
  run journalctl --unit kubelet --lines 4 --output cat || true
  roll_back kubelet || die "kubelet runs neither with the configured settings nor with the previous ones" "$(see_journal kubelet)"
  end_checkpoint_change
  die "kubelet does not run with the configured settings; the previous ones are restored" \
    "correct the setting that the lines above report (in kubeletConfiguration or kubeletExtraArgs of the cluster or the pool, or in a patch), then run 'pulumi up' again"
}

node_ready() {
  [ "$(kube --request-timeout=5s get node "$NODE_NAME" --output 'jsonpath={.status.conditions[?(@.type=="Ready")].status}' 2>>"$STEP_LOG")" = True ]
}

kubelet_certificate_valid() { is_unexpired "$kubelet_certificate"; }

# Repairs an expired certificate. kubelet renews it only while it runs, so it expires if the host is off for too long.
mend_kubelet_certificate() {
  ! kubelet_certificate_valid || return 0
  say "kubelet's certificate has expired; it gets a new one"
  renew_kubelet_certificate
  run systemctl restart kubelet || true
  wait_until 180 "the Node is Ready" node_ready
}

# Installs a certificate that kubelet later replaces by one with its own key.
renew_kubelet_certificate() {
  if is_ca_external; then
    take_up var/lib/kubelet/pki/kubelet-client-current.pem
  else
    install_kubelet_certificate "$(identity_in "$node_kubeconfig" certificate && identity_in "$node_kubeconfig" key)"
  fi
}

# install_kubelet_certificate PEM [FILE]: installs kubelet's client certificate, or the serving certificate if FILE is
# its path.
install_kubelet_certificate() {
  local current=${2:-$kubelet_certificate} file
  file=${current%-current.pem}-$(date +%Y-%m-%d-%H-%M-%S).pem
  (umask 077 && printf '%s\n' "$1" >"$file")
  is_unexpired "$file" || die "the new certificate for kubelet is missing or has expired"
  sync --data "$file"
  ln -sfT "$file" "$current"
}

# Makes the kubelet of a worker use the new endpoint.
move_kubelet() {
  local renewed server
  endpoint_changes || return 0
  say "its kubelet uses the new endpoint $ENDPOINT"
  server=$(server_of /etc/kubernetes/kubelet.conf)
  run systemctl stop kubelet || true
  renewed=$(lease_time) || die "the Lease of $NODE_NAME cannot be read from the API server at $ENDPOINT"
  use_endpoint
  run systemctl start kubelet || true
  waiting_until "kubelet has renewed its Lease" within 60 renews_lease "$renewed" && return
  set_server /etc/kubernetes/kubelet.conf "$server"
  run systemctl restart kubelet || true
  die "kubelet does not reach the API servers at the new endpoint $ENDPOINT, and uses the previous one again" "$(see_journal kubelet)"
}

# kubelet renews the lease of its Node every 10 s.
# Source: https://kubernetes.io/docs/concepts/architecture/leases/#node-heart-beats
lease_time() { kube --request-timeout=5s --namespace kube-node-lease get lease "$NODE_NAME" --ignore-not-found --output 'jsonpath={.spec.renewTime}' 2>>"$STEP_LOG"; }

# renews_lease TIME: checks whether the lease was renewed after that time.
renews_lease() {
  local now
  now=$(lease_time) && [ -n "$now" ] && [ "$now" != "$1" ]
}
