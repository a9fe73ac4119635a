# prepare: installs everything that a node needs before kubeadm runs: kernel settings, containerd, kubelet, kubeadm, images.
# On a node that has joined, it also finishes interrupted work, renews expired certificates, and changes a worker's taints.
# Source: https://kubernetes.io/docs/setup/production-environment/container-runtimes/,
#         https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/install-kubeadm/
set -euo pipefail
. "$STEP_LIB/certificates/ca-rotation.sh"
. "$STEP_LIB/certificates/renewal-timer.sh"
. "$STEP_LIB/core/cluster-id.sh"
. "$STEP_LIB/core/edits.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/snapshot-timer.sh"
. "$STEP_LIB/node/backup-files.sh"
. "$STEP_LIB/node/containerd.sh"
. "$STEP_LIB/node/containerd-version.sh"
. "$STEP_LIB/node/dual-stack.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/kubelet-arguments.sh"
. "$STEP_LIB/node/leftovers.sh"
. "$STEP_LIB/node/node.sh"
. "$STEP_LIB/node/patches.sh"
. "$STEP_LIB/node/shutdown.sh"
. "$STEP_LIB/node/swap.sh"
. "$STEP_LIB/packages/containerd-upgrade.sh"
. "$STEP_LIB/packages/node-upgrade.sh"
. "$STEP_LIB/system/cloud-init.sh"
. "$STEP_LIB/system/firewall.sh"
. "$STEP_LIB/system/kernel.sh"
. "$STEP_LIB/system/needs.sh"
. "$STEP_LIB/system/network-manager.sh"
. "$STEP_LIB/system/selinux.sh"

readonly host_conf=/etc/kubeadm-ha/host.conf
own_units=()

# Settings cannot change where an existing cluster runs its etcd: the data is there.
refuse_topology_change() {
  [ "$ROLE" = master ] && is_joined || return 0
  local present=external
  if [ -e /etc/kubernetes/manifests/etcd.yaml ]; then present=stacked; fi
  [ "$present" = "$ETCD" ] || die "the etcd topology cannot be changed: the cluster has $present etcd, and the configuration says $ETCD" \
    "restore the previous etcd settings; for the other topology, create a new cluster and migrate the workloads"
}

set_up_kernel() {
  printf '%s\n' overlay br_netfilter | write_unless_edited /etc/modules-load.d/kubeadm-ha.conf
  load_kernel_modules
  {
    printf '%s = 1\n' net.ipv4.ip_forward net.bridge.bridge-nf-call-iptables net.bridge.bridge-nf-call-ip6tables
    ipv6_forwarding_settings
  } | write_unless_edited /etc/sysctl.d/90-kubeadm-ha.conf
  apply_kernel_settings /etc/sysctl.d/90-kubeadm-ha.conf
}

# Enables all with one command, because systemd reads all its files again each time.
set_up_services() {
  local services=(containerd kubelet)
  forget_lost_networks_at_start
  if [ "$ROLE" = etcd ]; then
    remove_shutdown_service # a wiped host may have been a node
  else
    write_shutdown_service
    own_units+=(kubeadm-ha-shutdown)
  fi
  if [ -n "${RENEWAL_SECONDS:-}" ]; then
    write_renewal_timer
    own_units+=(kubeadm-ha-renewal.timer)
  else
    remove_renewal_timer
  fi
  services+=("${own_units[@]}")
  if [ "${SNAPSHOTS_KEPT:-0}" = 0 ]; then
    run systemctl enable "${services[@]}"
    unschedule_snapshots
  else
    schedule_snapshots "${services[@]}"
  fi
}

keeps_old_containerd() { { has_joined || is_member_by_hand; } && containerd_is_old; }

wipe() {
  command -v tar >/dev/null || die "this host lacks tar, which keeps the files of other programs during a reset" "install it, then run 'pulumi up' again"
  say "removes what an earlier cluster left (reset: true)$([ ! -e "$member_manifest" ] || echo ", including its etcd data")"
  if [ "$ROLE" = etcd ] && [ "$(host_owner)" = ours ]; then touch "$removed_member_marker" && sync --data "$removed_member_marker"; fi
  give_up_former_networks
  clear_node
  drop_cluster_id
  decide # the files of other programs are back
}

# The Node of an unfinished removal may be cordoned, and kubeadm refuses its name while it is Ready.
delete_own_node() {
  say "has no etcd member any more: deletes its Node"
  run kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=30s delete node "$NODE_NAME" --ignore-not-found \
    || die "the Node could not be deleted"
}

wipe_or_refuse() {
  decide "$RESET"
  if is_reset_for_remains; then action=wipe; fi
  if [[ $action == *wipe ]]; then refuse_red "$(findings_in_step used)"; fi
  case $action in
    register) create_missing_node ;;
    wipe) wipe ;;
    delete-node-and-wipe)
      delete_own_node
      wipe
      ;;
  esac
}

