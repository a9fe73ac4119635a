# shellcheck shell=bash
# Updates CoreDNS and kube-proxy on all nodes but the paused ones. Those may lack the new images, and a DaemonSet's rolling update
# does not get past a node that is off. kubeadm's own manifests come back with the end of the last pause.
# Source: https://kubernetes.io/docs/tasks/manage-daemon/update-daemon-set/ (OnDelete)

[[ -v lib_paused_nodes ]] && return
readonly lib_paused_nodes=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/kubectl.sh"

# Has a name in each line. It exists only if a worker is paused.
readonly paused_nodes=/run/kubeadm-ha/paused-nodes
# Of a pod template that leaves paused nodes out.
readonly pause_annotation=kubeadm-ha/beside-paused-nodes

# Prints the patch with which a DaemonSet replaces no pod by itself. It differs when a pause ends, because that node's pod is outdated.
rollout_beside_paused() {
  local digest
  digest=$(sha256sum <"$paused_nodes" | cut -c 1-16)
  echo "{\"spec\":{\"updateStrategy\":{\"type\":\"OnDelete\"},\"template\":{\"metadata\":{\"annotations\":{\"$pause_annotation\":\"$digest\"}}}}}"
}

# kube_proxies ANNOTATION: prints "NODE,POD,True|False,VALUE" for each pod of kube-proxy that stays, on a node that is not paused.
kube_proxies() {
  in_system get pods --selector k8s-app=kube-proxy --output \
    "jsonpath={range .items[*]}{.spec.nodeName},{.metadata.name},{.status.conditions[?(@.type==\"Ready\")].status},{.metadata.annotations.$1},{.metadata.deletionTimestamp}{\"\\n\"}{end}" \
    | awk -F, 'NR == FNR { paused[$1]; next } !($1 in paused) && $5 == ""' "$paused_nodes" -
}

# replace_kube_proxies ANNOTATION VALUE: replaces the pods that lack it, a tenth at a time. A node keeps its rules meanwhile.
replace_kube_proxies() {
  local pods batch
  while true; do
    pods=$(kube_proxies "$1" 2>>"$STEP_LOG") || die "the pods of kube-proxy cannot be read from the API server at $ENDPOINT"
    batch=$(awk -F, -v digest="$2" -v size=$((($(wc -l <<<"$pods") + 9) / 10)) 'NF && $4 != digest && count++ < size' <<<"$pods")
    [ -n "$batch" ] || return 0
    # shellcheck disable=SC2046  # one word for each pod
    run in_system delete pods --wait=false $(cut -d, -f2 <<<"$batch") || die "the pods of kube-proxy could not be deleted"
    waiting_until "kube-proxy has restarted on the next nodes" within 180 have_new_kube_proxy "$1" "$2" "$(cut -d, -f1 <<<"$batch")" \
      || die "the new kube-proxy does not become ready on $(cut -d, -f1 <<<"$batch" | paste -sd ' ')" \
        "'kubectl --namespace kube-system describe pods --selector k8s-app=kube-proxy' says why: correct that, then run 'pulumi up' again"
  done
}

# have_new_kube_proxy ANNOTATION VALUE NODES: only Ready nodes count. One that was paused may need its own step first.
have_new_kube_proxy() {
  local finished nodes waiting
  finished=$(kube_proxies "$1" | awk -F, -v digest="$2" '$3 == "True" && $4 == digest { print $1 }') || return 1
  nodes=$(in_system get nodes --output 'jsonpath={range .items[*]}{.metadata.name} {.status.conditions[?(@.type=="Ready")].status}{"\n"}{end}') || return 1
  waiting=$(sed -n 's/ True$//p' <<<"$nodes" | grep -xFf <(echo "$3") | grep -vxFf <(echo "$finished"))
  [ -z "$waiting" ]
}

has_own_rollout() {
  local strategy
  strategy=$(in_system get daemonset kube-proxy --output 'jsonpath={.spec.updateStrategy.type}' 2>>"$STEP_LOG") || die "the DaemonSet kube-proxy cannot be read"
  [ "$strategy" = OnDelete ]
}

keep_coredns_off_paused() {
  local terms
  terms="[{\"matchExpressions\":[{\"key\":\"kubernetes.io/hostname\",\"operator\":\"NotIn\",\"values\":[$(sed 's/.*/"&"/' "$paused_nodes" | paste -sd ,)]}]}]"
  run in_system patch deployment coredns --patch "{\"spec\":{\"template\":{\"metadata\":{\"annotations\":{\"$pause_annotation\":\"yes\"}},
    \"spec\":{\"affinity\":{\"nodeAffinity\":{\"requiredDuringSchedulingIgnoredDuringExecution\":{\"nodeSelectorTerms\":$terms}}}}}}}" \
    || die "CoreDNS could not be kept off the paused workers"
}
