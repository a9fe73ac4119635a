# maintain-etcd: updates this host's etcd member: certificates, packages, containerd's settings, the version of etcd.
# Running members are updated one after another. etcd reads its certificates for every new connection, but needs a
# restart for new CAs.
set -euo pipefail
. /etc/kubeadm-ha/host.conf
. "$STEP_LIB/certificates/expiry.sh"
. "$STEP_LIB/control-plane/traffic.sh"
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/etcd.sh"
. "$STEP_LIB/etcd/external-member-settings.sh"
. "$STEP_LIB/etcd/external-member.sh"
. "$STEP_LIB/etcd/quota.sh"
. "$STEP_LIB/etcd/restorable.sh"
. "$STEP_LIB/etcd/snapshots.sh"
. "$STEP_LIB/node/containerd.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/interrupted.sh"
. "$STEP_LIB/packages/node-upgrade.sh"
. "$STEP_LIB/packages/kubernetes.sh"

readonly member_certificate=/etc/kubernetes/pki/etcd/peer.crt
# started_with holds the CAs that etcd was started with, until etcd runs with those in etcd_ca.
readonly etcd_ca=/etc/kubernetes/pki/etcd/ca.crt started_with=/var/lib/kubeadm-ha/rotation

# Exists from the first change to the last if this member's certificate had expired.
readonly expired_marker=/var/lib/kubeadm-ha/expired

# If all members' certificates have expired, no member answers. Each then gets new ones without waiting for etcd, which
# has a quorum again when enough members have them.
has_expired() { [ -e "$member_certificate" ] && ! is_unexpired "$member_certificate"; }

# Does not restart kubelet, because a new minor version would restart etcd. The new kubelet runs after the host's next
# start.
follow_member_packages() {
  [ -d "$staged" ] || return 0
  stage_packages "$staged"
  if [ "$(installed_version)" != "$KUBERNETES_VERSION" ]; then keep_snapshot "before-$KUBERNETES_VERSION"; fi
  say "gets new packages of Kubernetes $KUBERNETES_VERSION"
  install_staged "$staged"
  run systemctl daemon-reload
  unpin_former_images
}

receive_file
refuse_other_cluster
mend_unfinished
if has_expired; then
  : >"$expired_marker.tmp"
  put_marker "$expired_marker"
fi
! is_member || [ -e "$started_with" ] || cp "$etcd_ca" "$started_with"
receive_files
if is_member; then
  unblock_clients # a killed `defragment` has kept clients away
  refuse_lasting_alarm
  accepted_alarm=NOSPACE
  if ! cmp -s "$etcd_ca" "$started_with"; then
    make_snapshot_due # a new member has no snapshot that would show the need, but the bucket may have one
    restart_member
  fi
  if [ ! -e "$expired_marker" ]; then wait_for_member 60 "etcd answers with its new certificates"; fi
  follow_member_packages
  configure_containerd
  follow_member_kubelet_settings
  if [ -n "${ETCD_VERSION:-}" ]; then follow_member_settings; fi
  if [ ! -e "$expired_marker" ]; then clear_alarm_after_last_member; fi
  restrict_files
  mark_joined
  rm -f "$started_with" "$expired_marker"
fi
say "has everything that its etcd member needs"
