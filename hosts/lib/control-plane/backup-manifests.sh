# shellcheck shell=bash
# Backup of the static pods' manifests and of the files that they name, until the control plane is healthy with the new
# ones.

[[ -v lib_backup_manifests ]] && return
readonly lib_backup_manifests=1
. "$STEP_LIB/control-plane/files.sh"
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
verify_manifests() {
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
  rm -rf "$kept_manifests.new"
  (umask 077 && mkdir -p "$kept_manifests.new" && cp "$manifests"/*.yaml "$kept_manifests.new")
  if [ -d "$control_plane_files" ]; then cp --archive "$control_plane_files" "$kept_manifests.new/files"; fi
  write_out
  mv -T "$kept_manifests.new" "$kept_manifests"
}

restore_manifests() {
  local file newer_etcd=no
  if upgraded_etcd_serves; then newer_etcd=yes; fi
  run systemctl stop kubelet || true
  (remove_static_pods) || remove_control_plane_pods # it exits if etcd's leadership cannot be handed over
  place_control_plane_files "$kept_manifests/files"
  for file in "$kept_manifests"/*.yaml; do
    if [ "$newer_etcd-${file##*/}" != yes-etcd.yaml ]; then put_manifest "$file"; fi
  done
  run systemctl start kubelet || true
}

# Checks for an upgraded etcd that is healthy. It is not restored, because its data cannot be downgraded after all
# members have the new minor version.
upgraded_etcd_serves() {
  [ -e "$kept_manifests/etcd.yaml" ] && [ "$(etcd_version_in "$kept_manifests/etcd.yaml")" != "$(etcd_version_in "$manifests/etcd.yaml")" ] \
    && own_member_serves
}

# Healthy new manifests stay, and the change continues from there.
mend_manifests() {
  ! within 60 control_plane_healthy || return 0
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
    crictl logs --tail 3 "$(crictl ps --all --label io.kubernetes.pod.namespace=kube-system --name "^$component\$" --quiet | head -n 1)" 2>&1 | sed "s/^/$component: /" || true
  done
}
