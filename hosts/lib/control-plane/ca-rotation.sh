# shellcheck shell=bash
# Updates the shared PKI of an existing master: the CAs, their keys, and the key that signs service-account tokens.

[[ -v lib_control_plane_ca_rotation ]] && return
readonly lib_control_plane_ca_rotation=1
. "$STEP_LIB/certificates/ca-rotation.sh"
. "$STEP_LIB/certificates/renewal.sh"
. "$STEP_LIB/control-plane/restart.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/snapshots.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/kubelet.sh"

# The configured PKI, with the same layout as kubeadm's folder, and the present one.
readonly shared_pki=/run/kubeadm-ha/shared-pki present_pki=/etc/kubernetes/pki
# Exists from the first change until the last one is done.
readonly rotation_marker=/var/lib/kubeadm-ha/rotation

# While two CAs are trusted, kube-controller-manager signs with a separate file.
trusts_two() { [ -e "$shared_pki/signing-ca.crt" ]; }

rotation_begun() { [ -e "$rotation_marker" ]; }

follow_shared_pki() {
  rotation_begun || differs_from_shared_pki || return 0
  refuse_unknown_cas
  if [ "$ETCD" = stacked ] && ! rotation_begun; then keep_snapshot_before_ca_change; fi
  say "updates its shared PKI: trusts $(cas_in_words), and renews its certificates"
  touch "$rotation_marker"
  restart_control_plane take_up_shared_pki
  wait_for_control_plane
  wait_until 180 "the Node is Ready" node_ready
  mark_joined
  rm -f "$rotation_marker"
}

# The present files may be what has broken this member. It restarts only while the others are healthy.
keep_snapshot_before_ca_change() {
  if waiting_until "its etcd member answers" within 60 own_member_serves; then
    keep_snapshot "before-ca-change-$(present_cas | cut -c1-8)" # each phase is a change of its own, and no repetition
  else
    say "warning: its etcd member does not answer, so this master takes no snapshot before the change of its PKI"
  fi
}

differs_from_shared_pki() {
  local file
  for file in $(files_of_shared_pki); do
    cmp -s "$shared_pki/$file" "$present_pki/$file" || return 0
  done
  return 1
}

files_of_shared_pki() { (cd "$shared_pki" && find . -type f -printf '%P\n'); }

take_up_shared_pki() {
  local file kubeconfig
  for file in $(files_of_shared_pki); do put_shared "$file"; done
  renew_certificates
  for kubeconfig in /etc/kubernetes/*.conf; do embed_cas "$kubeconfig"; done
  kubelet_certificate_signed || install_kubelet_certificate "$(sign_kubelet_certificate)"
}

put_shared() {
  install -m "$(stat -c %a "$shared_pki/$1")" "$shared_pki/$1" "$present_pki/$1.new"
  mv -f "$present_pki/$1.new" "$present_pki/$1"
}
