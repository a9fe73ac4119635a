# take-over ROLE ID [FORMER-ID]: gives this node or load balancer the cluster id of a new stack (`recover --state`). From
# then on, it refuses the steps of the former stack.
set -euo pipefail
. "$STEP_LIB/core/cluster-id.sh"
. "$STEP_LIB/core/say.sh"

readonly role=$1 former_id=${3:-}
CLUSTER_ID=$2

# The id is the one that the role's first step leaves.
as_first_step() {
  if [ "$role" = load-balancer ]; then STEP_NAME=install-load-balancer "$@"; else STEP_NAME=prepare "$@"; fi
}

present_id=$(as_first_step carried_cluster_id)
[[ -z $present_id || $present_id == "$former_id" || $present_id == "$CLUSTER_ID" ]] \
  || die "this host now belongs to another stack (its cluster id is $present_id)" "use that stack, or run 'npx kubeadm-ha recover --state' in an empty one"
as_first_step carry_cluster_id
say "belongs to the new stack, as a $role"
