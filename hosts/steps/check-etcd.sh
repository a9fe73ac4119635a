# check-etcd: runs on this master before the cluster is initialized or a node joins. Checks that every etcd endpoint can
# be reached, shows a certificate of the right CA, accepts the API server's client certificate, is healthy, and lets it
# read.
set -euo pipefail
. "$STEP_LIB/certificates/expiry.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/condition.sh"
. "$STEP_LIB/etcd/etcdctl.sh"
. /etc/kubeadm-ha/host.conf

readonly files=/run/kubeadm-ha/etcd

# ask ENDPOINT PATH
ask() {
  curl --silent --show-error --max-time 5 --cacert "$files/ca.crt" --cert "$files/client.crt" --key "$files/client.key" "$1$2" 2>&1
}

explain_unreachable() {
  local endpoint=$1 status=$2 answer=$3
  case $status in
    60) die "etcd at $endpoint shows a certificate that the configured CA has not signed, or that is not valid for this address: $answer" "check the CA in the configuration and the names in the certificate" ;;
    35 | 55 | 56 | 58) die "etcd at $endpoint does not accept the client certificate: $answer" "use one that is signed by the CA that etcd trusts for clients" ;;
  esac
  ! is_port_open "$endpoint" || refuse_slow_member "etcd at $endpoint ($answer)"
  die "etcd at $endpoint cannot be reached from this host: $answer" \
    "check that it is on, and check address, port and firewall; if it will not come back, set 'lost: true' on it under etcd.hosts, or remove it from etcd.endpoints"
}

check() {
  local endpoint=$1 answer condition status=0
  answer=$(ask "$endpoint" /health) || status=$?
  if [ "$status" != 0 ]; then explain_unreachable "$endpoint" "$status" "$answer"; fi
  condition=$(condition_of "$answer" "$endpoint")
  refuse_alarm "$condition"
  [ "$condition" = healthy ] || die "etcd at $endpoint is not healthy: $answer" "its members need a leader: start those that are down, then run 'pulumi up' again"
  answer=$(read_a_key "$endpoint") || die "etcd at $endpoint does not let the client certificate's user read: $answer" \
    "give that user (the certificate's common name) a role that may read and write all keys"
}

# Uses etcdctl, because etcd does not identify users by their certificates over HTTP.
read_a_key() {
  in_etcd_image "$files" etcdctl --endpoints "$1" --cacert "$files/ca.crt" --cert "$files/client.crt" --key "$files/client.key" \
    get "$(<"$files/prefix")/" --prefix --limit 1 --keys-only 2>&1
}

# With an expired client certificate, no API server starts, and later steps need one. API servers read the files again for
# each new connection.
replace_expired_certificate() {
  local present=/etc/kubernetes/pki/apiserver-etcd-client part
  [ -e "$present.crt" ] && ! is_unexpired "$present.crt" || return 0
  say "the API server's client certificate for etcd has expired; installs the new one"
  install -m 0600 "$files/client.key" "$present.key.new"
  install -m 0644 "$files/client.crt" "$present.crt.new"
  for part in key crt; do mv -f "$present.$part.new" "$present.$part"; done
  run systemctl restart kubelet || true # it delays the restart of an API server that has failed several times
}

trap 'rm -rf "$files"' EXIT
receive_files
while read -r endpoint; do
  check "$endpoint"
done <"$files/endpoints"
replace_expired_certificate
say "reaches etcd: $(paste -sd ' ' "$files/endpoints")"