refuse_skipped_work() {
  refuse_forgotten_adoption
  refuse_missed_phase
  refuse_unfinished_containerd_upgrade
}

refuse_unfit_changes() {
  refuse_other_role
  if is_joined; then refuse_other_port; fi
  refuse_other_node_ip
  refuse_topology_change
  if [ "$ROLE" != master ] || ! can_go_back; then refuse_unsupported_upgrade; fi
}

accept_settings() {
  if [ "$ROLE" = master ] && has_joined; then note_first_settings; fi
  mv -f "$host_conf.new" "$host_conf"
  carry_cluster_id
}

open_host_to_cluster() {
  follow_selinux
  if has_joined; then follow_firewall node keep; else follow_firewall node; fi # an adopted cluster ignores a new podSubnet
  follow_network_manager
}

replace_received_files() {
  if [ "$ROLE" = master ]; then forget_control_plane_files; fi
  if [ "$ROLE" = etcd ] && is_member; then refuse_other_address "$(member_address)" "$ETCD_ADDRESS"; fi
  if [ -e "$kubelet_arguments" ]; then
    note_kubelet_arguments
    former_taints=$(configured_taints)
  fi
  forget_patches
  receive_files
}

refuse_unfit_files() {
  put_back_lost_files # before the certificates are checked: an empty one would look like an expired one
  case $ROLE in
    master)
      refuse_other_cas
      refuse_other_foundations
      ;;
    worker) refuse_other_worker_address ;;
  esac
}

finish_interrupted_work() {
  if [ "$ROLE" = master ]; then
    if [ "${ADOPTED:-no}" = yes ]; then offer_control_plane_files; fi
    mend_expired_certificates
  fi
  set_up_swap # before anything waits for kubelet
  mend_unfinished
}

update_running_node() {
  forget_equal_kubelet_arguments
  if [[ $ROLE == worker && -v former_taints ]] && has_joined; then follow_taints "$former_taints"; fi
  if [ "$ROLE" = master ]; then
    unblock_clients
    inspect_new_settings
    answer_to_new_endpoint
  fi
  renew_tokens
}

# Existing nodes get new packages and settings later, one after another.
install_or_stage_packages() {
  if keeps_old_containerd; then
    say "keeps containerd $(containerd_version) until this node is upgraded"
    touch "$found_config_marker"
    stage_packages "$staged"
  elif has_joined && packages_differ; then
    mkdir -p "$staged"
    if [ "$ROLE" = worker ]; then stage_upgrade; fi # masters (stage) and etcd members (maintain-etcd) do this one after another
  else
    rm -rf "$staged"
    install_packages
  fi
}

install_node() {
  install_tools
  install_extra_packages
  set_up_kernel
  if [ "$(host_stage)" = new ]; then forget_former_checkpoints; fi
  if has_joined; then offer_registry_cas; fi
  install_or_stage_packages
  set_up_services
  if has_joined || keeps_old_containerd; then start_containerd; else configure_containerd; fi
  if [ ! -d "$staged" ]; then
    import_images
    finish_installation
    unpin_former_images
  fi
  [ "${#own_units[@]}" = 0 ] || run systemctl start "${own_units[@]}"
}

receive_file # the cluster's CA
receive_file # the settings, which replace the old ones only after the checks below
. "$host_conf.new"
if [ "$ROLE" = etcd ]; then
  . "$STEP_LIB/etcd/external-member.sh"
elif [ "$ROLE" = master ]; then
  . "$STEP_LIB/control-plane/applied-settings.sh"
  . "$STEP_LIB/control-plane/way-back.sh"
  . "$STEP_LIB/etcd/etcd.sh"
fi

if [ "$(host_stage)" = new ]; then wait_for_cloud_init; fi
refuse_skipped_work
wipe_or_refuse
refuse_unfit_host
refuse_unfit_changes
accept_settings
open_host_to_cluster

. "$STEP_LIB/packages/kubernetes.sh"
. "$STEP_LIB/node/interrupted.sh"
if [ "$ROLE" = master ]; then
  . "$STEP_LIB/certificates/external-ca.sh"
  . "$STEP_LIB/certificates/renewal.sh"
  . "$STEP_LIB/control-plane/endpoint.sh"
  . "$STEP_LIB/control-plane/files.sh"
  . "$STEP_LIB/control-plane/immutable-settings.sh"
  . "$STEP_LIB/control-plane/settings.sh"
  . "$STEP_LIB/control-plane/traffic.sh"
  trap 'rm -rf "$given" && { ! is_joined || start_stopped_kubelet; }' EXIT # without kubelet, a master has no etcd and no API server
fi

replace_received_files
refuse_unfit_files
finish_interrupted_work
update_running_node
install_node
rm -f "$nothing_to_retain" # of a reset that was interrupted and taken back
say "is prepared for Kubernetes $KUBERNETES_VERSION"
if [ "$RESET" = yes ]; then echo "prepared=$(date +%s)"; fi # makes the step check-join run again
