# shellcheck shell=bash
# What a restore of etcd does not set back: the settings of kubeadm and of this program, which are newer than the snapshot.
# Also the present Nodes and volumes, to compare them with the restored ones.

[[ -v lib_kept_settings ]] && return
readonly lib_kept_settings=1
. "$STEP_LIB/control-plane/user-bindings.sh"
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/alone.sh"

# Exists until Pulumi's state shows the result of the restore. `snapshot` has the name of the snapshot whose data already
# has the settings.
readonly kept_settings=/var/lib/kubeadm-ha/kept-settings

# are_settings_kept UNFINISHED SNAPSHOT: an unfinished restore may have replaced the data since the settings were saved.
are_settings_kept() {
  [ -e "$kept_settings/complete" ] && [ "$1" = yes ] && { [ ! -e "$kept_settings/snapshot" ] || { [ "$(<"$kept_settings/snapshot")" = "$2" ] && is_recent "$kept_settings/snapshot"; }; }
}

# keep_settings UNFINISHED: yes if an unfinished restore may already have removed Nodes of hosts that run.
keep_settings() {
  local new=$kept_settings.new
  rm -rf "$new"
  (umask 077 && mkdir -p "$new")
  { present_objects >"$new/objects.yaml" 2>>"$STEP_LOG" && objects "$binding_kinds" --all-namespaces --selector "$login_label" >"$new/users.yaml" \
    && list_nodes >"$new/nodes" && list_volumes >"$new/volumes" && list_former_endpoints >"$new/former-endpoints"; } \
    || die "the API server does not answer, so the cluster's present settings cannot be saved" "$(repair_this_host kube-apiserver)"
  if [ "$1" = yes ] && [ -s "$kept_settings/nodes" ]; then sort --unique --output "$new/nodes" "$new/nodes" "$kept_settings/nodes"; fi
  : >"$new/complete"
  write_out_files "$new"
  rm -rf "$kept_settings"
  mv "$new" "$kept_settings"
}

# Versions, endpoint, access rules.
present_objects() {
  local kind=rbac.authorization.k8s.io rules=kubeadm-ha
  objects --namespace kube-system configmap/{kubeadm-config,kubelet-config,kube-proxy} daemonset/kube-proxy deployment/coredns \
    && objects --namespace kube-public configmap/cluster-info \
    && objects "clusterroles.$kind/$rules:leaving-nodes" "clusterrolebindings.$kind/$rules:"{leaving-nodes,administrators}
}

objects() {
  local found
  found=$(on_this_api_server get --ignore-not-found --output yaml "$@") || return 1
  sed -E '/^ +(uid|resourceVersion|creationTimestamp|generation):/d' <<<"$found"
  echo ---
}

# Prints "NAME POD-NETWORK" of each node.
list_nodes() { on_this_api_server get nodes --output 'jsonpath={range .items[*]}{.metadata.name} {.spec.podCIDR}{"\n"}{end}' | sort; }

list_volumes() { on_this_api_server get persistentvolumes --output 'jsonpath={range .items[*]}{.metadata.name}{"\n"}{end}' | sort; }

# Hosts of former endpoints, which stay in the API servers' certificates (lib/control-plane/endpoint.sh).
list_former_endpoints() { on_this_api_server get namespace kube-system --output 'jsonpath={.metadata.annotations.kubeadm-ha/former-endpoints}'; }

write_settings() {
  local former
  former=$(<"$kept_settings/former-endpoints")
  revoke_bindings on_this_api_server && apply_kept objects.yaml \
    && { [ -z "$former" ] || run on_this_api_server annotate namespace kube-system --overwrite "kubeadm-ha/former-endpoints=$former"; }
}

apply_kept() { run on_this_api_server apply --validate=false --server-side --force-conflicts --field-manager kubeadm-ha --filename "$kept_settings/$1"; }

# put_back_settings SNAPSHOT
put_back_settings() {
  waiting_until "the API server has stored the cluster's settings" within 60 write_settings \
    || die "the cluster's settings could not be written" "$again"
  if grep -qs "$login_label" "$kept_settings/users.yaml" && ! apply_kept users.yaml; then
    say "warning: some users lack their rights, probably in a namespace that is newer than the snapshot; run \"pulumi up --replace '**-user-bindings'\""
  fi
  echo "$1" >"$kept_settings/snapshot.tmp"
  put_marker "$kept_settings/snapshot"
}

# An empty list would remove all nodes, so it counts as a failure.
list_restored_nodes() { waiting_until "the API server lists the restored Nodes" within 60 save_restored_nodes || die "the restored Nodes cannot be listed" "$again"; }

save_restored_nodes() { list_nodes >"$kept_settings/nodes-restored" && [ -s "$kept_settings/nodes-restored" ]; }

# Prints the nodes, except for this one, that have joined after the snapshot. A node with other addresses for its pods has
# joined again since then.
newer_nodes() { comm -23 "$kept_settings"/{nodes,nodes-restored} | names_of_others; }

# Prints the nodes, except for this one, that have left since the snapshot.
former_nodes() { comm -13 "$kept_settings"/{nodes,nodes-restored} | names_of_others; }

names_of_others() { awk -v own="$NODE_NAME" '$1 != own { print $1 }' | paste -sd ' '; }

say_unknown_volumes() {
  local unknown
  unknown=$(comm -23 "$kept_settings/volumes" <(list_volumes) | paste -sd ' ')
  [ -z "$unknown" ] || say "the cluster no longer knows these volumes, which are newer than the snapshot: $unknown"
}
