# shellcheck shell=bash
# Restarts the pods of an add-on's DaemonSet, and judges the new pods of a DaemonSet or Deployment. Kubernetes' rolling update takes a pod
# without a readiness probe for working as soon as it has started, and does not get past a node that is off.
# An OBJECT is NAMESPACE/KIND/NAME. PODS has a line "NAME NODE ready|unready|ending RESTARTS CONTAINER REASON" for each pod, with the
# first container that does not work. A missing value is "-".
# Source: Kubernetes 1.37, pkg/controller/daemon/update.go

[[ -v lib_addon_pods ]] && return
readonly lib_addon_pods=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/kubectl.sh"

# Seconds: for which the first new pod and the later ones must run; after which one that cannot start, and any other, has failed.
readonly first_pod_runs=10 later_pod_runs=3 stuck_pod_limit=60 pod_limit=300

# shellcheck disable=SC2016  # variables of the template
readonly pod_template='{{define "container"}}{{if not .ready}} {{.restartCount}} {{.name}} {{with .state.waiting}}{{or .reason "-"}}
  {{- else}}{{with .state.terminated}}{{or .reason "-"}}{{else}}-{{end}}{{end}}{{end}}{{end}}
  {{- range .items}}{{$state := "unready"}}{{$restarts := 0}}
  {{- range .status.conditions}}{{if and (eq .type "Ready") (eq .status "True")}}{{$state = "ready"}}{{end}}{{end}}
  {{- if .metadata.deletionTimestamp}}{{$state = "ending"}}{{end}}
  {{- range .metadata.ownerReferences}}{{if .controller}}{{.name}}{{end}}{{end}}/{{.metadata.name}} {{or .spec.nodeName "-"}} {{$state}}
  {{- range .status.initContainerStatuses}}{{template "container" .}}{{end}}
  {{- range .status.containerStatuses}}{{template "container" .}}{{$restarts = or .restartCount $restarts}}{{end}} {{$restarts}} - -{{"\n"}}{{end}}'

# on_object OBJECT VERB ARGUMENT…: runs kubectl.
on_object() { kube --request-timeout=30s --namespace "${1%%/*}" "$2" "${1#*/}" "${@:3}"; }

# read_object OBJECT JSONPATH: prints nothing if it does not exist.
read_object() { on_object "$1" get --ignore-not-found --output "jsonpath=$2" 2>>"$STEP_LOG" || die "$1 cannot be read from the API server at $ENDPOINT"; }

