# shellcheck shell=bash
# A change of kube-proxy, CoreDNS or the network add-on, which is taken back if the pods do not survive it. Until the change has ended, a
# Secret has what was there before, so that any master can continue it, and the DaemonSets replace no pod by themselves.
# That record has the lines "object OBJECT JSON", "pod OBJECT POD" and "revision OBJECT SECRET" (addon-pods.sh). The KIND "release"
# stands for Helm's history.
# Source: https://kubernetes.io/docs/tasks/manage-daemon/update-daemon-set/ (OnDelete),
#         https://kubernetes.io/docs/reference/using-api/server-side-apply/ (managedFields); helm/helm, pkg/action/upgrade.go

[[ -v lib_addon_change ]] && return
readonly lib_addon_change=1
. "$STEP_LIB/control-plane/addon-pods.sh"
. "$STEP_LIB/control-plane/paused-nodes.sh"
. "$STEP_LIB/core/comparison.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/kubectl.sh"

# Of a DaemonSet that has the strategy OnDelete only until the change has ended.
readonly held_annotation=kubeadm-ha/rollout-held
readonly held_rollout="{\"metadata\":{\"annotations\":{\"$held_annotation\":\"yes\"}},\"spec\":{\"updateStrategy\":{\"type\":\"OnDelete\"}}}"
readonly released_rollout="{\"metadata\":{\"annotations\":{\"$held_annotation\":null}},\"spec\":{\"updateStrategy\":{\"type\":\"RollingUpdate\"}}}"

# begin_addon_change NAME OBJECT…: keeps the record of an interrupted change.
begin_addon_change() {
  local object
  read_addon_record "$1"
  for object in "${@:2}"; do hold_rollout "$object"; done
  [ -z "$addon_record" ] || return 0
  addon_record=$(for object in "${@:2}"; do describe_object "$object" || exit; done) || exit 1
  gzip <<<"$addon_record" | run in_system create secret generic "kubeadm-ha-before-$1" --from-file record=/dev/stdin \
    || die "the present state of $1 could not be saved in kube-system"
}

# end_addon_change NAME ADVICE: brings the change to all pods, or takes it back and ends the step.
end_addon_change() {
  local object verdict failure='' outcome='the change is taken back'
  read_addon_record "$1"
  for object in $(recorded_objects daemonset); do hold_rollout "$object"; done
  for object in $(recorded_objects daemonset) $(recorded_objects deployment); do
    roll_out "$object" && continue
    if is_stalled; then
      say "warning: the rollback goes on without ${object##*/}: $(explain_verdict "$object")"
      # shellcheck disable=SC2034  # for the caller
      has_stalled=yes
      continue
    fi
    failure="${object##*/} does not survive the change: $(explain_verdict "$object")"
    break
  done
  if [ -n "$failure" ]; then
    say "$failure"
    take_addon_back || outcome="the change is taken back, but the former pods do not work either ('npx kubeadm-ha status' says more)"
  fi
  for object in $(recorded_objects daemonset); do release_rollout "$object"; done
  run in_system delete secret "kubeadm-ha-before-$1" --ignore-not-found || die "the Secret kube-system/kubeadm-ha-before-$1 could not be deleted"
  [ -z "$failure" ] || die "$failure; $outcome" "$2"
}

read_addon_record() {
  addon_record=$(read_object "kube-system/secret/kubeadm-ha-before-$1" '{.data.record}') || exit 1
  [ -z "$addon_record" ] || addon_record=$(base64 --decode <<<"$addon_record" | gunzip)
}

# recorded object|pod|revision OBJECT
recorded() { awk -v start="$1 $2 " 'index($0, start) == 1 { print substr($0, length(start) + 1) }' <<<"$addon_record"; }

# recorded_objects KINDS: a regular expression.
recorded_objects() { awk -v kinds="/($1)/" '$1 != "pod" && $2 ~ kinds && !seen[$2]++ { print $2 }' <<<"$addon_record"; }

# Prints its lines of the record. A pod counts as ready only on a node that is Ready and not paused.
describe_object() {
  local json nodes
  if [[ $1 == */release/* ]]; then
    helm_revisions "$1" | sed "s,^,revision $1 ,"
    return
  fi
  json=$(read_object "$1" '{@}') || return
  [ -n "$json" ] || return 0
  printf 'object %s %s\n' "$1" "$json"
  [[ $1 == */daemonset/* || $1 == */deployment/* ]] || return 0
  {
    nodes=$(ready_nodes | without_paused 1) \
      && pods_of "$1" | awk -v start="pod $1" 'FILENAME == ARGV[1] { up[$0]; next } !($2 in up) { $3 = "unready" } { print start, $0 }' <(echo "$nodes") -
  } || die "the pods of $1 cannot be read from the API server at $ENDPOINT"
}

# without_paused COLUMN
without_paused() { awk -v column="$1" 'FILENAME == ARGV[1] { paused[$0]; next } !($column in paused)' <(cat "$paused_nodes" 2>/dev/null) -; }

helm_revisions() {
  kube --request-timeout=30s --namespace "${1%%/*}" get secrets --selector "owner=helm,name=${1##*/}" --output name 2>>"$STEP_LOG" || die "the history of $1 cannot be read"
}

hold_rollout() {
  local strategy
  [[ $1 == */daemonset/* ]] || return 0
  strategy=$(read_object "$1" '{.spec.updateStrategy.type}') || exit 1
  [ "$strategy" != RollingUpdate ] || patch_keeping_managers "$1" "$held_rollout"
}

release_rollout() {
  local held
  held=$(read_object "$1" "{.metadata.annotations.$held_annotation}") || exit 1
  [ -z "$held" ] || patch_keeping_managers "$1" "$released_rollout"
}

# patch_keeping_managers OBJECT PATCH
patch_keeping_managers() {
  local managers
  managers=$(read_object "$1" '{.metadata.managedFields}') || exit 1
  run on_object "$1" patch --type merge --patch "$2" || die "$1 could not be changed"
  set_managers "$1" "$managers"
}

# set_managers OBJECT JSON: with kubectl as a manager of its fields, Pulumi's next change would conflict with them, or not remove them.
set_managers() {
  [ -z "$2" ] || run on_object "$1" patch --type merge --patch-file /dev/stdin <<<"{\"metadata\":{\"managedFields\":$2}}" || die "$1 could not be changed"
}

# differs OBJECT JSONPATH
differs() {
  local present
  present=$(read_object "$1" "$2") || exit 1
  [ "$present" != "$(recorded object "$1" | field - "$2")" ]
}

# Pods read a ConfigMap when they start, so without a restart its mistake would show much later.
has_new_config_map() {
  local map template
  template=$(recorded object "$1" | field - '{.spec.template.spec}')
  for map in $(recorded_objects configmap); do
    if [[ ${map%%/*} == "${1%%/*}" && $template == *"\"name\":\"${map##*/}\""* ]] && differs "$map" '{.data}{.binaryData}'; then return 0; fi
  done
  return 1
}

