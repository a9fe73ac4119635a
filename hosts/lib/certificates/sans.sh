# shellcheck shell=bash
# The names (SANs) in the certificates of a master's API server and etcd. kubeadm issues a new pair next to the one in
# use. API server and etcd reload it by themselves after it is installed.

[[ -v lib_sans ]] && return
readonly lib_sans=1
. "$STEP_LIB/core/say.sh"

# Tests use other folders.
readonly serving_pki=/etc/kubernetes/pki new_pki=/run/kubeadm-ha/pki
# Paths of the pairs, by their names in kubeadm's phases.
declare -A pair_of=([apiserver]=apiserver ["etcd-server"]=etcd/server ["etcd-peer"]=etcd/peer)

# issue_certificate CONFIGURATION apiserver|etcd-server|etcd-peer: issues the pair into $new_pki, which is the
# certificatesDir of CONFIGURATION.
issue_certificate() {
  rm -rf "$new_pki"
  mkdir -m 0700 "$new_pki" "$new_pki/etcd"
  ln -s "$serving_pki"/ca.{crt,key} "$new_pki"
  ln -s "$serving_pki"/etcd/ca.{crt,key} "$new_pki/etcd"
  run kubeadm init phase certs "$2" --config "$1" || die "kubeadm could not make the certificate $2"
}

# follow_names_in CONFIGURATION apiserver|etcd-server|etcd-peer: updates the names in a certificate to those that kubeadm gives
# it with this configuration. The component that uses it reloads it by itself.
follow_names_in() {
  local names request=/run/kubeadm-ha/certificate.yaml
  sed "s#^kind: ClusterConfiguration#&\ncertificatesDir: $new_pki#" "$1" >"$request"
  issue_certificate "$request" "$2"
  names=$(names_of "$new_pki/${pair_of[$2]}.crt")
  if [ "$names" = "$(names_of "$serving_pki/${pair_of[$2]}.crt")" ]; then
    rm -rf "$new_pki"
  else
    say "its certificate $2 has these names now: $(paste -sd ' ' <<<"$names")"
    install_certificate "$2"
  fi
}

# install_certificate apiserver|etcd-server|etcd-peer
install_certificate() {
  local pair=${pair_of[$1]} new
  new=$(new_of "$pair")
  install -m 0600 "$new_pki/$pair.key" "$new.key"
  install -m 0644 "$new_pki/$pair.crt" "$new.crt"
  sync --data "$new".{key,crt}
  mv -f "$new.key" "$serving_pki/$pair.key"
  mv -f "$new.crt" "$serving_pki/$pair.crt"
  rm -rf "$new_pki"
}

# new_of PAIR: prints the temporary path of a new pair, without extension.
new_of() { echo "$serving_pki/$(dirname "$1")/.new-$(basename "$1")"; }

# Completes an installation that was interrupted between key and certificate: nothing starts with a key that does not
# match its certificate.
finish_certificates() {
  local pair new key
  for pair in "${pair_of[@]}"; do
    new=$(new_of "$pair")
    [ -e "$new.crt" ] || continue
    key=$(openssl pkey -in "$serving_pki/$pair.key" -pubout 2>/dev/null) || key=none
    if [ "$(openssl x509 -in "$new.crt" -noout -pubkey 2>/dev/null)" = "$key" ]; then mv -f "$new.crt" "$serving_pki/$pair.crt"; fi
    rm -f "$new".{key,crt}
  done
}

names_of() {
  openssl x509 -in "$1" -noout -ext subjectAltName 2>/dev/null | tail -n +2 | tr ',' '\n' | sed 's/^ *\(DNS\|IP Address\)://' | LC_ALL=C sort -u
}
