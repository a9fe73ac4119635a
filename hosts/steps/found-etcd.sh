# found-etcd [GENERATION]: starts the first member of an external etcd, once in the cluster's life. The others join it.
# Source: https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/setup-ha-etcd-with-kubeadm/
set -euo pipefail
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/external-member.sh"
. "$STEP_LIB/etcd/first-data.sh"
. "$STEP_LIB/node/existing-cluster.sh"
. "$STEP_LIB/node/foreign-files.sh"
. "$STEP_LIB/node/identity.sh"
. /etc/kubeadm-ha/host.conf
. "$STEP_LIB/maintenance/markers.sh"

receive_file
decide
if [ "$action" = keep ]; then
  say "is a member of etcd already"
  exit 0
fi
receive_init_settings
refuse_other_init_host
if ! attempt_finished; then
  receive_file # the hosts to ask whether the cluster exists
  refuse_existing_cluster etcd master endpoint
  if attempt_cut_off; then clear_member; fi
  claim_etcd_data
  mark_attempt begun
  receive_files
  members=$NODE_NAME=https://$ETCD_ADDRESS:2380
  member_configuration new "$members"
  place_first_data /run/kubeadm-ha/etcd.yaml
  say "initializes etcd"
  run_member new "$members"
  mark_attempt finished
fi
wait_for_member 60 "etcd is healthy"
restrict_files
skip_round "$@"
mark_joined
say "etcd is initialized"