# roll_out OBJECT: only a workload that has worked can fail. Sets `verdict`.
roll_out() {
  local before exists
  before=$(recorded pod "$1")
  exists=$(read_object "$1" '{.metadata.name}') || exit 1
  [ -n "$exists" ] || return 0
  if [[ $1 == */deployment/* ]]; then
    [[ $before == *' ready '* ]] && differs "$1" '{.spec.template}' || return 0
    # It gets no new pod if it is scaled to zero, or waits for the end of one on a node that is off.
    waiting_until "a new pod of ${1##*/} works" await_pods "$1" "$before" any "$first_pod_runs" || [ "${verdict% }" = waits ]
  elif differs "$1" '{.spec.template}' || has_new_config_map "$1"; then
    restart_daemon_set "$1" all
  else
    restart_daemon_set "$1" new # they may have the settings of an interrupted change
  fi
}

# restart_daemon_set OBJECT all|new: leaves the pods of a DaemonSet alone if its owner has chosen OnDelete. Sets `verdict`.
restart_daemon_set() {
  local marks pods nodes judged
  marks=$(read_object "$1" "{.metadata.annotations.$held_annotation}{.spec.template.metadata.annotations.$pause_annotation}") || exit 1
  [ -n "$marks" ] || return 0
  verdict=waits
  if is_stalled && ! within "$stuck_pod_limit" is_observed "$1"; then return 1; fi # the newer kube-controller-manager may crash
  wait_until 120 "kube-controller-manager has seen the change of ${1##*/}" is_observed "$1"
  pods=$(pods_of "$1") || die "the pods of $1 cannot be read from the API server at $ENDPOINT"
  nodes=$(nodes_to_restart "$pods" "$(recorded pod "$1")" "$2" | without_paused 2)
  judged=$(sed -n 's/^judged //p' <<<"$nodes")
  [ -z "$judged" ] || [ "$(read_object "$1" '{.status.desiredNumberScheduled}')" != 0 ] || return 1
  replace_pods "$1" "$pods" "$judged" "$(sed -n 's/^other //p' <<<"$nodes")"
}

is_observed() {
  local generations
  generations=$(on_object "$1" get --output 'jsonpath={.status.observedGeneration} {.metadata.generation}') && [ "${generations% *}" = "${generations#* }" ]
}

take_addon_back() {
  local object status=0
  say "takes the change back"
  for object in $(recorded_objects 'configmap|.*role|.*rolebinding') $(recorded_objects 'daemonset|deployment'); do restore_object "$object"; done
  for object in $(recorded_objects release); do drop_new_revisions "$object"; done
  for object in $(recorded_objects daemonset); do restart_daemon_set "$object" new || status=1; done
  return "$status"
}

# An object that was deleted and created again may differ in a field that cannot change.
restore_object() {
  local json uid force=()
  json=$(recorded object "$1")
  differs "$1" '{.metadata.resourceVersion}' || return 0
  uid=$(read_object "$1" '{.metadata.uid}') || exit 1
  [ "$uid" = "$(field - '{.metadata.uid}' <<<"$json")" ] || force=(--force)
  kubectl patch --local --filename - --type merge --patch '{"metadata":{"resourceVersion":null,"uid":null}}' --output json <<<"$json" \
    | run kube --request-timeout=30s replace "${force[@]}" --validate=false --filename - || die "$1 could not be restored" "fix the problem that the lines above show, then run 'pulumi up' again"
  set_managers "$1" "$(field - '{.metadata.managedFields}' <<<"$json")"
}

# Helm's next upgrade compares with its last revision, and would otherwise keep the restored fields that this one lacks.
drop_new_revisions() {
  local revisions
  revisions=$(helm_revisions "$1") || exit 1
  revisions=$(grep -vxFf <(recorded revision "$1") <<<"$revisions") || return 0
  # shellcheck disable=SC2086  # one word for each Secret
  run kube --request-timeout=30s --namespace "${1%%/*}" delete $revisions || die "the failed revision of $1 could not be deleted"
}
