# shellcheck shell=bash
# What a master's own API server says about the Nodes and the pod network, for `npm run status` and `npm run verify`.
# Prints lines with fields separated by tabs:
#   node NAME KUBELET-VERSION CORDONED LABELS TAINTS CONDITION…
#   node-detail NAME KEYS-OF-ANNOTATIONS WHY-IT-IS-NOT-READY CREATED LAST-HEARTBEAT EXCLUDED-BY POD-RANGE
#                     EXCLUDED-BY has the field managers of the label exclude-from-external-load-balancers
#   workload PART KIND NAMESPACE NAME DESIRED READY SELECTOR
#                     PART is addon, proxy, dns, policies or other. Any DaemonSet on the hosts' network that mounts /etc/cni/net.d is
#                     a part of the add-on, whoever has installed it. So is the agent of flannel, Calico or Cilium
#   pod NAMESPACE/WORKLOAD NAME NODE ready|unready|ending CREATED REASON
#   refused NAMESPACE NAME MESSAGE   a DaemonSet or ReplicaSet could not create a pod. Only if a workload above lacks one
#   sandbox NAMESPACE/POD NODE CREATED MESSAGE   a pod that has failed to get its network, and still has no address
#   storage …         claims, and what explains their state: see claims.template
#   fact KEY VALUE    dns-service, dns-endpoint, proxy-settings, cilium-replaces-proxy, cni-file, policies (their number),
#                     other-policy-agent, without-queue (Nodes), and pod-network: read or unread

templates=$(dirname "${BASH_SOURCE[0]}")
. "$templates/../lib/node/manifests.sh"

# ask_own_api_server SECONDS ARGUMENT…: runs kubectl.
ask_own_api_server() {
  timeout "$1" kubectl --kubeconfig /etc/kubernetes/admin.conf --server "https://127.0.0.1:$(api_server_port)" --tls-server-name kubernetes "${@:2}"
}

# list_nodes SECONDS
list_nodes() { ask_own_api_server "$1" get nodes --output "go-template-file=$templates/nodes.template"; }

# tell_pod_network NODES SECONDS: NODES is what list_nodes has printed. All queries together may take that long.
tell_pod_network() {
  local lines deadline=$((SECONDS + $2))
  if lines=$(pod_network "$(grep -c $'^node\t' <<<"$1")"); then
    printf '%s\nfact\tpod-network\tread\n' "$lines"
  else
    printf 'fact\tpod-network\tunread\n'
  fi
}

pod_network() {
  local daemon_sets workloads namespace
  daemon_sets=$(list_workloads daemonsets --all-namespaces | mark_agents) || return
  workloads=$daemon_sets$'\n'$(list_workloads deployments,services,endpointslices --namespace kube-system) || return
  echo "$workloads"
  while read -r namespace; do
    list_workloads deployments --namespace "$namespace" || return
  done < <(awk -F '\t' '$2 == "addon" && $4 != "kube-system" && !seen[$4]++ { print $4 }' <<<"$daemon_sets")
  list_pods "$1" <<<"$workloads" || return
  list_failed_sandboxes || return
  tell_policies <<<"$daemon_sets" || return
  awk -F '\t' '$2 == "proxy" && $6 > 0 { exit 1 }' <<<"$daemon_sets" && { tell_proxy_settings || return; }
  printf 'fact\tcni-file\t%s\n' "$(find /etc/cni/net.d -maxdepth 1 -regex '.*\.\(conf\|conflist\|json\)' -printf '%f\n' | sort | sed -n 1p)"
}

# ask_in_time ARGUMENT…: runs kubectl until the deadline of tell_pod_network.
ask_in_time() {
  local left=$((deadline - SECONDS))
  [ "$left" -gt 0 ] && ask_own_api_server "$left" "$@"
}

# The agents of config/networkAddons.ts may be set to mount another folder.
mark_agents() { awk -F '\t' -v OFS='\t' '$5 ~ /^(kube-flannel-ds|calico-node|cilium)$/ { $2 = "addon" } 1'; }

list_workloads() { ask_in_time get "$@" --output "go-template-file=$templates/workloads.template"; }

