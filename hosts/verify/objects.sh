#!/usr/bin/env bash
# objects: manages the objects of `npm run verify` through this master's API server.
# Reads settings from stdin, as shell variables:
#   ACTION    look    prints what hosts/status/cluster.sh does, or "fact membership none" on a host that has not joined
#             create  removes the objects of earlier runs, and creates SERVICE and then OBJECTS
#             list    prints this run's objects, as soon as all pods have an address, or after WAIT seconds
#             deny    makes this run's policy deny all egress. Prints "fact allowing NAME" for a policy that may overrule that
#             remove  removes this run's objects. Prints "replaced" if another run has done that
#   LABEL, RUN         the key and the value of the objects' label
#   POLICY             the name of this run's policy
#   SERVICE, OBJECTS   JSON. @IMAGE@ stands for the sandbox image, and @OWNER@ for the uid of the Service
# list prints lines with fields separated by tabs:
#   service NAME ADDRESSES
#   pod NAME NODE UID ADDRESSES HOST-ADDRESS REFUSAL
#   event POD MESSAGE    a warning about a pod
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
readonly here
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
unset {http,https,all,no}_proxy {HTTP,HTTPS,ALL,NO}_PROXY
. /dev/stdin
. "$here/../lib/core/own-tools.sh"
. "$here/../status/cluster.sh"
use_own_tools "$here/tools"

in_namespace() { ask_own_api_server "$1" --namespace kube-system "${@:2}"; }

look() {
  local nodes
  if [ ! -e /etc/kubernetes/admin.conf ]; then
    printf 'fact\tmembership\tnone\n'
    return
  fi
  nodes=$(list_nodes 30)
  echo "$nodes"
  tell_pod_network "$nodes" 40
}

create() {
  local image owner
  remove_labelled "$LABEL"
  # The key is sandbox_image before containerd 2.0.
  image=$(containerd config dump 2>/dev/null | sed -En "s/^ *sandbox(_image)? = ['\"](.+)['\"]$/\2/p" | tail -n 1) || true
  owner=$(in_namespace 60 create --validate=false --filename - --output 'jsonpath={.metadata.uid}' <<<"$SERVICE")
  sed "s#@IMAGE@#${image:-registry.k8s.io/pause}#g; s#@OWNER@#$owner#g" <<<"$OBJECTS" \
    | in_namespace 900 create --validate=false --filename - >/dev/null
}

list() {
  local pods
  while pods=$(list_objects pods --selector "$LABEL=$RUN") && has_waiting_pod <<<"$pods" && [ "$SECONDS" -lt "$WAIT" ]; do sleep 0.5; done
  [ -n "$pods" ] || pods=$(list_objects pods --selector "$LABEL=$RUN")
  echo "$pods"
  list_objects services --selector "$LABEL=$RUN"
  list_objects services --field-selector metadata.name=kubernetes --namespace default
  if has_waiting_pod <<<"$pods"; then list_objects events --field-selector type=Warning,involvedObject.kind=Pod; fi
}

list_objects() { in_namespace 30 get "$@" --output "go-template-file=$here/objects.template"; }

has_waiting_pod() { awk -F '\t' '$1 == "pod" && $5 == "" && $7 == "" { found = 1 } END { exit !found }'; }

# Policies only add to each other.
deny() {
  in_namespace 30 patch networkpolicy "$POLICY" --type merge --patch '{"spec":{"egress":null}}' >/dev/null
  in_namespace 30 get networkpolicies --output 'go-template=
    {{- range .items}}{{if and .spec.egress (not .spec.podSelector)}}fact{{"\t"}}allowing{{"\t"}}{{.metadata.name}}{{"\n"}}{{end}}{{end}}'
}

remove() {
  local removed
  removed=$(remove_labelled "$LABEL=$RUN")
  [[ $removed == *service/* ]] || echo replaced
}

# With force, because a node that is off would never confirm it. kubelet still stops the pods.
remove_labelled() { in_namespace 900 delete pods,networkpolicies,services --selector "$1" --force --wait=false --output name; }

"$ACTION"
