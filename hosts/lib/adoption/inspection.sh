# shellcheck shell=bash
# Checks a master and its cluster before they are adopted, and names what prevents the adoption. Changes nothing.
# Settings: NODE_NAME, ADDRESS, KUBERNETES_VERSION, ENDPOINT, CONTAINERD_UPGRADE.

[[ -v lib_inspection ]] && return
readonly lib_inspection=1
. "$STEP_LIB/core/comparison.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/version.sh"
. "$STEP_LIB/etcd/etcd.sh"
. "$STEP_LIB/etcd/raft.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/kubeconfigs.sh"
. "$STEP_LIB/node/manifests.sh"

# Tests use a different folder.
readonly memory=/run/kubeadm-ha
readonly master_pki=$kubernetes/pki api_server_manifest=$kubernetes/manifests/kube-apiserver.yaml

# Runs kubectl with the host's own identity against its own API server, even if its kubeconfigs name a different one.
kube_here() {
  kubectl --kubeconfig "$kubernetes/admin.conf" --server "https://$(advertised_address):$(api_server_port)" --request-timeout=20s "$@" 2>>"$STEP_LOG"
}

advertised_address() { argument "$api_server_manifest" advertise-address; }

refuse_no_master() {
  local file missing=()
  for file in admin.conf kubelet.conf manifests/kube-apiserver.yaml pki/ca.crt; do
    if [ ! -s "$kubernetes/$file" ]; then missing+=("$kubernetes/$file"); fi
  done
  [ "${#missing[@]}" = 0 ] || die "this host is not a master that kubeadm created: ${missing[*]} is missing" \
    "'adopt: true' is for a master of a running cluster; check the host's address, or remove 'adopt: true' to create a new master"
}

refuse_other_layout() {
  local ca
  ca=$(argument "$api_server_manifest" client-ca-file)
  # Source: kubespray's default of kube_cert_dir
  [ "$ca" != /etc/kubernetes/ssl/ca.crt ] \
    || die "this cluster has kubespray's layout, which cannot be adopted: its PKI is in /etc/kubernetes/ssl$([ -s "$etcd_manifest" ] || echo ", and its etcd is no static pod of kubeadm")" \
      "create a new cluster, and move the workloads"
  [ -s "$etcd_manifest" ] || die "the etcd of this cluster is not on its masters ($etcd_manifest is missing)" \
    "only clusters whose masters run etcd can be adopted"
  [ "$(argument "$etcd_manifest" data-dir)" = /var/lib/etcd ] || die "etcd's data is in $(argument "$etcd_manifest" data-dir), and kubeadm-ha expects it in /var/lib/etcd" \
    "move it (etcd.local.dataDir in kubeadm's configuration, and --data-dir in $etcd_manifest), then run 'pulumi up' again"
  [ "$ca" = /etc/kubernetes/pki/ca.crt ] || die "the PKI of this cluster is not in kubeadm's default folder (the API server reads $ca)" \
    "clusters with a different certificatesDir cannot be adopted"
  refuse_other_port
  [ -z "$ADDRESS" ] || [ "$(advertised_address)" = "$ADDRESS" ] \
    || die "the API server of this host announces $(advertised_address), and the configuration says $ADDRESS" "set 'nodeIp: $(advertised_address)' on this host"
}

# Hosts join with certificates that the CA's key signs.
refuse_missing_key() {
  local name missing=()
  for name in ca front-proxy-ca etcd/ca; do
    if [ ! -s "$master_pki/$name.key" ]; then missing+=("$master_pki/$name.key"); fi
  done
  if [ ! -s "$master_pki/sa.key" ]; then missing+=("$master_pki/sa.key"); fi
  [ "${#missing[@]}" = 0 ] || die "the key of a CA is not on this master: ${missing[*]} is missing (kubeadm calls that an external CA)" \
    "put it there for the first 'pulumi up': Pulumi stores it, encrypted, and signs each node's identity with it. Without it, this cluster cannot be adopted; kubeadm's own ways (tokens, certificates that you sign) still work"
  for name in ca front-proxy-ca etcd/ca; do
    [ "$(grep -c 'BEGIN CERTIFICATE' "$master_pki/$name.crt")" = 1 ] \
      || die "$master_pki/$name.crt holds several certificates, as during a CA rotation" "finish the rotation first, so that one certificate is left"
    [ "$(openssl x509 -in "$master_pki/$name.crt" -noout -pubkey)" = "$(openssl pkey -in "$master_pki/$name.key" -pubout 2>>"$STEP_LOG")" ] \
      || die "$master_pki/$name.key is not the key of $master_pki/$name.crt" "put the matching key there"
  done
}

