# refuse-deletion: always fails. Pulumi runs it first if it deletes a part of the cluster (components/cluster/phases/guardDeletion.ts).
set -euo pipefail
. "$STEP_LIB/core/say.sh"

die "this command would delete a protected cluster, or parts of a cluster that the configuration still has" \
  "to remove a host, delete its entry and run 'pulumi up'; to delete the cluster, run 'pulumi destroy --run-program' without --target, after a 'pulumi up' with 'protect: false'; otherwise run 'pulumi up' without --replace, with the version of kubeadm-ha that has last updated this stack, after 'pulumi state untaint' if this resource is tainted"
