#!/usr/bin/env bash
# upgrade.sh: upgrades the cluster of create.sh to VERSION, one node after another. All hosts get the new images first.
# lib.sh describes the variables.
# Source: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-upgrade/, upgrading-linux-nodes
set -euo pipefail
. "$(dirname "$(readlink -f "$0")")/lib.sh"

stage() {
  local images=images/node.tar
  [[ $1 != m* ]] || images+=" images/master.tar"
  step "$1" stage on "$1" "cd $BUNDLE && cut -c 67- SHA256SUMS | xargs openssl dgst -sha256 -r | tr '*' ' ' | cmp - SHA256SUMS && for image in $images; do ctr --namespace k8s.io images import --local \$image; done"
}

# maintain HOST apply|node: upgrades the node. kubelet restarts the static pods, so the next node waits for them.
maintain() {
  local host=$1 arguments='node'
  [ "$2" = node ] || arguments="apply v$VERSION --yes"
  on "$host" "install -m 0755 $BUNDLE/bin/kubeadm /usr/local/bin/ && kubeadm upgrade $arguments --ignore-preflight-errors=SystemVerification" \
    && kubectl drain "$host" --ignore-daemonsets --delete-emptydir-data \
    && on "$host" "install -m 0755 $BUNDLE/bin/kube{let,ctl} /usr/local/bin/ && systemctl daemon-reload && systemctl restart kubelet" \
    && kubectl wait --for="jsonpath={.status.nodeInfo.kubeletVersion}=v$VERSION" --timeout=180s "node/$host" \
    && { [[ $host != m* ]] || on "$host" 'until curl --insecure --fail --silent https://127.0.0.1:6443/readyz; do sleep 1; done'; } \
    && kubectl wait --for=condition=Ready --timeout=180s "node/$host" \
    && kubectl uncordon "$host"
}

# An API server that has just started can refuse a request.
kubectl() {
  local attempt
  for attempt in 1 2 3 4 5; do
    ! on m1 kubectl --kubeconfig /etc/kubernetes/admin.conf "$@" || return 0
    sleep "$attempt"
  done
  return 1
}

staging=()
for host in m1 m2 m3 w1 w2; do
  stage "$host" &
  staging+=("$!")
done
all "${staging[@]}"
step m1 maintain maintain m1 apply
for host in m2 m3 w1 w2; do step "$host" maintain maintain "$host" node; done
