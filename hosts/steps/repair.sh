# repair: undoes changes by hand on a node or a host of external etcd, for the command of that name. It repairs one master at a
# time. repair.conf says what the user has agreed to:
#   SETTINGS       those to restore (lib/core/recorded-settings.sh)
#   POD_NETWORK    yes: start the pod network again
#   ETCD_SOURCES   the client URLs of the other members, if this host's may be rebuilt
#   ETCD_DAMAGED   the names of all members that may be rebuilt
#   HAS_QUORUM     no: etcd has none, so this host alone may not get well
# Stopped services are always started, and a missing Node is created. kubelet gets the client certificate in kubelet-client.pem, if
# there is one.
set -euo pipefail
. /etc/kubeadm-ha/host.conf
. "$STEP_LIB/certificates/renewal-timer.sh"
. "$STEP_LIB/control-plane/backup-manifests.sh"
. "$STEP_LIB/control-plane/recorded-files.sh"
. "$STEP_LIB/control-plane/registration.sh"
. "$STEP_LIB/control-plane/restart.sh"
. "$STEP_LIB/control-plane/traffic.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/recorded-settings.sh"
. "$STEP_LIB/core/rollback.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/external-member-settings.sh"
. "$STEP_LIB/etcd/rebuild.sh"
. "$STEP_LIB/node/containerd.sh"
. "$STEP_LIB/node/kubelet-diagnosis.sh"
. "$STEP_LIB/node/kubelet.sh"
. "$STEP_LIB/node/node.sh"

# What has to restart for a setting. The kernel's and the certificates of registries need nothing.
readonly of_containerd='/containerd/[a-z-]+\.toml$' of_kubelet='/kubelet[./]'
readonly of_static_pods='/kubernetes/(manifests/|files/|pki/|controller-manager\.conf|scheduler\.conf)'

# Without its log, the member of the first master would begin a new, empty cluster.
lacks_etcd_data() { [[ -e $etcd_manifest || $SETTINGS == *"$etcd_manifest"* ]] && [ ! -d "$(member_data)/member/wal" ]; }

finish() {
  end_guard
  if [ -n "$ETCD_SOURCES" ]; then end_lone_etcd; fi
  lacks_etcd_data || start_stopped_kubelet
  remove_identity
}

# restore_service NAME SETTINGS
restore_service() {
  restore_settings "$2"
  run systemctl daemon-reload
  run systemctl enable "$1" || die "$1 cannot be enabled" "if it is masked, run 'systemctl unmask $1' on this host; then run the same command again"
  [ -n "$2" ] || ! systemctl --quiet is-active "$1" || return 0
  say "starts $1"
  restart_failed_service "$1"
}

refuse_failed_service() {
  run journalctl --unit "$1" --lines 4 --output cat || true
  die "$1 does not run with the settings of the last run" "$again"
}

refuse_failed_kubelet() {
  refuse_red "$(diagnose_kubelet)"
  refuse_failed_service kubelet
}

# kubelet reads it only when it starts.
install_issued_certificate() {
  local issued=/run/kubeadm-ha/kubelet-client.pem
  [ -e "$issued" ] || return 0
  say "kubelet gets a new client certificate"
  mkdir -p "${kubelet_certificate%/*}"
  install_kubelet_certificate "$(<"$issued")"
  run systemctl stop kubelet || true
}

inspect_repair() {
  local file
  [ -n "$pod_files" ] || return 0
  # shellcheck disable=SC2086  # one word for each file
  copy_repaired_files "$wanted_manifests" $pod_files
  for file in $pod_files; do note_announced "$file"; done # the command has shown them
  inspect_wanted_files
}

# What works restarts only if the others can do its work, and gets its edited files back if it does not work without them.
restore_static_pods() {
  local advice
  advice="its edits by hand seem to be needed: put them into the stack file and run 'pulumi up', or $(how_to_accept)"
  if [ "$ROLE" = master ] && api_server_ready; then
    refuse_while_others_are_ill
    replace_control_plane_files manifests "the files of the last run" "$advice" restart_control_plane put_repaired_files
    return
  fi
  if [[ $pod_files == */etcd* ]] && member_works; then
    refuse_unsafe_restart "$NODE_NAME"
    move_leadership_away || die "etcd's leadership could not be handed over"
    if [ "$ROLE" = etcd ]; then
      replace_control_plane_files etcd_pod "the settings of the last run" "$advice" restart_kubelet_with_repaired_files
      return
    fi
  fi
  replace_control_plane_files broken_pods '' '' restart_kubelet_with_repaired_files
}

