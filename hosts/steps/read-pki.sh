# read-pki [FILE…]: prints files of this host's PKI for Pulumi's state. Default: the CAs, their keys, and the key pair of
# service accounts. The output is encrypted.
set -euo pipefail
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/seal.sh"

cd /etc/kubernetes/pki || die "there is no PKI on this host (/etc/kubernetes/pki)"
trap 'rm -f "$seal"' EXIT
receive_files
[ $# != 0 ] || set -- {ca,etcd/ca,front-proxy-ca}.{crt,key} sa.{key,pub}
send_files "$@" | seal || die "the PKI could not be read" "check that the package openssl is installed on this host"
say "sends its PKI to Pulumi's encrypted state"
