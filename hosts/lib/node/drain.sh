# shellcheck shell=bash
# Moves pods away from this node. Settings (DRAIN_TIMEOUT in seconds, DRAIN_ON_TIMEOUT) come in drain.conf on stdin.
# Source: https://kubernetes.io/docs/tasks/administer-cluster/safely-drain-node/

[[ -v lib_drain ]] && return
readonly lib_drain=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/kubectl.sh"
. "$STEP_LIB/node/node.sh"

read_drain_settings() {
  . /run/kubeadm-ha/drain.conf
}

# evictable_pods [FIELD-SELECTOR]: prints "UID|OWNER'S KIND|NAMESPACE/NAME|TIME OF DELETION" for each pod, except those of DaemonSets and static pods.
# shellcheck disable=SC2120  # hosts/shutdown passes it
evictable_pods() {
  kube --request-timeout=30s get pods --all-namespaces --field-selector "spec.nodeName=$NODE_NAME${1:+,$1}" --output \
    jsonpath='{range .items[*]}{.metadata.uid}|{.metadata.ownerReferences[?(@.controller==true)].kind}|{.metadata.namespace}/{.metadata.name}|{.metadata.deletionTimestamp}{"\n"}{end}' \
    | awk -F '|' '$2 != "DaemonSet" && $2 != "Node"'
}

# remaining_pods PODS: names those of these evictable pods that are still there, each with the cause. Others do not count: a
# controller that tolerates the cordon may put a new pod on the node.
remaining_pods() {
  evictable_pods | PODS=$1 awk -F '|' 'index(ENVIRON["PODS"], $1) {
    printf "%s%s (%s)", separator, $3, $4 != "" ? "terminating" : $2 == "" ? "no controller" : "not evicted"
    separator = ", "
  }'
}

have_left() {
  local remaining
  remaining=$(remaining_pods "$1") && [ -z "$remaining" ]
}

# drain PODS [OPTION…]: kubectl queries each pod until it is gone. A worker's identity may not query a deleted pod, so there
# kubectl can fail after a successful drain.
drain() {
  note_activity "waits until the pods have left the node $NODE_NAME"
  run kube drain "$NODE_NAME" --ignore-daemonsets --delete-emptydir-data --timeout="${DRAIN_TIMEOUT}s" "${@:2}" || have_left "$1" || return
  note_activity "has drained the node $NODE_NAME"
}

# Prints "cordoned" or "open".
openness() {
  local unschedulable
  unschedulable=$(kube --request-timeout=30s get node "$NODE_NAME" --output 'jsonpath={.spec.unschedulable}') || return 1
  if [ "$unschedulable" = true ]; then echo cordoned; else echo open; fi
}

# Prints what the program has saved for this node's turn (components/workloads/rolloutWaits.ts); nothing outside of one.
drain_record() {
  kube --request-timeout=30s get node "$NODE_NAME" --output 'jsonpath={.metadata.annotations.kubeadm-ha/workloads}' 2>>"$STEP_LOG" \
    || die "node $NODE_NAME cannot be read from the API server at $ENDPOINT"
}

# reopen BEFORE: uncordons the node after an upgrade, unless it was cordoned before or the configuration drains it.
reopen() {
  [ "$1" = cordoned ] || [ -e "$drained_marker" ] || run kube --request-timeout=30s uncordon "$NODE_NAME" || die "the node could not be uncordoned"
}

# drain_node [or-keep]: evicts the pods, which PodDisruptionBudgets can delay. After the time limit, the configuration decides.
# With "or-keep", the remaining pods stay instead.
drain_node() {
  local node pods began=$SECONDS
  node=$(kube --request-timeout=30s get node "$NODE_NAME" --ignore-not-found --output name 2>>"$STEP_LOG") \
    || die "node $NODE_NAME cannot be read from the API server at $ENDPOINT"
  [ -n "$node" ] || return 0 # an interrupted leave has deleted it already
  say "drains the node $NODE_NAME"
  run kube --request-timeout=30s cordon "$NODE_NAME" || die "node $NODE_NAME could not be cordoned"
  pods=$(evictable_pods 2>>"$STEP_LOG") || die "the pods of $NODE_NAME cannot be read from the API server at $ENDPOINT"
  ! idly drain "$pods" || return 0
  if [ "${1:-}" = or-keep ]; then
    say "warning: goes on with the pods that remain after $((SECONDS - began)) s: $(remaining_pods "$pods")"
    return 0
  elif [ "$DRAIN_ON_TIMEOUT" = delete ]; then
    say "deletes the pods that remain after $((SECONDS - began)) s: $(remaining_pods "$pods")"
    ! idly drain "$pods" --force --disable-eviction || return 0
    # With this option, kubectl on a worker fails as soon as the first pod is gone.
    [ "$ROLE" != worker ] || ! within "$DRAIN_TIMEOUT" have_left "$pods" || return 0
  fi
  pods=$(remaining_pods "$pods" 2>>"$STEP_LOG") || die "the pods of $NODE_NAME cannot be read from the API server at $ENDPOINT"
  [ -z "$pods" ] || die "the drain of $NODE_NAME has failed after $((SECONDS - began)) s; these pods stay: $pods" "$(drain_advice "$pods"), then run 'pulumi up' again"
}

# kubectl evicts nothing while there is a pod without a controller.
drain_advice() {
  if [[ $1 == *'(no controller)'* ]]; then
    echo "nothing would create a pod without a controller again: delete it, or set drain.onTimeout: delete"
  elif [[ $1 == *'(not evicted)'* ]]; then
    echo "the lines above say what refuses the eviction, usually a PodDisruptionBudget: let it allow a disruption"
  elif kubelet_healthy; then
    echo "'kubectl describe pod --namespace NAMESPACE NAME' shows what each one waits for: remove its finalizers, or shorten its grace period, or raise drain.timeoutSeconds"
  else
    echo "only kubelet can end these pods, and it does not run: start it with $(repair_command "$NODE_NAME"), or fix the error in 'journalctl -u kubelet' on this host"
  fi
}
