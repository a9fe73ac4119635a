words=() kubeconfig='' server='' output='' selector='' file='' ignores_missing=no validates=yes
while [ $# -gt 0 ]; do
  case $1 in
    --kubeconfig | --server | --output | --selector) printf -v "${1#--}" %s "$2" && shift ;;
    --filename) file=$2 && shift ;;
    --namespace | --tls-server-name) shift ;;
    --ignore-not-found) ignores_missing=yes ;;
    --validate=false) validates=no ;;
    --request-timeout=*) ;;
    --) break ;;
    *) words+=("$1") ;;
  esac
  shift
done

# Prints fields of a manifest, which has only the recorded lines. Its image tells the pod's name.
print_local() {
  case $output in
    go-template=*.volumeMounts*) describe_container "$file" ;;
    *'.metadata.name}'*) sed -n 's#^ *image: .*/\(.*\):.*#Pod kube-system/\1#p' "$file" ;;
    *'.containers['*'].image}') sed -n 's/^ *image: //p' "$file" ;;
    *'.containers['*'].command[*]}'*) basename "$file" .yaml && sed -n 's/^ *- --/--/p' "$file" ;;
    *.volumes* | *.env* | *.featureGates*) ;;
    *) unknown ;;
  esac
}

# kubeconfig_field NAME: sets `value`, from YAML or JSON.
kubeconfig_field() { [[ $(<"$kubeconfig") =~ $1\"?:\ *\"?([^\"[:space:]]+) ]] && value=${BASH_REMATCH[1]}; }

find_node() {
  about "$1"
  if read -r role version 2>/dev/null <"$cluster/nodes/$1"; then return; fi
  if [ "$ignores_missing" = yes ]; then reply node-ignored; else reply node-not-found; fi
}

node_field() {
  case $1 in
    'range .items[*]' | '"\n"' | end) ;;
    .metadata.name) echo "$name" ;;
    .status.addresses*InternalIP*) echo "$address" ;;
    .status.nodeInfo.machineID) answer node-machine ;;
    .status.nodeInfo.kubeletVersion) answer node-version ;;
    .status.nodeInfo.bootID) if [ -e "$cluster/registered/$name" ]; then cat "$SANDBOX/$name/proc/sys/kernel/random/boot_id"; fi ;;
    .spec.podCIDR) answer node-network ;;
    .spec.unschedulable) if [ -e "$cluster/cordons/$name" ]; then answer node-cordoned; else answer node-open; fi ;;
    # "Unknown" cannot be recorded in a healthy cluster.
    .status.conditions*Ready*) if ! kubelet_runs "$name"; then echo Unknown; elif [ -e "$cluster/no-network/$name" ]; then echo False; else answer node-ready; fi ;;
    *) unknown ;;
  esac
}

print_node() {
  local line=${output#jsonpath=}
  if [[ $output != jsonpath=* ]]; then answer node-name && return; fi
  if [ "$line" = '{.metadata.annotations.kubeadm-ha/workloads}' ]; then
    [ ! -e "$cluster/workloads/$name" ] || cat "$cluster/workloads/$name"
    return
  fi
  while [[ $line =~ \{([^}]*)\} ]]; do line=${line/"${BASH_REMATCH[0]}"/$(node_field "${BASH_REMATCH[1]}")}; done
  echo "$line"
}

print_nodes() {
  local node
  for node in "$cluster"/nodes/*; do
    find_node "${node##*/}"
    case $selector/$role in /* | !*/worker | [^!]*/master) print_node ;; esac
  done
}

print_etcd_pods() {
  local node
  for node in "$cluster"/nodes/*; do
    name=${node##*/}
    if [ -e "$SANDBOX/$name/etc/kubernetes/manifests/etcd.yaml" ]; then answer etcd-pod; fi
  done
}

delete_node() { find_node "$1" && rm -f "$cluster"/{nodes,cordons}/"$1"; }

if [ "${words[1]:-}" = --local ]; then print_local && exit; fi
[ -e "$kubeconfig" ] || reply no-kubeconfig
if [[ ${words[*]} == 'config view'* && $output =~ ([a-z-]+)\}$ ]]; then
  if kubeconfig_field "${BASH_REMATCH[1]}"; then echo "$value"; fi
  exit
fi
{ kubeconfig_field server && api_serves "${server:-$value}"; } || reply api-refused
# Source: the error on the emulated master of virtualMaster.test.ts
if [[ $validates == yes && -f $file ]] && grep -qE 'kind"?: ?"?List' "$file"; then
  echo "error: error validating \"$file\": error validating data: Get \"$value/openapi/v2?timeout=30s\": context deadline exceeded" >&2
  exit 1
fi

case "${words[*]}" in
  'get --raw /readyz') reply api-ready ;;
  'get node '*) find_node "${words[2]}" && print_node ;;
  'get nodes') print_nodes ;;
  'cordon '*) find_node "${words[1]}" && : >"$cluster/cordons/$name" ;;
  'drain '*) find_node "${words[1]}" && : >"$cluster/cordons/$name" && [ ! -e "$cluster/budget" ] ;;
  'uncordon '*) find_node "${words[1]}" && rm -f "$cluster/cordons/$name" ;;
  'delete node '*) delete_node "${words[2]}" ;;
  'delete node/'*) for node in "${words[@]:1}"; do delete_node "${node#*/}"; done ;;
  'get pods' | 'get daemonsets')
    if [ "$selector" != k8s-app=kube-proxy ]; then print_etcd_pods; elif [ -e "$cluster/kube-proxy.${words[1]}" ]; then cat "$cluster/kube-proxy.${words[1]}"; fi
    ;;
  'get pods --all-namespaces '*) [ ! -e "$cluster/budget" ] || echo 'uid|ReplicaSet|shop/web|' ;;
  'exec etcd-'*)
    HOST=${words[1]#etcd-}
    kubelet_runs "$HOST" || reply no-container
    . "$SANDBOX/standIns/etcd.sh" "${@:2}"
    ;;
  'get configmap kubeadm-config') version=$(<"$cluster/version") reply cluster-configuration ;;
  'get configmap kubelet-config')
    answer kubelet-settings
    if [ -e "$cluster/resolv-conf" ]; then echo "resolvConf: $HOST_ROOT/$(<"$cluster/resolv-conf")"; fi
    ;;
  'get configmap/kubeadm-config '*) version=$(<"$cluster/version") reply objects ;;
  'get clusterrolebinding kubeadm-ha:administrators') [ ! -e "$cluster/administrators" ] || cat "$cluster/administrators" ;;
  apply) grep -om 1 'kubeadm-ha:administrators-[0-9]*' "$file" >"$cluster/administrators" ;;
  'apply '*) sed -n 's/^ *kubernetesVersion: v//p' "$file" >"$cluster/version" ;;
  'get deployment coredns') reply coredns ;;
  'get namespace kube-system') reply no-annotation ;;
  # No cluster here has `users`. For an empty selection, kubectl succeeds. Source: k8s.io/kubectl, pkg/cmd/get and pkg/cmd/delete
  'get rolebindings,clusterrolebindings '* | 'delete rolebindings,clusterrolebindings '*) ;;
  # Objects that are not simulated.
  'get --raw /metrics' | 'get persistentvolumes' | 'get configmap/cluster-info' | 'get clusterroles.'*) ;;
  'patch deployment coredns '* | 'delete secret '*) ;;
  *) unknown ;;
esac
