# shellcheck shell=bash
# Renews the certificates that kubeadm issues on a master from the cluster's CAs. They expire long before the CAs.
# Source: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-certs/

[[ -v lib_renewal ]] && return
readonly lib_renewal=1
. "$STEP_LIB/certificates/ca-rotation.sh"
. "$STEP_LIB/certificates/expiry.sh"
. "$STEP_LIB/certificates/external-ca.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/backup-files.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/kubelet.sh"
. "$STEP_LIB/node/node.sh"

# kubeadm's configuration for this master, and the date until which its certificates must be valid: by then the next
# renewal is due.
readonly kubeadm_configuration=/etc/kubeadm-ha/kubeadm.yaml certificates_until=/etc/kubeadm-ha/certificates-until
# Of the timer. The first exists until the control plane has read the new files. The second has the reason of the last failure.
readonly renewing_marker=/var/lib/kubeadm-ha/renewing renewal_failure=/var/lib/kubeadm-ha/renewal-failure

# Prints when each certificate expires, in seconds since 1970, one per line. Leaves out the client certificate for an
# external etcd, which kubeadm does not issue, and kubeconfigs without a certificate.
certificate_ends() {
  local file data pki=/etc/kubernetes/pki
  for file in $pki/{apiserver,apiserver-kubelet-client,apiserver-etcd-client,front-proxy-client}.crt $pki/etcd/{server,peer,healthcheck-client}.crt; do
    [ ! -e "$file" ] || [[ $ETCD != stacked && $file == */apiserver-etcd-client.crt ]] || end_of "$file" "$(<"$file")" || return 1
  done
  for file in /etc/kubernetes/{admin,super-admin,controller-manager,scheduler}.conf; do
    data=$(sed -n 's/^ *client-certificate-data: //p' "$file" 2>/dev/null) || true
    [ -z "$data" ] || end_of "$file" "$(base64 --decode <<<"$data")" || return 1
  done
}

# end_of FILE CERTIFICATE: prints when it expires. An unreadable certificate is an error, and not an expired one.
end_of() {
  local end
  require_openssl
  # Otherwise openssl spends most of its time on reading the system's CAs.
  end=$(SSL_CERT_FILE=/dev/null openssl x509 -noout -enddate <<<"$2" 2>>"$STEP_LOG") || die "the certificate in $1 cannot be read on this host" \
    "copy a CA's file from another master. Remove any other file, with its key, and run 'kubeadm init phase certs all --config $kubeadm_configuration' and 'kubeadm init phase kubeconfig all --config $kubeadm_configuration' on this host. Then run 'pulumi up' again"
  date --date "${end#*=}" +%s
}

first_end() { certificate_ends | sort -n | sed -n 1p; }

date_of() { date --utc --date "@$1" +%FT%TZ; }

certificates_due() {
  if is_ca_external; then given_ones_due; else end_too_soon; fi
}

end_too_soon() { ends_before "$(date --date "$(<"$certificates_until")" +%s)"; }

# ends_within SECONDS
ends_within() { ends_before $(($(date +%s) + $1)); }

# ends_before TIME: in seconds since 1970.
ends_before() {
  local end
  end=$(first_end) || exit 1
  [ "$end" -lt "$1" ]
}

# Whoever disables kubelet stops the control plane on purpose, and so does a restore that has begun in the last day.
timer_has_work() {
  has_joined && [ -n "${RENEWAL_SECONDS:-}" ] && [ "$(systemctl is-enabled kubelet)" = enabled ] || return 1
  [ -z "$(find /var/lib/kubeadm-ha/{restoring,kept-settings} -maxdepth 0 -mtime 0 2>/dev/null)" ] || return 1
  [ -e "$renewing_marker" ] || ! kubelet_certificate_valid || if may_be_in_run; then is_renewal_urgent; else ends_within "$RENEWAL_SECONDS"; fi
}

is_renewal_urgent() { ends_within $((RENEWAL_SECONDS / 2)); }

# A run needs the API server, and its preview has announced no restart. Its end is not known here.
may_be_in_run() {
  [[ -e /var/lib/kubeadm-ha/maintenance || -n $(find /var/log/kubeadm-ha/{prepare,maintain}.log -mmin -180 2>/dev/null) ]]
}

renew_certificates() {
  if is_ca_external; then
    take_up_given
  else
    run kubeadm certs renew all --config "$kubeadm_configuration" || die "kubeadm could not renew the certificates"
    embed_trusted_cas
  fi
}

# Renews expired certificates. A control plane with expired certificates answers nobody, so no other host is asked: all
# masters renew their own at the same time.
mend_expired_certificates() {
  local end
  is_joined || return 0
  end=$(first_end) || exit 1
  if [ "$end" -gt "$(date +%s)" ]; then
    mend_expired_kubelet
    return
  fi
  say "has expired certificates; renews them and restarts its control plane"
  keep_files
  run systemctl stop kubelet || true
  # kubelet does not start without a valid certificate. It is renewed first, because the other certificates show whether
  # this repair is complete.
  is_ca_external || kubelet_certificate_valid || install_kubelet_certificate "$(sign_kubelet_certificate)"
  renew_certificates
  start_containerd
  remove_control_plane_pods
  run systemctl reset-failed kubelet || true
  run systemctl start kubelet || die "kubelet does not start" "$(see_journal kubelet)"
  forget_kept_files
}

# Without a valid certificate, kubelet does not start after a reboot, so this master would have no API server. Its
# certificate can expire before the others: kubelet renews it only while it runs.
mend_expired_kubelet() {
  ! kubelet_certificate_valid || return 0
  say "kubelet's certificate has expired; it gets a new one"
  if is_ca_external; then
    take_up var/lib/kubelet/pki/kubelet-client-current.pem
  else
    install_kubelet_certificate "$(sign_kubelet_certificate)"
  fi
  run systemctl reset-failed kubelet || true
  run systemctl restart kubelet || die "kubelet does not start" "$(see_journal kubelet)"
}

# Issues a certificate for kubelet, as in kubeadm's troubleshooting guide; a master has the CA's key. kubelet later
# renews it with a different key.
# Source: https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/troubleshooting-kubeadm/
sign_kubelet_certificate() {
  local kubeconfig field
  kubeconfig=$(kubeadm kubeconfig user --org system:nodes --client-name "system:node:$NODE_NAME" --config "$kubeadm_configuration" 2>>"$STEP_LOG")
  for field in client-certificate-data client-key-data; do
    sed -n "s/^ *$field: //p" <<<"$kubeconfig" | base64 --decode
  done
}
