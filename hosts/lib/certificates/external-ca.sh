# shellcheck shell=bash
# Certificates of external CAs (pki.external). Neither kubeadm nor the cluster can issue them, so each step that may
# need them receives all certificates of this host.
# Source: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-certs/#external-ca-mode

[[ -v lib_external_ca ]] && return
readonly lib_external_ca=1
. "$STEP_LIB/certificates/sans.sh"
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/kubelet.sh"
. "$STEP_LIB/node/node.sh"

# The received certificates, with the same paths as below /.
readonly given=/run/kubeadm-ha/given
readonly super_admin=/etc/kubernetes/super-admin.conf

is_ca_external() { [ "${EXTERNAL_CA:-no}" = yes ]; }

# Prints the paths below / of the received files that are missing or different here, one per line.
given_changes() {
  local file
  while read -r file; do
    cmp -s "$given/$file" "/$file" || echo "$file"
  done < <(cd "$given" && find . -type f -printf '%P\n' | sort)
}

# take_up FILE…: installs the received files, each one atomically.
take_up() {
  local file
  for file in "$@"; do
    copy_with_folders "$(stat -c %a "$given/$file")" "$given/$file" "/$file.new"
    mv -f "/$file.new" "/$file"
  done
}

take_up_given() {
  local files
  mapfile -t files < <(given_changes)
  take_up "${files[@]}"
}

# Checks for new files other than the API server's own pair, which the API server reloads without a restart.
given_ones_due() { given_changes | grep -v '/pki/apiserver\.' >>"$STEP_LOG"; }

follow_given_names() {
  local files names
  mapfile -t files < <(given_changes | grep '/pki/apiserver\.')
  [ "${#files[@]}" -gt 0 ] || return 0
  names=$(names_of "$given/etc/kubernetes/pki/apiserver.crt")
  if [ "$names" != "$(names_of /etc/kubernetes/pki/apiserver.crt)" ]; then say "its API server's certificate has these names now: $(paste -sd ' ' <<<"$names")"; fi
  take_up "${files[@]}"
}

# Installs kubelet's new certificate on an existing worker.
follow_given_certificate() {
  is_ca_external && [ -n "$(given_changes)" ] || return 0
  say "kubelet gets a new certificate"
  take_up_given
  run systemctl restart kubelet || die "kubelet does not start" "$(see_journal kubelet)"
  wait_until 120 "kubelet is healthy" kubelet_healthy
  wait_until 180 "the Node is Ready" node_ready
}

# Refuses different CAs of the front proxy and of etcd. The CA of Kubernetes identifies the cluster, and is checked
# elsewhere.
refuse_other_cas() {
  local file
  is_ca_external && is_joined || return 0
  [ ! -e /etc/kubernetes/pki/ca.key ] || die "this master has the key of the cluster's CA, but pki.external is set" \
    "an existing cluster keeps its CAs: remove pki.external from the configuration"
  for file in front-proxy-ca.crt etcd/ca.crt; do
    [ "$file" = front-proxy-ca.crt ] || [ "$ETCD" = stacked ] || continue
    cmp -s "$given/etc/kubernetes/pki/$file" "/etc/kubernetes/pki/$file" \
      || die "this master trusts a different CA (/etc/kubernetes/pki/$file) than the one that pki.external names" "an existing cluster keeps its CAs: name the previous file"
  done
}

# The phases of `kubeadm init` need super-admin.conf on every master, but no master retains it. They read only the CA in
# it, so a link to admin.conf replaces it meanwhile.
stand_in_for_super_admin() { [ -e "$super_admin" ] || ln -sfT admin.conf "$super_admin"; }

remove_stand_in() { [ ! -L "$super_admin" ] || rm -f "$super_admin"; }