# pods_of OBJECT: prints PODS. The owner decides, because the selector may also have expressions.
pods_of() {
  local selector owner=${1##*/}
  [[ $1 == */daemonset/* ]] || owner+='-[^-]+'
  # shellcheck disable=SC2016  # variables of the template
  selector=$(on_object "$1" get --ignore-not-found --output 'go-template={{range $key, $value := .spec.selector.matchLabels}}{{$key}}={{$value}},{{end}}' 2>>"$STEP_LOG") || return 1
  kube --request-timeout=30s --namespace "${1%%/*}" get pods --selector "${selector%,}" --field-selector status.phase!=Failed,status.phase!=Succeeded \
    --output "go-template=$pod_template" 2>>"$STEP_LOG" | sed -En "s,^$owner/,,p" | cut -d' ' -f1-6
}

ready_nodes() {
  in_system get nodes --output 'jsonpath={range .items[*]}{.metadata.name} {.status.conditions[?(@.type=="Ready")].status}{"\n"}{end}' 2>>"$STEP_LOG" | sed -n 's/ True$//p'
}

# verdict_on PODS FORMER NODES LACKING: judges the pods that are not among the FORMER ones. Each of the NODES needs one, unless it has
# no pod and LACKING is "no": then the DaemonSet does not want one there. With the NODES "any", one pod is enough.
# Prints "crashes POD", "stuck POD", "waits [POD]", or "runs" and words that change with any restart. POD is its line.
verdict_on() {
  awk -v lacking="$4" '
    FILENAME == ARGV[1] { former[$1]; next }
    FILENAME == ARGV[2] { if ($0 == "any") any = 1; else if (NF) awaited[$1]; next }
    !NF || !(any || $2 in awaited) { next }
    { occupied[$2] }
    $1 in former || $3 == "ending" { next }
    $3 == "ready" { served[$2]; running = running " " $1 ":" $4; next }
    $4 >= 2 || $6 == "CrashLoopBackOff" { crashing = $0 }
    $6 ~ /Image|^Create/ { stuck = $0 }
    { starting = $0 }
    END {
      for (node in awaited) if (!(node in served) && (node in occupied || lacking == "yes")) missing = 1
      if (crashing) print "crashes " crashing
      else if (any ? running : !missing) print "runs" running
      else print (stuck ? "stuck " stuck : "waits " starting)
    }' <(echo "$2") <(echo "$3") <(echo "$1")
}

# nodes_to_restart PODS BEFORE all|new: prints "judged NODE" for a node whose pod was ready BEFORE, and "other NODE" for one that has a
# pod now. Those whose pod has changed since come first, and with "new" they are the only ones.
nodes_to_restart() {
  awk -v which="$3" '
    !NF { next }
    FILENAME == ARGV[1] { former[$1]; if ($3 == "ready") judged[$2]; next }
    { has[$2]; if ($3 == "ready") works[$2]; if (!($1 in former)) changed[$2] }
    END {
      for (node in judged) if (!(node in works)) print 1, "judged", node
      else if (node in changed || which == "all") print (node in changed ? 2 : 3), "judged", node
      for (node in has) if (!(node in judged) && (node in changed || which == "all")) print 4, "other", node
    }' <(echo "$2") <(echo "$1") | sort | cut -d' ' -f2-
}

# All nodes that stay have got a bundle's image, so a node that lacks it leaves in this run. Filters PODS.
excuse_missing_image() { awk '$6 ~ /ImagePull/ { $3 = "ready" } 1'; }

# present_verdict OBJECT FORMER NODES: a node that is not Ready any more does not count. The caller may set `has_bundled_image`.
present_verdict() {
  local pods nodes=$3 counts lacking=no
  pods=$(pods_of "$1") || return 1
  if [ "${has_bundled_image:-no}" = yes ]; then pods=$(excuse_missing_image <<<"$pods"); fi
  if [ "$nodes" != any ]; then
    nodes=$(ready_nodes) && counts=$(read_object "$1" '{.status.currentNumberScheduled} {.status.desiredNumberScheduled}') || return 1
    nodes=$(grep -xFf <(echo "$3") <<<"$nodes") || true
    [ "${counts% *}" -ge "${counts#* }" ] || lacking=yes
  fi
  verdict_on "$pods" "$2" "$nodes" "$lacking"
}

# await_pods OBJECT FORMER NODES SECONDS: waits until the new pods have run for that long. Sets `verdict`. A rollback sets
# `may_stall`: pods that neither fail nor start may need the older version on the nodes.
await_pods() {
  local began=$SECONDS since=$SECONDS last
  verdict=waits
  while true; do
    last=$verdict
    verdict=$(present_verdict "$1" "$2" "$3") || verdict=unknown
    [ "$verdict" = "$last" ] || since=$SECONDS
    case $verdict in
      runs*) [ $((SECONDS - since)) -lt "$4" ] || return 0 ;;
      crashes*) return 1 ;;
      stuck*) [ $((SECONDS - began)) -lt "$stuck_pod_limit" ] || return 1 ;;
      waits*) [ $((SECONDS - began)) -lt "$stuck_pod_limit" ] || ! is_stalled || return 1 ;;
    esac
    [ $((SECONDS - began)) -lt "$pod_limit" ] || return 1
    sleep 1
  done
}

is_stalled() { [[ ${may_stall:-no} == yes && $verdict == waits* ]]; }

# replace_pods OBJECT FORMER JUDGED OTHERS: replaces the FORMER pods of a DaemonSet. On the JUDGED nodes, it waits for the new ones: for
# one node first, then for a tenth at a time. Sets `verdict`.
replace_pods() {
  local nodes reached=0 size=1 seconds=$first_pod_runs batch
  mapfile -t nodes < <(grep . <<<"$3")
  while [ "$reached" -lt "${#nodes[@]}" ]; do
    batch=$(printf '%s\n' "${nodes[@]:reached:size}")
    reached=$((reached + size))
    delete_pods "$1" "$2" "$batch"
    waiting_until "the new pod of ${1##*/} works on ${batch//$'\n'/, }" await_pods "$1" "$2" "$(printf '%s\n' "${nodes[@]:0:reached}")" "$seconds" || return 1
    if [ "$verdict" != runs ]; then size=$(((${#nodes[@]} + 9) / 10)) seconds=$later_pod_runs; fi
  done
  delete_pods "$1" "$2" "$4"
}

# delete_pods OBJECT PODS NODES
delete_pods() {
  local names
  names=$(awk 'FILENAME == ARGV[1] { nodes[$0]; next } NF && $2 in nodes { print $1 }' <(echo "$3") <(echo "$2"))
  # shellcheck disable=SC2086  # one word for each pod
  [ -z "$names" ] || run kube --request-timeout=30s --namespace "${1%%/*}" delete pods --wait=false --ignore-not-found $names \
    || die "the pods of ${1##*/} could not be deleted"
}

# explain_verdict OBJECT: prints one line with what `verdict` means, in the words of the pod itself or of Kubernetes.
explain_verdict() {
  local outcome pod node container reason words in_namespace=(kube --request-timeout=30s --namespace "${1%%/*}")
  read -r outcome pod node _ _ container reason <<<"$verdict"
  case $outcome:$pod in
    runs:*) echo "its pods restart again and again" && return ;;
    *:) printf 'it gets no new pod' ;;
    crashes:*) printf 'its pod crashes on %s' "$node" ;;
    *) printf 'its pod does not become ready%s%s' "$([ "$node" = - ] || echo " on $node")" "$([ "$reason" = - ] || echo " ($reason)")" ;;
  esac
  # A container that has just restarted has said nothing yet.
  [ -z "$pod" ] || words=$({ "${in_namespace[@]}" logs "$pod" --container "$container" --tail 100 --previous | grep -v '^unable to retrieve container logs' \
    || "${in_namespace[@]}" logs "$pod" --container "$container" --tail 100; } 2>>"$STEP_LOG" | last_errors) || true
  [ -n "${words:-}" ] || words=$("${in_namespace[@]}" get events --field-selector "type=Warning,involvedObject.name=${pod:-${1##*/}}" --sort-by .lastTimestamp \
    --output 'jsonpath={range .items[*]}{.message}{"\n"}{end}' 2>>"$STEP_LOG" | last_errors) || true
  echo "${words:+: $words}"
}

# Prints the last two errors of a log, or else its last two lines, as one line.
last_errors() {
  tr -d '\000-\010\013-\037' | awk 'NF { all[++lines] = $0 } /^[EF][0-9][0-9][0-9][0-9] / || tolower($0) ~ /error|fatal|panic|failed/ { errors[++count] = $0 }
    END { if (count) print substr(errors[count - 1], 1, 400), substr(errors[count], 1, 400); else print substr(all[lines - 1], 1, 400), substr(all[lines], 1, 400) }' | sed 's/^ *//'
}
