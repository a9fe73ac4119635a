# shellcheck shell=bash
# Backup of the static pods' manifests and of the files that they name, until the control plane is healthy with the new
# ones.

[[ -v lib_backup_manifests ]] && return
readonly lib_backup_manifests=1
. "$STEP_LIB/control-plane/files.sh"
. "$STEP_LIB/control-plane/losses.sh"
. "$STEP_LIB/control-plane/replace.sh"
. "$STEP_LIB/control-plane/restart.sh"
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/rollback.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/etcd.sh"
. "$STEP_LIB/node/manifests.sh"
. "$STEP_LIB/node/node.sh"
. "$STEP_LIB/node/static-pods.sh"

readonly kept_manifests=$before_change/manifests
backups["manifests"]=$kept_manifests

# A wrong setting is taken back after four minutes. An API server that starts slowly gets ten: the controller manager and
# the scheduler give up on it, and kubelet starts them again after growing pauses.
verify_manifests() { waiting_until "the control plane of this host has restarted and is healthy" control_plane_returns; }

control_plane_returns() {
  local is_slow=no
  ! within 60 control_plane_restarted || return 0
  api_server_ready || is_slow=yes
  ! within 180 control_plane_restarted || return 0
  [ "$is_slow" = yes ] && api_server_keeps_running && within 360 control_plane_restarted
}

api_server_keeps_running() { runs_manifest kube-apiserver 2>>"$STEP_LOG" && ! grep -qxE 'etcd|kube-apiserver' <<<"$(ill_components)"; }

control_plane_restarted() { control_plane_healthy && [ -z "$(stale_pods)" ] && steady 10 control_plane_healthy; }

# Prints the static pods of this change that do not run as their manifests say.
stale_pods() {
  local component
  for component in $(changed_manifests "$kept_manifests"); do runs_manifest "$component" || echo "$component"; done
}

save_manifests() {
  copy_present_files "$kept_manifests.new"
  write_out
  mv -T "$kept_manifests.new" "$kept_manifests"
}

# back_up_other_file FILE: adds a certificate or a kubeconfig that changes together with the manifests.
back_up_other_file() {
  [[ -e $1 && ! -e $kept_manifests/others$1 ]] || return 0
  mkdir -p "$kept_manifests/others${1%/*}"
  cp --archive "$1" "$kept_manifests/others$1"
}

restore_manifests() {
  update_backup
  run systemctl stop kubelet || true
  (remove_static_pods) || remove_control_plane_pods # it exits if etcd's leadership cannot be handed over
  put_files_of "$kept_manifests"
  if [ -d "$kept_manifests/others" ]; then find "$kept_manifests/others" -type f -printf '%P\0' | xargs --null -I{} cp --archive "$kept_manifests/others/{}" '/{}'; fi
  run systemctl start kubelet || true
}

# A rollback loses nothing either. etcd may have been moved since an interruption, and an API server that serves may have
# written with its new keys. Their present files then take the place of those in the backup.
update_backup() {
  local running lost keys
  if upgraded_etcd_serves || has_other_data_than "$kept_manifests/etcd.yaml"; then cp "$manifests/etcd.yaml" "$kept_manifests"; fi
  api_server_ready || return 0
  running=$(running_container kube-apiserver || container_in "$manifests/kube-apiserver.yaml" kube-apiserver)
  if lost=$(lost_keys "$running" "$kept_manifests") && [ -z "$lost" ]; then return; fi
  say "its API server keeps its new settings, because it may have written with its new encryption keys"
  keys=$(key_file "$running")
  cp "$manifests/kube-apiserver.yaml" "$kept_manifests"
  if [ -d "$control_plane_files" ]; then cp --recursive --preserve=mode --no-clobber "$control_plane_files" "$kept_manifests" || true; fi
  if [[ $keys == "$control_plane_files"/* ]]; then cp "$keys" "$(copy_in "$kept_manifests" "$keys")"; fi
}

# refuse_manifests CHANGE ADVICE
refuse_manifests() {
  local ill words
  ill=$(ill_components)
  words=$(words_of "$ill" && stale_pods 2>>"$STEP_LOG" | sed 's/$/: no container runs with the image and the arguments of its manifest/')
  say "its control plane does not become healthy; restores the previous manifests"
  roll_back manifests || die "the control plane is healthy neither with $1 nor with the previous manifests" \
    "$(see_log "$(head -n 1 <<<"${ill:-kube-apiserver}")")"
  log_line "last lines of the containers' logs:"$'\n'"$words"
  die "the control plane does not become healthy with $1 (look at: $(paste -sd ' ' <<<"${ill:-all of it}")); the previous manifests are restored, and no other master was changed" "$2"
}

# Checks for an upgraded etcd that is healthy. It is not restored, because its data cannot be downgraded after all
# members have the new minor version.
upgraded_etcd_serves() {
  [ -e "$kept_manifests/etcd.yaml" ] && [ "$(etcd_version_in "$kept_manifests/etcd.yaml")" != "$(etcd_version_in "$manifests/etcd.yaml")" ] \
    && within 20 own_member_serves
}

# Healthy new manifests stay, and the change continues from there.
mend_manifests() {
  ! waiting_until "the control plane of this host is healthy" within 60 control_plane_healthy || return 0
  hold_restart_lock # its etcd member may work
  if [ "$ETCD" = stacked ] && own_member_serves && ! within 20 no_other_member_is_dead; then
    say "its control plane is not healthy after an interrupted change, and stays as it is while another etcd member is down"
    return
  fi
  say "its control plane is not healthy after an interrupted change; restores the previous settings"
  roll_back manifests || say "its control plane is not healthy with the previous settings either"
}

# Prints the names of the control-plane components that have an exited container.
ill_components() {
  local component
  for component in etcd kube-apiserver kube-controller-manager kube-scheduler; do
    [ -z "$(crictl ps --state exited --label io.kubernetes.pod.namespace=kube-system --name "^$component\$" --quiet 2>>"$STEP_LOG")" ] || echo "$component"
  done
}

# words_of COMPONENTS: prints the last lines that their containers have logged.
words_of() {
  local component
  for component in $1; do
    crictl logs --tail 3 "$(crictl ps --all --label io.kubernetes.pod.namespace=kube-system --name "^$component\$" --quiet | sed -n 1p)" 2>&1 | sed "s/^/$component: /" || true
  done
}
