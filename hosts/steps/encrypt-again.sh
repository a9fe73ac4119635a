# encrypt-again PHASE RESOURCE…: waits until all API servers use the present keys for data in etcd. Then writes all objects
# again that are encrypted with a different key. PHASE only makes changes visible in the plan.
# Source: https://kubernetes.io/docs/tasks/administer-cluster/encrypt-data/#ensure-all-secrets-are-encrypted
set -euo pipefail
. "$STEP_LIB/control-plane/encrypted-objects.sh"
. "$STEP_LIB/control-plane/encryption.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/annotations.sh"
. "$STEP_LIB/node/kubectl.sh"
. "$STEP_LIB/node/manifests.sh"
. /etc/kubeadm-ha/host.conf

# API servers report the digest of the file that they have read last.
all_use_present_keys() {
  local address addresses metrics digest
  digest=$(digest_of "$encryption")
  addresses=$(kube --request-timeout=10s get endpointslices --namespace default --selector kubernetes.io/service-name=kubernetes \
    --output 'jsonpath={range .items[*].endpoints[*]}{.addresses[0]}{"\n"}{end}')
  [ -n "$addresses" ] || return 1
  for address in $addresses; do
    metrics=$(kube --server "https://$address:$(api_server_port)" --request-timeout=60s get --raw /metrics) || return 1
    [[ $metrics == *"apiserver_encryption_config_controller_last_config_info{"*"hash=\"sha256:$digest\""* ]] || return 1
  done
}

encrypt() {
  write_all_with "$(first_key_in "$encryption")" "$1" \
    || die "some $1 are still written with a previous key, in the namespaces $(paste -sd ' ' <<<"$stale_namespaces")" "$STEP_LOG on this host says what refuses the writes, such as an admission webhook; fix that, then run 'pulumi up' again"
}

receive_files
wait_for_api_server "$(step_kubeconfig)"
wait_until 180 "all API servers have read their new encryption keys" all_use_present_keys
for resource in "${@:2}"; do encrypt "$resource"; done
annotate "$completed_annotation=$(digest_of "$encryption")" "$keys_annotation=$(first_key_in "$encryption")"
remove_identity
say "all ${*:2} in etcd are written with $(first_key_in "$encryption" | sed 's/identity/no key/')"
