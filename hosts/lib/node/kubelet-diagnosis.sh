# shellcheck shell=bash
# Why kubelet does not start, and the state of its client certificate. For `status` and `repair`.

[[ -v lib_kubelet_diagnosis ]] && return
readonly lib_kubelet_diagnosis=1
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/node/kubelet-service.sh"
. "$STEP_LIB/node/kubelet.sh"
. "$STEP_LIB/node/swap.sh"

# Prints a finding if kubelet cannot start, and no restart would help. A fact follows it, if files are the cause.
# Source: Kubernetes, pkg/kubelet/cm/container_manager_linux.go (NewContainerManager)
diagnose_kubelet() {
  local unit arguments error
  unit=$(kubelet_unit) && arguments=$(arguments_of "$unit") && [ -n "$arguments" ] && kubelet --version &>/dev/null || return 0
  error=$(rejection_by kubelet "$arguments")
  if [ -n "$error" ]; then
    finding red "kubelet rejects its arguments ($error)" "$(how_to_remove_argument "$unit" "$error")"
    fact kubelet-obstacle-files "$(files_with_argument "$unit" "$error" | tr '\n' ' ')"
  elif swap_is_on && [[ ${SWAP_ALLOWED:-} != yes && ! -e $swap_drop_in ]] && ! allows_swap "$arguments"; then # the drop-in switches swap off
    finding red "swap is on, which kubelet's settings do not allow" \
      "set 'swap: disable' and run 'pulumi up'; or run 'swapoff --all' on this host, which lasts until its next boot"
  fi
}

# Prints "valid|due|expired END", with seconds since 1970, or "unreadable". Prints nothing if kubelet has its certificate elsewhere.
# A kubelet that works renews it before the last tenth of its validity.
# Source: https://kubernetes.io/docs/tasks/tls/certificate-rotation/
kubelet_certificate_state() {
  local dates begin end left state=valid
  command -v openssl >/dev/null || return 0
  grep -qsF "$kubelet_certificate" "$kubelet_kubeconfig" || grep -qs '^rotateCertificates: true' "$kubelet_settings" || return 0
  if ! dates=$(SSL_CERT_FILE=/dev/null openssl x509 -in "$kubelet_certificate" -noout -dates 2>/dev/null); then
    ! grep -qsF "$kubelet_certificate" "$kubelet_kubeconfig" || echo unreadable
    return 0
  fi
  { read -r begin && read -r end; } < <(cut -d= -f2 <<<"$dates" | date --file - +%s)
  left=$((end - $(date +%s)))
  if ((left <= 0)); then
    state=expired
  elif ((left < 30 * 86400 && left < (end - begin) / 10)); then
    state=due
  fi
  echo "$state $end"
}
