# shellcheck shell=bash
# Repairs what an interrupted step has left on an existing node. This happens before a step asks the cluster, which may
# be down because of it. `prepare` repairs it as well, because no other step follows if the user has reverted the
# change.

[[ -v lib_interrupted ]] && return
readonly lib_interrupted=1
. "$STEP_LIB/core/rollback.sh"
. "$STEP_LIB/node/containerd.sh"
. "$STEP_LIB/node/endpoint.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/kubelet.sh"
. "$STEP_LIB/node/node.sh"
case $ROLE in
  master)
    . "$STEP_LIB/certificates/sans.sh"
    . "$STEP_LIB/control-plane/backup-manifests.sh"
    ;;
  etcd) . "$STEP_LIB/etcd/external-member-settings.sh" ;;
esac

mend_unfinished() {
  has_joined || return 0
  bring_back_api_server
  mend_change containerd
  mend_change kubelet
  start_stopped_kubelet
  if [ "$ROLE" != etcd ]; then return_to_previous_endpoint; fi
  if [ "$ROLE" = master ]; then finish_certificates; fi
  mend_change manifests
  mend_change etcd_pod
}
