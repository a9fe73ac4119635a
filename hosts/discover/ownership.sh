#!/usr/bin/env bash
# Tells which cluster this host belongs to, and what a new stack must know of it (`recover --state`). Changes nothing,
# and prints no secret. Stdin has the host's role in the stack file, then a List of the add-ons' objects.
# Prints lines "FACT=VALUE" (cli/recover/ownership.ts).
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
readonly here
# kubectl keeps a cache in $HOME.
export HOME=$here LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
export STEP_LIB=$here/../lib STEP_NAME=discover STEP_LOG=$here/log
unset {http,https,all,no}_proxy {HTTP,HTTPS,ALL,NO}_PROXY
. "$STEP_LIB/adoption/inspection.sh"
. "$STEP_LIB/control-plane/encryption.sh"
. "$STEP_LIB/control-plane/restore-keys.sh"
. "$STEP_LIB/core/own-tools.sh"
. "$STEP_LIB/packages/node-upgrade.sh"
use_own_tools "$here/tools"

# tell FACT COMMAND…: prints a line for each line of the command, and none if a file is missing.
tell() { { "${@:2}" 2>>"$STEP_LOG" || true; } | awk -v fact="$1" 'NF { print fact "=" $0 }'; }

setting() { sed -n "s/^$2='\(.*\)'\$/\1/p" "/etc/kubeadm-ha/$1.conf"; }

tell_load_balancer() {
  [ -e /etc/kubeadm-ha/nginx.conf ] || return 0
  echo role=load-balancer
  tell name setting load-balancer NODE_NAME
  tell id cat "$cluster_id_folder/load-balancer"
  tell ca certificate_ids /var/lib/kubeadm-ha/roster.ca
  tell round cat /var/lib/kubeadm-ha/last-maintenance-of-load-balancer
  tell router sed -n 's/^ *virtual_router_id //p' /etc/kubeadm-ha/keepalived.conf
}

tell_node() {
  has_joined || return 0
  tell role setting host ROLE
  tell name marked_name
  tell id cat "$cluster_id_folder/node"
  if [ -e "$master_pki/ca.crt" ]; then tell ca certificate_ids "$master_pki/ca.crt"; else tell ca marked_cluster; fi
  tell version installed_version
  tell version begun_version
  tell round cat /var/lib/kubeadm-ha/last-maintenance
}

tell_master() {
  tell endpoint setting host ENDPOINT
  tell etcd setting host ETCD
  tell adopted setting host ADOPTED
  tell externalCa setting host EXTERNAL_CA
  tell generation setting host PKI_GENERATION
  tell until cat /etc/kubeadm-ha/certificates-until
  (cd "$master_pki" && tell digest sha256sum {ca,etcd/ca,front-proxy-ca}.{crt,key} sa.{key,pub})
  tell etcdServers argument "$api_server_manifest" etcd-servers
  tell audit argument "$api_server_manifest" audit-policy-file
  tell restoreKeys find "$snapshot_key" "$retired_keys" -printf '%f\n'
  if [ -s "$encryption" ]; then
    tell key keys_in "$encryption"
    tell encrypted resources_in "$encryption"
  fi
}

tell_cluster() {
  local object='KIND:.kind,NAMESPACE:.metadata.namespace,NAME:.metadata.name,MANAGERS:.metadata.managedFields[?(@.operation=="Apply")].manager'
  kube_here --request-timeout=5s get --raw /readyz >/dev/null || return 0
  tell node nodes
  tell object kube_here get nodes --no-headers --output "custom-columns=$object"
  tell object kube_here get --filename - --ignore-not-found --no-headers --output "custom-columns=$object"
  tell release kube_here get secrets --all-namespaces --selector owner=helm,status!=uninstalled \
    --output 'jsonpath={range .items[*]}{.metadata.namespace}/{.metadata.labels.name}{"\n"}{end}'
}

read -r role
if [ "$role" = load-balancer ]; then tell_load_balancer; else tell_node; fi
if [ "$role" = master ] && has_joined && [ -e "$api_server_manifest" ]; then
  tell_master
  tell_cluster
fi
