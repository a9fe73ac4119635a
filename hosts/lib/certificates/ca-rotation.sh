# shellcheck shell=bash
# The CA rotation on a node, one phase per `pulumi up`. First a new CA is trusted in addition to the present one. Then
# the new CA signs. Last, the old CA is no longer trusted.
# Source: https://kubernetes.io/docs/tasks/tls/manual-rotation-of-ca-certificates/

[[ -v lib_certificates_ca_rotation ]] && return
readonly lib_certificates_ca_rotation=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/ca-bundle.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/kubelet.sh"
. "$STEP_LIB/node/node.sh"

readonly trusted_ca=/etc/kubernetes/pki/ca.crt

# Refuses to continue on a node that has missed a phase. It would not trust the nodes in the next phase, or they would
# not trust it. Checked on all nodes before any of them changes.
refuse_missed_phase() {
  is_joined && is_rotated && same_endpoint || return 0
  is_id_of_cluster "$(marked_cluster)" && has_certificate "$trusted_ca" "$(cluster_id)" && return
  die "this node has missed a phase of the CA rotation, and would lose its connection to the cluster" \
    "run one phase after another, each with a successful 'pulumi up': pki.rotate: trust, then pki.rotate: sign, then the next pki.generation without pki.rotate; if Pulumi's state is older than the last phase, import a newer backup first"
}

# Refuses CAs that were replaced by hand.
refuse_unknown_cas() {
  has_certificate "$trusted_ca" "$(cluster_id)" || die "this node trusts different CAs ($trusted_ca) than those in the stack's state" \
    "the CAs were replaced by hand: add the CA certificates of the state to $trusted_ca on all nodes, then run 'pulumi up' again"
}

is_rotated() { [ -n "${PKI_GENERATION:-}" ] || grep -qs '^PKI_GENERATION=' /etc/kubeadm-ha/host.conf; }

same_endpoint() { grep -qsxF "ENDPOINT='$ENDPOINT'" /etc/kubeadm-ha/host.conf; }

cas_in_words() {
  if [ "$(certificate_ids "$cluster_ca" | wc -l)" = 1 ]; then echo "one CA"; else echo "two CAs, of which the first signs"; fi
}

# Updates the trusted CAs of a worker. The CA file is written last, because it marks the change as done.
follow_cas() {
  ! cmp -s "$cluster_ca" "$trusted_ca" || return 0
  refuse_unknown_cas
  say "trusts $(cas_in_words)"
  kubelet_certificate_signed || renew_kubelet_certificate
  embed_cas "$kubelet_kubeconfig"
  run systemctl restart kubelet || die "kubelet does not start" "$(see_journal kubelet)"
  wait_until 120 "kubelet is healthy" kubelet_healthy
  wait_until 180 "the Node is Ready" node_ready
  install -m 0644 "$cluster_ca" "$trusted_ca.new"
  mv -f "$trusted_ca.new" "$trusted_ca"
  mark_joined
}

# Checks that the CA that signs now has signed kubelet's certificate.
kubelet_certificate_signed() {
  openssl verify -CAfile <(openssl x509 -in "$cluster_ca") "$kubelet_certificate" >/dev/null 2>&1
}

# embed_cas KUBECONFIG [CAS]: default: the CAs of the step.
embed_cas() {
  (umask 077 && sed "s#^\( *certificate-authority-data:\).*#\1 $(base64 --wrap 0 <"${2:-$cluster_ca}")#" "$1" >"$1.new")
  mv -f "$1.new" "$1"
}

# kubeadm writes only the first CA into kubeconfigs, but during a rotation other masters may use the second one.
embed_trusted_cas() {
  local kubeconfig
  [ "$(certificate_ids "$trusted_ca" | wc -l)" -gt 1 ] || return 0
  for kubeconfig in /etc/kubernetes/*.conf; do embed_cas "$kubeconfig" "$trusted_ca"; done
}

# Renews the pods' tokens before the key that signed them is removed. After a restart, kubelet requests new tokens when
# it next syncs a pod. The program in the pod reads its token again within a minute.
renew_tokens() {
  local key=/run/kubeadm-ha/token-key
  [ -e "$key" ] || return 0
  if is_joined && [ -n "$(tokens_of_other_keys "$(<"$key")")" ]; then
    say "has pods with tokens of the previous key; kubelet gets new ones"
    run systemctl restart kubelet || true
    wait_until 300 "all pods of this host have tokens of the new key" has_tokens_of "$(<"$key")"
    say "waits until the pods have read them"
    sleep 70
  fi
  rm -f "$key"
}

has_tokens_of() { [ -z "$(tokens_of_other_keys "$1")" ]; }

# tokens_of_other_keys KEY-ID: prints the files in kubelet's volumes with tokens of service accounts that a different key
# has signed. Pods can have tokens of other programs there.
tokens_of_other_keys() {
  local file header claims root
  root=$(sed -n 's/.*--root-dir=\([^ "]*\).*/\1/p' "$kubelet_arguments")
  for file in "${root:-/var/lib/kubelet}"/pods/*/volumes/kubernetes.io~projected/*/*; do
    grep -qsE '^eyJ[A-Za-z0-9_-]+\.[A-Za-z0-9_-]+\.[A-Za-z0-9_-]+$' "$file" || continue
    header=$(cut -d. -f1 "$file" | basenc --base64url --decode 2>/dev/null || true)
    claims=$(cut -d. -f2 "$file" | basenc --base64url --decode 2>/dev/null || true)
    if [[ $header != *"\"kid\":\"$1\""* && $claims == *'"kubernetes.io"'* ]]; then echo "$file"; fi
  done
}
