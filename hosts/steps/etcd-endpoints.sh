# etcd-endpoints: sets the etcd members that this master's API server uses, and that kubeadm-config lists for future
# masters.
# Before anything changes, checks that enough of the remaining members are healthy, and that the others can leave.
set -euo pipefail
. /etc/kubeadm-ha/host.conf
. "$STEP_LIB/control-plane/single-pod.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/condition.sh"
. "$STEP_LIB/etcd/restart-lock.sh"
. "$STEP_LIB/node/control-plane-containers.sh"
. "$STEP_LIB/node/manifests.sh"
. "$STEP_LIB/node/node.sh"
. "$STEP_LIB/node/static-pods.sh"

# One endpoint per line. Endpoints of hosts that are declared lost are in a separate file.
readonly wanted_endpoints=/run/kubeadm-ha/etcd-endpoints lost_endpoints=/run/kubeadm-ha/etcd-lost
readonly manifest=$manifests/kube-apiserver.yaml api_server_pki=/etc/kubernetes/pki

endpoints_in_use() { sed -n 's/^ *- --etcd-servers=//p' "$manifest" | tr ',' '\n'; }

condition_at() {
  condition_of "$(curl --silent --max-time 3 --cacert $api_server_pki/etcd/ca.crt --cert $api_server_pki/apiserver-etcd-client.crt --key $api_server_pki/apiserver-etcd-client.key "$1/health")" "$1"
}

refuse_unsafe_change() {
  local endpoint condition conditions='' dead=() members=0 healthy=0
  while read -r endpoint; do
    condition=$(condition_at "$endpoint")
    refuse_alarm "$condition" # kubeadm-config could not be written
    members=$((members + 1))
    if [ "$condition" = healthy ]; then healthy=$((healthy + 1)); fi
    conditions+="; $endpoint $(format_condition "$condition")"
  done <"$wanted_endpoints"
  [ "$healthy" -ge "$(quorum_of "$members")" ] || die "etcd would lose its quorum: of the $members members that stay, $healthy are healthy (${conditions#; })" \
    "put the entries back under etcd.hosts and repair the unhealthy members as 'npx kubeadm-ha status' advises, then run 'pulumi up' again"
  for endpoint in $(endpoints_in_use | grep -vxFf "$wanted_endpoints" | grep -vxFf "$lost_endpoints"); do
    case $(condition_at "$endpoint") in
      slow) refuse_slow_member "the member at $endpoint, which should leave etcd," ;;
      dead) dead+=("$endpoint") ;;
    esac
  done
  [ "${#dead[@]}" = 0 ] || die "the member at ${dead[*]} should leave etcd, but does not answer, and a host that is down cannot leave by itself" \
    "switch it on and run 'pulumi up' again; if it will not come back, put its entry back under etcd.hosts with 'lost: true', run 'pulumi up', then delete the entry"
}

# Replaces the endpoints in kubeadm-config, and nothing else. Since 1.36, kubeadm-config has them twice.
update_kubeadm_config() {
  local config=/run/kubeadm-ha/cluster-configuration.yaml
  kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace kube-system get configmap kubeadm-config --output jsonpath='{.data.ClusterConfiguration}' >"$config.old"
  awk -v wanted="$wanted_endpoints" '
    /^ +(e|httpE)ndpoints:/ {
      print; indent = $0; sub(/[^ ].*/, "", indent)
      while ((getline line <wanted) > 0) print indent "- " line
      close(wanted); skipping = 1; next
    }
    skipping && /^ +- / { next }
    { skipping = 0; print }' "$config.old" >"$config"
  if ! cmp -s "$config" "$config.old"; then
    # Without a socket, kubeadm looks for one, and fails if the host has a second container runtime.
    printf '%s\n' --- "$(grep '^apiVersion:' "$config.old")" 'kind: InitConfiguration' "nodeRegistration: {criSocket: unix:///run/containerd/containerd.sock}" >>"$config"
    run kubeadm init phase upload-config kubeadm --config "$config" || die "kubeadm-config could not be written"
  fi
  rm -f "$config" "$config.old"
}

api_server_restarted() { has_command_of kube-apiserver "$(containers_of kube-apiserver | sed -n 1p)" && api_server_ready; }

# An interrupted step may have written the manifest just now. A second file does not fail a step that restarts nothing.
api_server_settled() { if [ -n "$(second_manifests kube-apiserver)" ]; then api_server_ready; else api_server_restarted; fi; }

receive_files
touch "$lost_endpoints"
if [ "$(endpoints_in_use | sort)" = "$(sort "$wanted_endpoints")" ]; then
  wait_until 300 "the API server of this host answers /readyz" api_server_settled
  end_change single_pod
  say "its API server uses the etcd endpoints $(paste -sd ' ' "$wanted_endpoints")"
  exit 0
fi
amend_manifest kube-apiserver sed "s|^\( *- --etcd-servers=\).*|\1$(paste -sd , "$wanted_endpoints")|"
inspect_wanted_files
hold_restart_lock
refuse_unsafe_change
update_kubeadm_config
say "restarts its API server with the etcd endpoints $(paste -sd ' ' "$wanted_endpoints")"
replace_single_pod kube-apiserver "the new etcd endpoints" "$(see_log kube-apiserver)" put_wanted_files
say "its API server uses the etcd endpoints $(paste -sd ' ' "$wanted_endpoints")"
