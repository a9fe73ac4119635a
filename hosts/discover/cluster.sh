#!/usr/bin/env bash
# Reads a running kubeadm cluster on one of its masters (`init --from`). Changes nothing.
# Prints lines with fields separated by tabs: what prevents the adoption, as findings of lib/core/finding.sh, and
#   address ADDRESS   that the API server announces
#   port PORT
#   version VERSION
#   node NAME master|worker READY RUNTIME VERSION ADDRESSES TAINTS-AS-JSON
#   cluster LINE      of the ClusterConfiguration
#   kubelet LINE      of the KubeletConfiguration
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
readonly here
# kubectl keeps a cache in $HOME.
export HOME=$here LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
export STEP_LIB=$here/../lib STEP_NAME=discover STEP_LOG=$here/log ADDRESS=''
unset {http,https,all,no}_proxy {HTTP,HTTPS,ALL,NO}_PROXY
. "$STEP_LIB/adoption/inspection.sh"
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/core/own-tools.sh"
use_own_tools "$here/tools"

# The refusals of the inspection become findings. Each runs in a subshell, so that one does not hide the others.
die() {
  finding red "$1" "${2:-}"
  exit 1
}
say() { finding yellow "$*"; }

refuse_missing_tools() {
  command -v crictl >/dev/null || die "crictl is missing" "install the package cri-tools from the Kubernetes repository"
  command -v openssl >/dev/null || die "openssl is missing" "install it"
}

# Without this, etcdctl would start a container.
refuse_stopped_etcd() { etcd_runs || die "etcd does not run on this host" "$(see_log etcd)"; }

tell_nodes() {
  local label=node-role.kubernetes.io/control-plane
  local of='{range .items[*]}node{"\t"}{.metadata.name}{"\t"}ROLE{"\t"}{.status.conditions[?(@.type=="Ready")].status}{"\t"}'
  of+='{.status.nodeInfo.containerRuntimeVersion}{"\t"}{.status.nodeInfo.kubeletVersion}{"\t"}{.status.addresses[?(@.type=="InternalIP")].address}'
  of+='{"\t"}{.spec.taints}{"\n"}{end}'
  kube_here get nodes --selector "$label" --output jsonpath="${of/ROLE/master}" \
    && kube_here get nodes --selector "!$label" --output jsonpath="${of/ROLE/worker}"
}

unreadable() { die "the API server does not answer with $kubernetes/admin.conf: $(tail -n 1 "$STEP_LOG")" "$(see_log kube-apiserver)"; }

read_cluster() {
  [ -s "$api_server_manifest" ] || die "this host is not a master that kubeadm created: $api_server_manifest is missing" "name a master with --from"
  ! has_joined || die "this host is node $(marked_name) of a cluster that kubeadm-ha manages already" "use the stack that has it"
  refuse_no_master
  refuse_missing_tools
  (refuse_other_layout) || return 0
  (refuse_missing_key) || true
  refuse_expired
  KUBERNETES_VERSION=$(version_of 'API server') || unreadable
  KUBERNETES_VERSION=${KUBERNETES_VERSION#v}
  printf 'address\t%s\nport\t%s\nversion\t%s\n' "$(advertised_address)" "$(api_server_port)" "$KUBERNETES_VERSION"
  (refuse_other_version) || true
  (refuse_stopped_etcd && refuse_unhealthy_etcd) || true
  refuse_old_configuration
  tell_nodes || unreadable
  config_map kubeadm-config ClusterConfiguration | sed 's/^/cluster\t/' || unreadable
  config_map kubelet-config kubelet | sed 's/^/kubelet\t/' || unreadable
}

(read_cluster) || true
