# follow-addons VERSION SETTINGS: updates CoreDNS and kube-proxy to kubeadm's manifests for the cluster's version and
# settings, and takes back a change that their pods do not survive. Runs after all masters have both, because kube-proxy must not be
# newer than an API server. In a rollback, this runs before the first master instead. The arguments only make changes visible in the plan.
# Source: https://kubernetes.io/docs/reference/setup-tools/kubeadm/kubeadm-init-phase/#cmd-phase-addon,
#         https://kubernetes.io/releases/version-skew-policy/
set -euo pipefail
. "$STEP_LIB/certificates/external-ca.sh"
. "$STEP_LIB/control-plane/addon-change.sh"
. "$STEP_LIB/control-plane/kubeadm-phase.sh"
. "$STEP_LIB/control-plane/paused-nodes.sh"
. "$STEP_LIB/control-plane/way-back.sh"
. "$STEP_LIB/core/comparison.sh"
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/annotations.sh"
. "$STEP_LIB/node/kubectl.sh"
. "$STEP_LIB/packages/node-upgrade.sh"
. /etc/kubeadm-ha/host.conf

readonly configuration=/etc/kubeadm-ha/kubeadm.yaml
kubeadm=kubeadm may_stall=no has_stalled=no

# follow NAME KIND: updates the add-on if the cluster has it. Compares first, because kubeadm would restart pods that a
# user has restarted. If the step is interrupted or fails, an annotation records that the update is due.
follow() {
  local wanted present is_current=yes has_bundled_image=no
  present=$(kube --request-timeout=30s --namespace kube-system get "$2/$1" --ignore-not-found --output json 2>>"$STEP_LOG") \
    || die "cannot find out from the API server at $ENDPOINT whether $1 exists"
  if [ -z "$present" ]; then
    if noted "restart-$1"; then forget_note "restart-$1"; fi
    return 0
  fi
  wanted=$("$kubeadm" init phase addon "$1" --print-manifest --config "$configuration" 2>>"$STEP_LOG") || die "kubeadm could not print the manifest of $1"
  # Compares the images, and for kube-proxy also the settings. CoreDNS keeps the cluster's settings.
  [ "$(images <<<"$present")" = "$(document "$2" <<<"$wanted" | images)" ] || is_current=no
  if ! noted "restart-$1" && [[ $present != *"\"$pause_annotation\""* && $is_current = yes ]]; then
    [ "$1" = kube-proxy ] || return 0
    [ "$(kube_proxy_settings)" != "$(document ConfigMap <<<"$wanted" | field - '{.data}')" ] || return 0
  fi
  say "updates $1 to kubeadm's manifest for the cluster's version and settings"
  note "restart-$1"
  # As with `kubeadm upgrade`, CoreDNS gets its patches with each new version of Kubernetes.
  if [ "$1:$is_current" = kube-proxy:no ]; then note restart-coredns; fi
  if is_bundled "$(document "$2" <<<"$wanted" | images | cut -d' ' -f1)"; then has_bundled_image=yes; fi
  begin_addon_change "$1" "kube-system/configmap/$1" "kube-system/${2,,}/$1"
  if [ "$1" = coredns ]; then update_coredns "$wanted"; else update_kube_proxy "$wanted"; fi
  end_addon_change "$1" "$(advice_on "$1")"
  # For its access rules. The rest is as kubeadm has it by now.
  if [[ $1 == kube-proxy && ! -e $paused_nodes ]]; then kubeadm_phase "$configuration" addon kube-proxy; fi
  forget_note "restart-$1"
}

# update_kube_proxy MANIFEST: replaces no pod yet.
update_kube_proxy() {
  local patch=$held_rollout
  if [ -e "$paused_nodes" ]; then patch=$(rollout_beside_paused); fi
  { document ConfigMap <<<"$1" | run in_system replace --filename - \
    && document DaemonSet <<<"$1" | kubectl patch --local --filename - --type merge --patch "$patch" --output json | run in_system replace --filename -; } \
    || die "kube-proxy could not be updated"
}

# update_coredns MANIFEST
update_coredns() {
  if is_rolled_back; then
    # kubeadm fails if it finds a newer CoreDNS than its own. Source: kubeadm 1.36.3, isCoreDNSConfigMapMigrationRequired
    run in_system set image deployment/coredns "coredns=$(document Deployment <<<"$1" | images | cut -d' ' -f1)" || die "CoreDNS could not get its older image"
  fi
  kubeadm_phase "$configuration" addon coredns
  if [ -e "$paused_nodes" ]; then keep_coredns_off_paused; fi
}

is_bundled() { [ -e /var/lib/kubeadm-ha/bundle-installed ] && crictl inspecti "$1" >/dev/null 2>&1; }

advice_on() {
  local settings='kubeadm.kubeProxyConfiguration'
  if [ "$1" = coredns ]; then settings='the ConfigMap coredns, kubeadm.clusterConfiguration.dns'; fi
  echo "correct $settings or the patch for $1, or make its image available; then run 'pulumi up' again"
}

images() { field - '{.spec.template.spec.containers[*].image}'; }

kube_proxy_settings() { kube --request-timeout=10s --namespace kube-system get configmap kube-proxy --output 'jsonpath={.data}'; }

# The workers are drained next, and a rollout leaves CoreDNS one ready replica. With none, the pod network may be missing.
wait_for_coredns() {
  local ready
  ready=$(in_system get deployment/coredns --ignore-not-found --output 'jsonpath={.status.readyReplicas}' 2>>"$STEP_LOG") || ready=unknown
  [ -n "$ready" ] || return 0
  note_activity "waits until CoreDNS has finished its rollout"
  ! kube_within 180 --namespace kube-system rollout status deployment/coredns >>"$STEP_LOG" 2>&1 || return 0
  say "warning: CoreDNS has not finished its rollout; 'kubectl --namespace kube-system describe pods --selector k8s-app=kube-dns' says why"
}

finish() {
  remove_identity
  remove_stand_in
}

trap finish EXIT
receive_files
copy_with_folders 0600 /etc/kubernetes/admin.conf "$admin_kubeconfig"
wait_for_api_server "$(step_kubeconfig)"
if is_ca_external; then stand_in_for_super_admin; fi
if is_rolled_back && ! another_master_is_older; then require_begun_rollback; fi
if is_rolled_back; then kubeadm=$(new_kubeadm) may_stall=yes; fi
follow kube-proxy DaemonSet
follow coredns Deployment
[ "$has_stalled" = no ] || exit 0 # it has warned
wait_for_coredns
say "CoreDNS and kube-proxy are as configured"