# An edited manifest may not tell where the metrics are.
member_works() { has_leader || { etcd_runs && own_member_serves; }; }

restore_stopped_pods() {
  if member_works; then refuse_unsafe_restart "$NODE_NAME"; fi
  stop_static_pods
  replace_control_plane_files broken_pods '' '' put_repaired_files
  pod_files=''
}

# Pods that did not work before have nothing to go back to, and may need other hosts to be repaired first.
backups["broken_pods"]=''
save_broken_pods() { :; }
verify_broken_pods() { :; }

# Otherwise, kubelet waits longer and longer before it restarts failed containers.
restart_kubelet_with_repaired_files() {
  put_repaired_files
  run systemctl restart kubelet
}

put_repaired_files() {
  local file
  for file in $pod_files; do
    if is_replaceable "$file"; then
      say "restores $file"
      keep_changed_file "$file"
    else
      if is_changing manifests; then back_up_other_file "$file"; fi
      restore_settings "$file"
    fi
  done
  put_wanted_files
}

restore_node() {
  wait_for_api_server "$kubelet_kubeconfig"
  if is_evicted; then
    register_again
  elif [ "$POD_NETWORK" = yes ]; then
    restart_pod_network
  fi
  if [ "$ROLE" = master ]; then mark_as_master kube; fi
  await 180 "the Node is Ready" node_ready
}

receive_files
. /run/kubeadm-ha/repair.conf
has_joined || die "this host has not joined the cluster" "run 'pulumi up'"
trap finish EXIT
if [ "$ROLE" = master ]; then start_guard; fi

run modprobe --all overlay br_netfilter || true
restore_settings "$(chosen_settings . | grep -vE "$of_containerd|$of_kubelet|$of_static_pods" || true)"
restore_service containerd "$(chosen_settings "$of_containerd")"
verify_containerd || refuse_failed_service containerd
# That of a killed repair would make the damaged member look healthy.
if [ "$ROLE" != worker ]; then end_lone_etcd; fi
pod_files=''
if [ "$ROLE" != worker ]; then pod_files=$(chosen_settings "$of_static_pods"); fi
inspect_repair
# kubelet must not start etcd on an empty folder that an edit has named.
if [ -n "$pod_files" ] && lacks_etcd_data; then restore_stopped_pods; fi
is_rebuilt=no
if lacks_etcd_data; then
  [ -n "$ETCD_SOURCES" ] || die "its etcd member has no data, so kubelet is not started" \
    "run $(repair_command "$NODE_NAME"), which rebuilds the member if the others have a quorum; else follow docs/emergencies.md#a-lost-quorum"
  rebuild_member "$ETCD_SOURCES" "$ETCD_DAMAGED"
  is_rebuilt=yes
fi
install_issued_certificate
if [ "$ROLE" = worker ]; then
  restore_service kubelet "$(chosen_settings "$of_kubelet|$of_static_pods")"
else
  restore_service kubelet "$(chosen_settings "$of_kubelet")"
fi
if [ "${SNAPSHOTS_KEPT:-0}" != 0 ]; then restore_service kubeadm-ha-snapshot.timer ''; fi
if should_have_renewal_timer; then restore_service kubeadm-ha-renewal.timer ''; fi
if [ "$ROLE" != etcd ]; then replace_old_identity; fi
if [ -n "$pod_files" ]; then restore_static_pods; fi
verify_kubelet || refuse_failed_kubelet

# A member that ends again and again may see the leader for a moment.
if [ -n "$ETCD_SOURCES" ] && [ "$is_rebuilt" = no ] && ! waiting_until "its etcd member has a leader" within 45 steady 10 has_leader; then rebuild_member "$ETCD_SOURCES" "$ETCD_DAMAGED"; fi
# Members that were all down have no quorum until more of them are repaired.
if [ "$HAS_QUORUM" = yes ] || { [ "$ROLE" != worker ] && waiting_until "its etcd member has a leader" within 45 has_leader; }; then
  case $ROLE in
    etcd) await 180 "this host's etcd member answers for 10 s" steady 10 own_member_serves ;;
    master) await 240 "the control plane of this host is healthy for 10 s" steady 10 control_plane_healthy ;;
  esac
  if [ "$ROLE" != etcd ]; then restore_node; fi
fi
say "is repaired"
