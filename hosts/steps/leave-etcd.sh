# leave-etcd: removes this host's member from the external etcd. No API server uses it any more.
set -euo pipefail
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/etcd.sh"
. "$STEP_LIB/etcd/external-member.sh"
. "$STEP_LIB/etcd/leadership.sh"
. "$STEP_LIB/etcd/restart-lock.sh"
. /etc/kubeadm-ha/host.conf

if [ -e "$removed_member_marker" ] || is_removed_member; then
  say "etcd has removed its member already" # this step was interrupted, and a removed member answers nobody
elif is_member; then
  hold_restart_lock
  refuse_loss_of_quorum
  move_leadership_away || die "etcd's leadership could not be handed over"
  say "leaves etcd"
  ask_others
  remove_own_member
elif [ -e "$attempt_marker" ] && [ -s "$peers_file" ]; then
  # Its join has failed. It may have become a member.
  ask_peers
  remove_own_member
else
  say "is not a member of etcd; there is nothing to leave"
  exit 0
fi
# If this step is interrupted now, there is nothing more to leave, and the rest looks like that of an interrupted join.
echo begun >"$attempt_marker"
note_own_data
rm -f "$static_pod" "$joined_marker"
clear_member
rm -f "$attempt_marker" "$peers_file"
say "has left etcd"