# list_pods NUMBER-OF-NODES: lists the pods of those workloads on stdin that lack one. So a healthy cluster lists none.
list_pods() {
  local part kind namespace name desired ready selector
  while IFS=$'\t' read -r _ part kind namespace name desired ready selector; do
    [[ $part =~ ^(addon|proxy|dns|policies)$ && $desired != 0 && -n $selector ]] || continue
    [[ $ready != "$desired" || ($part != dns && $ready != "$1") ]] || continue
    ask_in_time get pods --namespace "$namespace" --selector "${selector%,}" --field-selector status.phase!=Failed,status.phase!=Succeeded \
      --output "go-template-file=$templates/pods.template" | sed "s#^#pod\t$namespace/$name\t#" || return
    ask_in_time get events --namespace "$namespace" --field-selector reason=FailedCreate --sort-by .lastTimestamp \
      --output 'jsonpath={range .items[*]}refused{"\t"}{.involvedObject.namespace}{"\t"}{.involvedObject.name}{"\t"}{.message}{"\n"}{end}' || return
  done
}

# Events outlive their cause by an hour.
list_failed_sandboxes() {
  local events
  events=$(ask_in_time get events --all-namespaces --field-selector reason=FailedCreatePodSandBox --sort-by .lastTimestamp \
    --output 'jsonpath={range .items[*]}{.involvedObject.uid}{"\t"}{.message}{"\n"}{end}') || return
  [ -n "$events" ] || return 0
  ask_in_time get pods --all-namespaces --field-selector status.phase=Pending,status.podIP= \
    --output 'jsonpath={range .items[*]}{.metadata.uid}{"\t"}{.metadata.namespace}/{.metadata.name}{"\t"}{.spec.nodeName}{"\t"}{.metadata.creationTimestamp}{"\n"}{end}' \
    | awk -F '\t' -v OFS='\t' 'NR == FNR { said[$1] = $2; next } said[$1] ~ /network/ { print "sandbox", $2, $3, $4, said[$1] }' <(echo "$events") -
}

# Counts the NetworkPolicies, except that of `verify`. If the agent among the workloads on stdin lacks a pod, tells where its init
# container has found no support in the kernel (components/addons/policyAgent.ts).
tell_policies() {
  local names exits
  if awk -F '\t' '$2 == "policies" && $6 != $7 { found = 1 } END { exit !found }'; then
    exits=$(ask_in_time get pods --namespace kube-flannel --selector app=kube-network-policies --output \
      'jsonpath={range .items[*]}{.spec.nodeName} {.status.initContainerStatuses[0].state.terminated.exitCode} {.status.initContainerStatuses[0].lastState.terminated.exitCode}{"\n"}{end}') || return
    printf 'fact\twithout-queue\t%s\n' "$(awk '$2 == 1 { print $1 }' <<<"$exits" | paste -sd ' ')"
  fi
  names=$(ask_in_time get networkpolicies --all-namespaces --selector '!kubeadm-ha/verify' --output name) || return
  printf 'fact\tpolicies\t%s\n' "$(wc -w <<<"$names")"
}

# Tells whether a cluster lacks kube-proxy on purpose. Source: https://docs.cilium.io/en/stable/network/kubernetes/kubeproxy-free/
tell_proxy_settings() {
  ask_in_time get configmaps --namespace kube-system kube-proxy cilium-config --ignore-not-found --output 'go-template=
    {{- range .items}}fact{{"\t"}}
      {{- if eq .metadata.name "kube-proxy"}}proxy-settings{{"\t"}}present
      {{- else}}cilium-replaces-proxy{{"\t"}}{{index .data "kube-proxy-replacement"}}{{end}}{{"\n"}}
    {{- end}}'
}

# tell_claims SECONDS: a cluster without claims costs one query. Prints nothing unless the objects can be listed.
tell_claims() {
  local claims others events waiting phases=status.phase=Pending deadline=$((SECONDS + $1))
  claims=$(list_storage persistentvolumeclaims) && [ -n "$claims" ] || return 0
  others=$(list_storage persistentvolumes,storageclasses) || return 0
  events=$(list_storage events --field-selector type=Warning --sort-by .lastTimestamp) || true
  # A pod whose node has returned with an empty disk stays Running. Listing all pods takes long, so it needs such an event.
  if [[ $events == *@(mkdir|MountVolume)* ]]; then phases=status.phase!=Failed,status.phase!=Succeeded; fi
  waiting=$(list_storage pods --field-selector "$phases") || return 0
  printf '%s\n' "$claims" "$others" "$waiting" "$events"
}

list_storage() { ask_in_time get "$@" --all-namespaces --output "go-template-file=$templates/claims.template"; }
