# join [GENERATION]: makes this host a node of the cluster. Prints its last round of maintenance, and on a master
# when its first certificate expires.
# Source: https://kubernetes.io/docs/reference/setup-tools/kubeadm/kubeadm-join/ (discovery by file)
set -euo pipefail
. "$STEP_LIB/certificates/serving-certificate.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/foreign-files.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/kubeconfigs.sh"
. "$STEP_LIB/node/kubectl.sh"
. "$STEP_LIB/node/kubelet-service.sh"
. "$STEP_LIB/node/node.sh"
. "$STEP_LIB/node/patches.sh"
. /etc/kubeadm-ha/host.conf
. "$STEP_LIB/maintenance/markers.sh"
if [ "$ROLE" != worker ]; then
  . "$STEP_LIB/adoption/adoption.sh"
  . "$STEP_LIB/certificates/renewal.sh"
  . "$STEP_LIB/control-plane/files.sh"
  . "$STEP_LIB/control-plane/registration.sh"
  . "$STEP_LIB/control-plane/restore-keys.sh"
  . "$STEP_LIB/etcd/etcd.sh"
  . "$STEP_LIB/etcd/learner.sh"
fi

readonly discovery=/run/kubeadm-ha/discovery.conf identity=/run/kubeadm-ha/identity join_settings=/etc/kubeadm-ha/join.yaml

verify() {
  wait_until 120 "kubelet is healthy" kubelet_healthy
  [ "$ROLE" = master ] || return 0
  wait_until 300 "the API server of this host answers /readyz" api_server_ready
  date_of "$(first_end)"
}

# Sets: namesake, "MACHINE-ID ADDRESS" of the node that has this host's name; empty if there is none.
find_namesake() {
  namesake=$(kubectl --kubeconfig "$discovery" --request-timeout=10s get node "$NODE_NAME" --ignore-not-found --output \
    jsonpath='{.status.nodeInfo.machineID} {.status.addresses[?(@.type=="InternalIP")].address}' 2>>"$STEP_LOG")
}

# Two hosts with one name would both write to the same Node. Its machine-id shows which host it belongs to, but cloned
# machines have the same machine-id.
refuse_taken_name() {
  local taken
  within 20 find_namesake || die "cannot find out from the API server at $ENDPOINT whether a node $NODE_NAME exists"
  taken=${namesake%% *}
  [ "$taken" != "$(cat /etc/machine-id)" ] || ! kubelet_runs_elsewhere "${namesake#* }" \
    || die "another host is node $NODE_NAME of the cluster already (at ${namesake#* }), and has the same machine-id as this one: one is a clone of the other" \
      "give this host a new machine-id ('rm /etc/machine-id && systemd-machine-id-setup'), restart it, and give it a unique name in the configuration"
  [ -z "$taken" ] || [ "$taken" = "$(cat /etc/machine-id)" ] \
    || die "another host is node $NODE_NAME of the cluster already (at ${namesake#* }, machine-id $taken; this one's is $(cat /etc/machine-id))" \
      "if that host will not come back, set 'lost: true' on the entry, run 'pulumi up', then remove 'lost: true' again; if it runs, remove the entry first, or give this host a different name"
}

# Runs on masters only: a worker may not list the other nodes.
refuse_cloned_machine() {
  local twin
  twin=$(kube --request-timeout=20s get nodes --output 'jsonpath={range .items[*]}{.metadata.name} {.status.nodeInfo.machineID}{"\n"}{end}' 2>>"$STEP_LOG" \
    | awk -v id="$(cat /etc/machine-id)" -v name="$NODE_NAME" '$2 == id && $1 != name { twin = $1 } END { print twin }') || die "the API server at $ENDPOINT does not list the nodes"
  [ -z "$twin" ] || die "this host has the same machine-id as node $twin: one is a clone of the other" \
    "give this host a new machine-id ('rm /etc/machine-id && systemd-machine-id-setup') and restart it"
}

