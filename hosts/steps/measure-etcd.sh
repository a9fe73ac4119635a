# measure-etcd: the first step of `npm run defragment`, on the host of each member. Repairs what a killed `defragment` has
# left, and checks that this host serves.
# Prints "size=BYTES quota=BYTES free=BYTES leader=yes|no full=yes|no"; nothing if this host has not joined.
set -euo pipefail
. /etc/kubeadm-ha/host.conf
. "$STEP_LIB/control-plane/traffic.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/defragmentation.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/node.sh"

yes_if() { if "$@"; then echo yes; else echo no; fi; }

has_joined || exit 0
start_stopped_kubelet
let_in
if ! within 60 seldom own_member_serves; then
  refuse_alarm "alarm:$(own_alarm)"
  die "this host's etcd member does not answer" "see 'npm run status'; if etcd has lost its quorum, start the members that are down"
fi
if [ "$ROLE" = master ] && ! is_full; then
  within 120 api_server_ready || die "the API server of this host is not ready, so no other one can pause" "see 'crictl ps -a' on this host"
fi
database=$(own_database) || exit 1
echo "size=${database%% *} quota=${database##* } free=$(free_space /var/lib/etcd)" \
  "leader=$(yes_if [ "$(status_field MemberID)" = "$(status_field Leader)" ]) full=$(yes_if is_full)"
