# shellcheck shell=bash
# Objects in etcd, with the keys that have encrypted them.
# Source: https://kubernetes.io/docs/tasks/administer-cluster/encrypt-data/#verifying-that-data-is-encrypted

[[ -v lib_encrypted_objects ]] && return
readonly lib_encrypted_objects=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/etcd.sh"
. "$STEP_LIB/node/kubectl.sh"
. "$STEP_LIB/node/manifests.sh"

argument_of_api_server() { argument "$manifests/kube-apiserver.yaml" "$1"; }

# etcdctl, with the identity of the API server if etcd does not run on the masters.
ask_etcd() {
  local pki=/etc/kubernetes/pki
  if [ "$ETCD" = stacked ]; then
    etcdctl "$@"
  else
    in_etcd_image "$pki" etcdctl --endpoints "$(argument_of_api_server etcd-servers)" --cacert "$pki/etcd/ca.crt" \
      --cert "$pki/apiserver-etcd-client.crt" --key "$pki/apiserver-etcd-client.key" "$@"
  fi
}

etcd_root() {
  local prefix
  prefix=$(argument_of_api_server etcd-prefix)
  echo "${prefix:-/registry}"
}

# folder_of RESOURCE: prints where etcd has its objects.
folder_of() { if [[ $1 == *.* ]]; then echo "$(etcd_root)/${1#*.}/${1%%.*}/"; else echo "$(etcd_root)/$1/"; fi; }

# some_objects START FOLDER: prints "PATH KEY" of the first objects from START on. KEY is "identity" for plain text.
some_objects() {
  ask_etcd get "$1" "${2%/}0" --limit 500 --write-out fields --command-timeout 60s | awk '
    /^"Key" : / { path = substr($0, 10, length($0) - 10) }
    /^"Value" : / {
      key = "identity"
      if (index($0, "\"Value\" : \"k8s:enc:") == 1) { split($0, part, ":"); key = part[6] }
      print path, key
    }'
}

objects_of() { objects_below "$(folder_of "$1")"; }

# objects_below FOLDER: prints "PATH KEY" of all its objects, the path without the folder. Reads some at a time, to save memory.
objects_below() {
  local folder=$1 next=$1 objects
  while true; do
    objects=$(some_objects "$next" "$folder") || return 1
    [ -n "$objects" ] || return 0
    echo "${objects//"$folder"/}"
    next=$(tail -n 1 <<<"$objects")
    next="${next% *}!" # no path has a lower character
  done
}

# namespaces_to_write KEY RESOURCE: prints those with objects that a different key has written; "-" for objects without a namespace.
namespaces_to_write() {
  local objects
  objects=$(objects_of "$2") || return 1
  awk -v key="$1" 'NF && $2 != key { print ($1 ~ /\// ? substr($1, 1, index($1, "/") - 1) : "-") }' <<<"$objects" | sort --unique
}

# An API server writes an object again, even if nothing has changed, if its key is not the present one.
write_again() {
  local place=(--namespace "$2")
  if [ "$2" = - ]; then place=(); fi
  kube "${place[@]}" get "$1" --output json | run kube "${place[@]}" replace --validate=false --filename - || true # others may change objects meanwhile
}

# write_all_with KEY RESOURCE: KEY is the API server's first one. After a failure, `stale_namespaces` have objects with another.
write_all_with() {
  local namespace
  for _ in 1 2 3 4 5; do
    stale_namespaces=$(namespaces_to_write "$@") || die "etcd cannot be read"
    [ -n "$stale_namespaces" ] || return 0
    say "writes $2 in $(wc -l <<<"$stale_namespaces") namespaces again with the present key"
    for namespace in $stale_namespaces; do write_again "$2" "$namespace"; done
  done
  return 1
}
