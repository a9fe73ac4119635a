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

has_joined || exit 0
# Without a member, a restore may have stopped kubelet on purpose.
if etcd_runs; then start_stopped_kubelet; fi
unblock_clients
full=no
if is_surely_full; then
  full=yes
elif [ "$ROLE" = master ]; then
  waiting_until "the API server of this host is ready" within 120 api_server_ready || die "the API server of this host is not ready, so no other one can pause" "$(repair_this_host kube-apiserver)"
fi
database=$(own_database) || exit 1
leader=no
if [ "$(status_field MemberID)" = "$(status_field Leader)" ]; then leader=yes; fi
echo "size=${database%% *} quota=${database##* } free=$(free_space /var/lib/etcd) leader=$leader full=$full"
