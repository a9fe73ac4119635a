# shellcheck shell=bash
# kubelet's serving certificate, if the cluster's CA signs it (serverTLSBootstrap). Pulumi sends it
# (components/pki/stepIdentities.ts).

[[ -v lib_serving_certificate ]] && return
readonly lib_serving_certificate=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/kubelet.sh"
. "$STEP_LIB/node/node.sh"

# Missing if kubelet signs its own certificate.
readonly given_serving_certificate=/run/kubeadm-ha/kubelet-server.pem
readonly serving_certificate=/var/lib/kubelet/pki/kubelet-server-current.pem

place_serving_certificate() {
  [ -e "$given_serving_certificate" ] || return 0
  mkdir -p "${serving_certificate%/*}"
  install_kubelet_certificate "$(<"$given_serving_certificate")" "$serving_certificate"
  rm -f "$given_serving_certificate"
}

# Replaces the certificate of an existing node if it expires before the next renewal, or if a different CA signs now.
follow_serving_certificate() {
  [ -e "$given_serving_certificate" ] && ! serving_certificate_lasts || return 0
  say "kubelet gets a new serving certificate"
  place_serving_certificate
  run systemctl restart kubelet || die "kubelet does not start" "$(see_journal kubelet)"
  wait_until 120 "kubelet is healthy" kubelet_healthy
}

# The cluster backdates its certificates by some minutes, so they may expire up to an hour before the configured date.
serving_certificate_lasts() {
  local until
  until=$(($(date --date "$(</etc/kubeadm-ha/certificates-until)" +%s) - 3600 - $(date +%s)))
  openssl verify -CAfile <(openssl x509 -in "$cluster_ca") "$serving_certificate" >/dev/null 2>&1 \
    && openssl x509 -in "$serving_certificate" -noout -checkend "$((until > 0 ? until : 0))" >/dev/null
}
