# shellcheck shell=bash
# The files and folders in /var/lib/kubeadm-ha, and which of them survive the reset of a node (docs/contributing/host-states.md).

[[ -v lib_node_markers ]] && return
readonly lib_node_markers=1

readonly marker_table=(
  # Of the membership, and of unfinished changes.
  removed:{before-change,joined,attempt,member-removed,kube-apiserver.yaml,previous-server,etcd-peers,former-kubelet-arguments}
  removed:{upgrade,upgrade.first,upgrade.rollback,last-upgrade,maintenance,last-maintenance,containerd-upgrade,containerd-config-found}
  removed:{settings-applied,rotation,expired,restoring,kept-settings,kept-settings.new,drained,cordoned-to-leave,coredns-patch.json}
  removed:{renewing,renewal-failure,cordoned-for-shutdown}
  # These have the Secrets of a cluster that this host no longer belongs to.
  removed:{snapshots,before-repair,settings-edited,'etcd-before-recovery-*'}
  # The reset itself needs these. It removes each when it is done with it.
  needed:{cluster-id,etcd-data,nothing-to-retain,foreign-files.tar,'firewall-of*',registry-cas}
  # Ways back, and the list of the files of other programs.
  kept:{retained,undoing-reset,'removed-files.tar*',before-adoption,foreign-files}
  # Of the whole host.
  kept:format
  # Of the packages and the container runtime, which stay.
  kept:{bundle-imported,bundle-installed,containerd-before.toml,containerd-before-own.toml,settings,settings-accepted,settings-before,settings-files}
  # Of a load balancer on the same host.
  kept:{roster,roster.ca,roster.new,serves-joined-masters,maintenance-of-load-balancer,last-maintenance-of-load-balancer}
)

remove_markers() {
  local entry paths=()
  for entry in "${marker_table[@]}"; do
    # shellcheck disable=SC2206  # a name may be a pattern
    [[ $entry != removed:* ]] || paths+=(/var/lib/kubeadm-ha/${entry#removed:})
  done
  rm -rf "${paths[@]}"
}
