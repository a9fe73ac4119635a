# shellcheck shell=bash
# The way back from an upgrade that has stopped. Kubernetes does not support the downgrade of a cluster, but API servers
# of two minor versions can run beside each other. So a master can return to the version that another one still runs.
# With upgrade.rollBackFrom, the first master may also go back alone, after the workers and kube-proxy.
# Source: https://kubernetes.io/releases/version-skew-policy/

[[ -v lib_way_back ]] && return
readonly lib_way_back=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/version.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/kubectl.sh"
. "$STEP_LIB/packages/node-upgrade.sh"

can_go_back() { has_joined && { is_taken_back || { goes_back && another_master_is_older; }; }; }

# Prints a line if the upgrade to another version has begun on this master and has not ended. If the engine was killed
# meanwhile, Pulumi's state has the previous inputs of its step `maintain`, which would not run again. So this line is
# passed to that step (components/nodes/joiningMaster.ts). The time makes it differ from that of an earlier way back.
report_reversal() {
  if upgrade_begun && [ "$(begun_version)" != "$KUBERNETES_VERSION" ]; then echo "reversed=$(date --utc +%FT%TZ)"; fi
}

# Called before a step receives an identity, so it uses the administrator's kubeconfig on this host.
another_master_is_older() {
  local masters
  masters=$(kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=30s get nodes --selector node-role.kubernetes.io/control-plane \
    --output 'jsonpath={range .items[*]}{.metadata.name} {.status.nodeInfo.kubeletVersion}{"\n"}{end}' 2>>"$STEP_LOG") || return 1
  grep -v "^$NODE_NAME " <<<"$masters" | grep " v$KUBERNETES_VERSION\$" >/dev/null
}

require_begun_rollback() {
  [ -e "$rollback_marker" ] || die "the rollback from Kubernetes $ROLL_BACK_FROM has not been rehearsed" \
    "run 'pulumi up' without --target. If an upgrade is unfinished, set kubernetesVersion to $ROLL_BACK_FROM and finish it first"
}

# Asks the cluster, because the state does not know every node.
refuse_newer_clients() {
  local workers name version
  workers=$(kube --request-timeout=30s get nodes --selector '!node-role.kubernetes.io/control-plane' \
    --output 'jsonpath={range .items[*]}{.metadata.name} {.status.nodeInfo.kubeletVersion}{"\n"}{end}' 2>>"$STEP_LOG") \
    || die "the API server at $ENDPOINT does not list the nodes"
  workers=$(while read -r name version; do ! is_way_back "${version#v}" "$KUBERNETES_VERSION" || echo "$name ($version)"; done <<<"$workers" | paste -sd ' ')
  [ -z "$workers" ] || die "kubelet must not be newer than an API server, and these nodes still have a newer one than $KUBERNETES_VERSION: $workers" \
    "run 'pulumi up' without --target. Remove the nodes that the stack file does not have, or give them $KUBERNETES_VERSION by hand"
  within_or_log 60 kube_proxy_is_back daemonsets .spec.template \
    || die "kube-proxy must not be newer than an API server, and its DaemonSet still has version $ROLL_BACK_FROM" "run 'pulumi up' without --target"
  # Its rollout may need the older kubelet on the masters.
  waiting_until "kube-proxy has gone back on all nodes" within_or_log 180 kube_proxy_is_back pods '' \
    || say "warning: some pods of kube-proxy still have version $ROLL_BACK_FROM; 'kubectl --namespace kube-system get pods --selector k8s-app=kube-proxy --output wide' shows them"
}

# kube_proxy_is_back RESOURCE PATH-OF-POD: a deleted pod does not count, because it stays while its kubelet does not run.
kube_proxy_is_back() {
  local images
  images=$(in_system get "$1" --selector k8s-app=kube-proxy --output "jsonpath={range .items[*]}{$2.spec.containers[*].image} {.metadata.deletionTimestamp}{\"\\n\"}{end}") \
    && [[ $images$'\n' != *":v$ROLL_BACK_FROM "$'\n'* ]]
}
