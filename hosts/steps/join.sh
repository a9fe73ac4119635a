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
    grep -qxF "$name" <<<"$voting" || await_other_learner
  done
}

# votes NAME: asks etcd only if its last answer, in `voting`, lacks that member.
votes() {
  grep -qxF "$1" <<<"$voting" && return
  voting=$(list_members | awk '$3 == "voter" { print $2 }') && grep -qxF "$1" <<<"$voting"
}

# --skip-phases would replace the user's.
can_skip_phases() { ! grep -q '^skipPhases:' "$join_settings"; }

# Runs the phases of `join` that only check, pull images and write files.
prepare_control_plane() {
  can_skip_phases || return 0
  run kubeadm join phase preflight --config "$join_settings" --ignore-preflight-errors "$etcd_folder_check" \
    || die "kubeadm join ended with status $?"
  run kubeadm join phase control-plane-prepare all --config "$join_settings" || die "kubeadm join ended with status $?"
  join+=("--skip-phases=preflight,control-plane-prepare")
}

# join_without PHASES: for a member that votes already, these include etcd-join. It would write the present members into the static pod,
# and so restart this one. Source: kubeadm, CreateStackedEtcdStaticPodManifestFile in app/phases/etcd/local.go
join_without() { register_promptly run kubeadm join --config "$join_settings" "--skip-phases=$1"; }

# finish_with_slow_learner STATUS: kubeadm waits only two minutes for this host's learner, or for the place of another host's.
finish_with_slow_learner() {
  local status=$1 member learner done_phases=preflight,control-plane-prepare,kubelet-start
  # kubelet's settings show that kubeadm has got as far as etcd.
  while is_stacked_master && can_skip_phases && [ -e /var/lib/kubelet/config.yaml ] && member=$(own_member_id); do
    if [ -z "$member" ] && ! has_no_learner; then
      await_other_learner
    elif [ -n "$member" ] && etcd_runs && ! is_voter "$member"; then
      promote_without_kubelet || refuse_stalled_learner
      done_phases+=,etcd-join
    else
      break
    fi
    say "finishes its join (kubeadm join)"
    join_without "$done_phases" && return || status=$?
  done
  die "kubeadm join ended with status $status"
}

# Prints a digest of what a master joins with. It is the second line of the attempt's marker.
join_inputs() {
  { find "$cluster_ca" /etc/kubeadm-ha/{join,kubeadm}.yaml "$patches" "$wanted_control_plane_files" -type f -exec sha256sum {} + 2>/dev/null || true; } \
    | sort | sha256sum
}

# Goes on with the etcd member of an earlier attempt, which may have needed hours for its data. Fails if the join must begin anew.
continue_with_member() {
  local member
  attempt_cut_off && can_skip_phases && [ "$(sed -n 2p "$attempt_marker")" = "$(join_inputs)" ] && [ -e "$member_manifest" ] || return 1
  member=$(own_member_id "$found_members") || exit 1
  [ -n "$member" ] || return 1
  found_members=''
  etcd_runs || run systemctl restart kubelet || return 1
  waiting_until "its etcd member runs" within 60 steady 5 etcd_runs || return 1
  say "continues its join, with the data that its etcd member has"
  is_voter "$member" || promote_without_kubelet || return 1
  run systemctl stop kubelet
  tell_not_ready
  join_without preflight,etcd-join || { start_stopped_kubelet && return 1; }
}

join_anew() {
  if is_stacked_master; then remove_own_member "$found_members"; fi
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
    write_out
    join_inputs >>"$attempt_marker"
  fi
  say "joins as $ROLE (kubeadm join)"
  join=(run kubeadm join --config "$join_settings" --ignore-preflight-errors "$etcd_folder_check")
  if is_stacked_master; then wait_for_earlier_masters; fi
  if [ "$ROLE" = master ]; then join=(register_promptly "${join[@]}"); fi
  "${join[@]}" || finish_with_slow_learner $?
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
  if is_stacked_master; then find_etcd_elsewhere; fi
  { is_stacked_master && continue_with_member; } || join_anew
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