# kubelet_runs_elsewhere ADDRESSES: checks whether a kubelet answers at the first one, and this host does not have it.
kubelet_runs_elsewhere() {
  local address=${1%% *}
  [[ -n $address && " $(hostname -I) " != *" $address "* ]] && timeout 3 bash -c ": </dev/tcp/$address/10250" 2>>"$STEP_LOG"
}

# kubelet starts no pod without the file that resolvConf names. A patch or an argument may replace the cluster's setting.
# Source: kubelet's getDNSConfig (pkg/kubelet/network/dns/dns.go)
refuse_missing_resolv_conf() {
  local file advice="create the file, or correct kubeadm.kubeletConfiguration.resolvConf"
  ! grep -rqsE 'resolvConf|resolv-conf' "$patches" "$join_settings" || return 0
  [ -z "$(values_of resolv-conf "$(arguments_of "$(kubelet_unit)")")" ] || return 0
  file=$(kubectl --kubeconfig "$discovery" --request-timeout=10s --namespace kube-system get configmap kubelet-config \
    --output 'jsonpath={.data.kubelet}' 2>>"$STEP_LOG" | sed -n 's|^resolvConf: /|/|p') || return 0 # kubeadm reports that
  if [ "$file" != "${RESOLV_CONF:-}" ]; then
    advice="create the file, or let each node choose its own: remove the line resolvConf with 'kubectl --namespace kube-system edit configmap kubelet-config'"
  fi
  [ -z "$file" ] || [ -e "$file" ] \
    || die "$file is missing on this host, but the cluster's kubelet settings name it as resolvConf, so no pod would start" "$advice; then run 'pulumi up' again"
}

node_listed() { kubectl --kubeconfig "$discovery" --request-timeout=10s get node "$NODE_NAME" >/dev/null 2>&1; }

# Marks this host's Node as not ready: kubeadm refuses the name of a Node that is Ready, and the cluster takes a while
# to notice that kubelet was stopped. Uses curl, because a node may patch its status, but not read it alone, as kubectl
# would.
tell_not_ready() {
  node_listed || return 0
  (umask 077 && identity_in "$discovery" certificate >"$identity.crt" && identity_in "$discovery" key >"$identity.key")
  run curl --silent --show-error --fail --max-time 20 --output /dev/null --cacert "$cluster_ca" --cert "$identity.crt" --key "$identity.key" \
    --request PATCH --header 'Content-Type: application/strategic-merge-patch+json' --data \
    '{"status":{"conditions":[{"type":"Ready","status":"False","reason":"JoinCutOff","message":"the host joins again"}]}}' \
    "https://$ENDPOINT/api/v1/nodes/$NODE_NAME/status" \
    || die "the earlier Node $NODE_NAME of this host could not be marked as not ready"
  rm -f "$identity".*
}

# etcd accepts one learner at a time, and kubeadm asks for a place twice a second. Rejected members stay in etcd's log for
# some time. If etcd 3.7 restarts meanwhile, it contacts them again and again, and uses up to a core for that. So masters
# that join at the same time wait for one another, but not for one that does not join.
wait_for_earlier_masters() {
  local name earlier voting end
  voting=$(voters . | cut -d' ' -f2) # as refuse_dead_member has found them
  earlier=$(grep -vxF "$voting" /run/kubeadm-ha/earlier-masters) && [ -n "$earlier" ] || return 0
  prepare_control_plane
  for name in $earlier; do
    note_activity "waits until the master $name has joined etcd"
    end=$((SECONDS + 60))
    # Each question starts a process in a pod, on the cores that the other master may need.
    until votes "$name" || [ "$SECONDS" -ge "$end" ]; do sleep 1; done
    end_activity
  done
}

# votes NAME: asks etcd only if its last answer, in `voting`, lacks that member.
votes() {
  grep -qxF "$1" <<<"$voting" && return
  voting=$(list_members | awk '$3 == "voter" { print $2 }') && grep -qxF "$1" <<<"$voting"
}

# Runs the phases of `join` that only check, pull images and write files.
prepare_control_plane() {
  ! grep -q '^skipPhases:' "$join_settings" || return 0 # --skip-phases would replace the user's
  run kubeadm join phase preflight --config "$join_settings" --ignore-preflight-errors "$etcd_folder_check" \
    || die "kubeadm join ended with status $?"
  run kubeadm join phase control-plane-prepare all --config "$join_settings" || die "kubeadm join ended with status $?"
  join+=("--skip-phases=preflight,control-plane-prepare")
}