# Refuses expired certificates, because nothing of kubeadm works with them.
refuse_expired() {
  local file expired=()
  for file in "$master_pki"/*.crt "$master_pki"/etcd/*.crt; do
    openssl x509 -in "$file" -noout -checkend 0 >/dev/null || expired+=("$file")
  done
  [ "${#expired[@]}" = 0 ] || die "certificates have expired: ${expired[*]}" \
    "run 'kubeadm certs renew all' on this host, restart its static pods, then run 'pulumi up' again"
}

refuse_other_version() {
  local part version
  for part in kubelet kubeadm 'API server'; do
    version=$(version_of "$part") || die "the version of the $part on this host cannot be read" "start it; if it does not run, $(see_journal kubelet)"
    [ "$version" = "v$KUBERNETES_VERSION" ] || die "the $part of this host is $version, and the configuration says $KUBERNETES_VERSION" \
      "set kubernetesVersion to the running version, or first upgrade with kubeadm itself (kubernetes.io, Upgrading kubeadm clusters)"
  done
}

version_of() {
  case $1 in
    kubelet) kubelet --version | sed 's/^Kubernetes //' ;;
    kubeadm) kubeadm version --output short ;;
    'API server') kube_here get --raw /version | sed -n 's/^ *"gitVersion": "\(.*\)",*$/\1/p' | grep . ;;
  esac
}

refuse_other_node_name() {
  local name
  name=$(kubelet_name)
  [ "$name" = "$NODE_NAME" ] || die "this host is node ${name:-(kubelet has no certificate)} of its cluster, and the configuration calls it $NODE_NAME" \
    "a node keeps its name: call it ${name:-as the cluster does}"
}

# Prints a line per node: "NAME master|worker True|False|Unknown RUNTIME".
nodes() {
  local of='{range .items[*]}{.metadata.name} ROLE {.status.conditions[?(@.type=="Ready")].status} {.status.nodeInfo.containerRuntimeVersion}{"\n"}{end}'
  local label=node-role.kubernetes.io/control-plane
  kube_here get nodes --selector "$label" --output jsonpath="${of/ROLE/master}" \
    && kube_here get nodes --selector "!$label" --output jsonpath="${of/ROLE/worker}"
}

# listed ROLE NAME [adopted|new]: checks whether the configuration lists this node.
listed() { grep -qxF "$*" "$memory/nodes"; }

# judge_nodes: reads the output of `nodes` from stdin. Reports the workers, and refuses nodes that cannot be adopted as
# they are.
judge_nodes() {
  local name kind ready runtime workers=() others=()
  while read -r name kind ready runtime; do
    if [ "$kind" = master ] && ! listed master "$name" adopted; then
      die "$name is a master of this cluster, and the configuration does not say so" \
        "list all masters of the cluster with 'adopt: true', before the masters that will join it"
    fi
    if [ "$kind" = worker ] && ! listed worker "$name"; then
      others+=("$name")
      continue
    fi
    if [ "$kind" != master ]; then workers+=("$name"); fi
    [ "$ready" = True ] || die "node $name is not Ready" "'kubectl describe node $name' says why: fix that, or, if it is a worker, remove it from the configuration for now; then run 'pulumi up' again"
    [[ $runtime == containerd://* ]] || die "node $name runs its containers with ${runtime%%:*}, and kubeadm-ha needs containerd" \
      "change its container runtime first (kubernetes.io, Changing the Container Runtime on a Node), or remove the node from the configuration"
    [[ $runtime != containerd://[01].* || $CONTAINERD_UPGRADE == yes ]] || die "node $name runs ${runtime/:\/\// }, which is too old: this program needs containerd 2.0 or newer" \
      "set 'containerd: { upgrade: true }', and 'pulumi up' upgrades it, one node after another; or upgrade it yourself, after 'kubectl drain'"
  done
  say "workers of the cluster: ${workers[*]:-none listed}${others[*]:+; not listed: ${others[*]}}"
}

refuse_unhealthy_etcd() {
  probe_members || die "etcd does not answer" "$(see_log etcd)"
  await_healthy_members 0 || die "the etcd member of $(voter_names dead) does not answer" "switch its host on, or run 'systemctl restart kubelet' there; if it will not come back, remove it on this host with '$etcdctl_command member remove ID' ('member list' shows the ID); then run 'pulumi up' again"
}

# Prints the cluster's ClusterConfiguration as a file that kubeadm accepts on this host.
stored_configuration() {
  printf '%s\n' 'apiVersion: kubeadm.k8s.io/v1beta4' 'kind: InitConfiguration' \
    "nodeRegistration: {name: $NODE_NAME, criSocket: unix:///run/containerd/containerd.sock}" \
    "localAPIEndpoint: {advertiseAddress: $(advertised_address), bindPort: $(api_server_port)}" ---
  config_map kubeadm-config ClusterConfiguration
}

# Prints the cluster's ClusterConfiguration, in the current version of kubeadm's API.
present_cluster_configuration() {
  stored_configuration >"$memory/present.yaml" || return 1
  kubeadm config migrate --old-config "$memory/present.yaml" 2>>"$STEP_LOG" | document ClusterConfiguration
}

# has_config_map NAMESPACE NAME
has_config_map() {
  local found
  found=$(kube_here --namespace "$1" get configmap "$2" --ignore-not-found --output name) || die "the ConfigMap $2 in $1 cannot be read"
  [ -n "$found" ]
}

# config_map NAME KEY: prints an entry of a ConfigMap in kube-system.
config_map() { kube_here --namespace kube-system get configmap "$1" --output jsonpath="{.data['${2//./\\.}']}" && echo; }

refuse_old_configuration() {
  local version
  version=$(config_map kubeadm-config ClusterConfiguration | sed -n 's,^apiVersion: kubeadm.k8s.io/,,p')
  case $version in
    v1beta4) return ;;
    v1beta3) if [ "$(minor_of "$KUBERNETES_VERSION")" -lt 37 ]; then return; fi ;;
    '') die "the cluster has no ClusterConfiguration (ConfigMap kubeadm-config in kube-system)" \
      "if the cluster was created with kubeadm, 'kubeadm init phase upload-config kubeadm --config FILE' restores it" ;;
  esac
  die "the ClusterConfiguration of this cluster has version $version, which kubeadm $KUBERNETES_VERSION cannot read" \
    "run 'kubeadm config migrate' with an older kubeadm, then 'kubeadm init phase upload-config kubeadm --config FILE'"
}

# compare WANTED: compares kubeadm's configuration for `kubeadm init` with the one of the cluster. kubeadm fills in its
# defaults on both sides.
compare() {
  local folder=$memory kind key name prefix
  present_cluster_configuration | as_json | settings clusterConfiguration >"$folder/has" || die "kubeadm cannot read the cluster's ClusterConfiguration"
  kubeadm config migrate --old-config "$1" 2>>"$STEP_LOG" | document ClusterConfiguration | as_json | settings clusterConfiguration >"$folder/cluster-wants" \
    || die "kubeadm cannot read the configured settings"
  cp "$folder/cluster-wants" "$folder/wants"
  kubeadm config print init-defaults --component-configs KubeletConfiguration,KubeProxyConfiguration >"$folder/defaults.yaml" 2>>"$STEP_LOG" \
    || die "kubeadm cannot print its defaults"
  while read -r kind name key prefix; do
    if ! config_map "$name" "$key" >"$folder/live.yaml"; then
      { [ "$name" = kube-proxy ] && ! has_config_map kube-system "$name"; } || die "the ConfigMap $name in kube-system cannot be read"
      say "the cluster has no kube-proxy from kubeadm, and gets none"
      continue
    fi
    as_json <"$folder/live.yaml" | settings "$prefix" | not_derived >>"$folder/has"
    document "$kind" <"$folder/defaults.yaml" | as_json | settings "$prefix" | not_derived | known_to "$folder/has" >"$folder/defaults"
    {
      document "$kind" <"$1" | as_json | settings "$prefix"
      derived "$prefix" <"$folder/cluster-wants"
    } | or_else "$folder/defaults" >>"$folder/wants"
  done <<'END'
KubeletConfiguration kubelet-config kubelet kubeletConfiguration
KubeProxyConfiguration kube-proxy config.conf kubeProxyConfiguration
END
  LC_ALL=C sort -o "$folder/has" "$folder/has"
  LC_ALL=C sort -o "$folder/wants" "$folder/wants"
  differences "$folder/has" "$folder/wants" >"$folder/differences"
  judge_differences <"$folder/differences"
}

# known_to FILE: prints the settings on stdin that FILE has too. A changed default of a missing setting is no
# difference.
known_to() { awk -F'\t' 'NR == FNR { known[$1]; next } $1 in known' "$1" -; }

# Leaves out the settings that kubeadm derives from other settings or from the host.
not_derived() { grep -v -e '^kubeletConfiguration\.clusterDNS' -e '^kubeletConfiguration\.resolvConf' || true; }

# derived PREFIX: prints the settings that kubeadm derives from the configured ClusterConfiguration.
derived() {
  local of=clusterConfiguration.networking
  case $1 in
    kubeletConfiguration) sed -n "s/^$of.dnsDomain\t/$1.clusterDomain\t/p" ;;
    kubeProxyConfiguration) sed -n "s/^$of.podSubnet\t/$1.clusterCIDR\t/p" ;;
  esac
}
