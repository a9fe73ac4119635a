# standInPki.sh FOLDER: simulates the step read-pki. FOLDER is a HostFolder, in which the PKI is created once.
set -euo pipefail
folder=$1
export STEP_LIB=$folder/scripts/lib STEP_NAME=read-pki STEP_LOG=$folder/log
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/seal.sh"
sed -n '/^#file .*seal$/{n;p}' >"$folder/run/kubeadm-ha/seal"
mkdir -p "$folder/pki/etcd"
cd "$folder/pki"
for ca in ca etcd/ca front-proxy-ca; do
  [ -e $ca.crt ] || openssl req -x509 -newkey rsa:2048 -nodes -days 36500 -subj "/CN=${ca/\//-}" -keyout $ca.key -out $ca.crt 2>/dev/null
done
openssl genpkey -algorithm rsa -out sa.key 2>/dev/null
openssl pkey -in sa.key -pubout -out sa.pub
send_files {ca,etcd/ca,front-proxy-ca}.{crt,key} sa.{key,pub} | seal