# finish_with_slow_learner STATUS: kubeadm waits only two minutes for a learner. Run again, it accepts the member that votes already.
# Source: kubeadm, addMember and MemberPromote in app/util/etcd/etcd.go
finish_with_slow_learner() {
  local member done_phases=preflight,control-plane-prepare,kubelet-start
  { is_stacked_master && ! grep -q '^skipPhases:' "$join_settings" && etcd_runs \
    && member=$(own_member_id) && ! is_voter "$member"; } || die "kubeadm join ended with status $1"
  promote_without_kubelet
  say "finishes its join (kubeadm join)"
  register_promptly run kubeadm join --config "$join_settings" "--skip-phases=$done_phases" || die "kubeadm join ended with status $?"
}

# A `leave` that was killed could not uncordon the node, and the user has put the host back into the configuration.
uncordon_after_leave() {
  [ -e "$leave_cordon_marker" ] || return 0
  [ -e "$drained_marker" ] || run kubectl --kubeconfig "$kubelet_kubeconfig" --request-timeout=30s uncordon "$NODE_NAME" \
    || die "the node could not be uncordoned"
  rm -f "$leave_cordon_marker"
}

is_stacked_master() { [ "$ROLE" = master ] && [ "$ETCD" = stacked ]; }

receive_file
decide
if [[ $ROLE == master && $action == @(keep|register|adopt) ]]; then receive_restore_keys; fi
if [ "$action" = keep ] || [ "$action" = register ]; then
  if [ "$action" = register ]; then create_missing_node; fi
  bring_back_api_server # of a `leave` that was killed
  report_round
  verify
  uncordon_after_leave
  say "is a $ROLE of the cluster"
  exit 0
fi
if [ "$action" = adopt ]; then
  if [ "$ROLE" = master ]; then take_over_further_master; else lead_worker_to_endpoint; fi
  skip_round "$@"
  report_round
  verify
  mark_joined
  say "is adopted as a $ROLE"
  exit 0
fi
if ! attempt_finished; then
  trap 'rm -f "$discovery" "$identity".* && remove_identity' EXIT
  receive_file # the node's identity
  wait_for_api_server "$discovery"
  refuse_taken_name
  refuse_missing_resolv_conf
  if [ "$ROLE" = master ]; then
    receive_file # the administrator's kubeconfig
    refuse_cloned_machine
  fi
  if is_stacked_master; then
    find_etcd_elsewhere
    remove_own_member "$found_members"
  fi
  if attempt_cut_off; then
    say "cleans up after an interrupted join"
    clear_node
    tell_not_ready
    found_members='' # that has taken a while
  else
    note_foreign_files
    if [ -n "$namesake" ]; then tell_not_ready; fi
  fi
  if is_stacked_master; then
    claim_etcd_data
    refuse_dead_member "$found_members"
  fi
  mark_attempt begun
  receive_files # the PKI; a host that was refused never gets it
  place_serving_certificate
  if [ "$ROLE" = master ]; then
    place_control_plane_files "$wanted_control_plane_files"
    keep_restore_keys
  fi
  say "joins as $ROLE (kubeadm join)"
  join=(run kubeadm join --config "$join_settings" --ignore-preflight-errors "$etcd_folder_check")
  if is_stacked_master; then wait_for_earlier_masters; fi
  if [ "$ROLE" = master ]; then join=(register_promptly "${join[@]}"); fi
  "${join[@]}" || finish_with_slow_learner $?
  if [ "$ROLE" = master ]; then embed_trusted_cas; fi
  mark_attempt finished
elif ! is_registered; then
  run systemctl restart kubelet # it creates its Node only when it starts, and somebody may have deleted that
fi
skip_round "$@"
report_round
verify
wait_until 120 "kubelet has registered the Node" is_registered
restrict_files
mark_joined
say "is a $ROLE of the cluster"
