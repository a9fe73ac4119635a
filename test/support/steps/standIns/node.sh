# What kubelet and etcd do by themselves on this host.

# Steps restart kubelet while kubeadm runs. One waits for the other, so that the result does not depend on chance.
take_turn() { exec 8<"$cluster" && flock 8; }

start_service() {
  ! is_active "$HOST" "$1" || return 0
  echo $$ >"$cluster/services/$HOST.$1"
  [[ $1 == kubelet && -e $cluster/checkpoints.$HOST ]] || return 0
  if start_managers; then rm -f "$cluster/refused.$HOST"; else : >"$cluster/refused.$HOST"; fi
}

# A static CPU manager needs a reservation. Each checkpoint must have the configured policy, and a static one its reservations.
# Source: Kubernetes 1.37, pkg/kubelet/cm/{cpumanager,memorymanager} (NewManager, restoreState, validateState)
start_managers() {
  local settings=$HOST_ROOT/var/lib/kubelet/config.yaml cpu=none memory=None
  if grep -qx 'cpuManagerPolicy: static' "$settings"; then cpu="static $(grep -E '^reservedSystemCPUs|strict-cpu' "$settings")" || return 1; fi
  if grep -qx 'memoryManagerPolicy: Static' "$settings"; then memory="Static $(grep '^    memory:' "$settings")"; fi
  restore_state cpu "$cpu" && restore_state memory "$memory"
}

restore_state() {
  local file
  file=$(<"$cluster/checkpoints.$HOST")/$1_manager_state
  if [ -e "$file" ]; then [ "$(<"$file")" = "$2" ]; else echo "$2" >"$file"; fi
}

stop_service() {
  is_active "$HOST" "$1" || return 0
  rm "$cluster/services/$HOST.$1"
  if [ "$1" = kubelet ]; then rm -f "$cluster/registered/$HOST"; fi
}

stop_pod() {
  [ -e "$cluster/pods/$HOST.$1" ] || return 0
  rm "$cluster/pods/$HOST.$1"
  watch_quorum
}

settle() {
  local component
  if kubelet_runs "$HOST" && is_active "$HOST" containerd; then
    for component in "${components[@]}"; do follow_manifest "$component"; done
    register_node
  fi
  watch_quorum
}

# Of several files with the same pod, the last by name counts. Only copies with a suffix are simulated.
# Source: Kubernetes, pkg/kubelet/config/file.go (extractFromDir, replaceStore)
follow_manifest() {
  local manifest=$kubernetes/manifests/$1.yaml pod=$cluster/pods/$HOST.$1 file
  for file in "$manifest"?*; do manifest=$file; done
  if [[ -e $manifest && -e $pod && $(<"$pod") == *$'\n'"$(<"$manifest")" ]]; then return; fi
  stop_pod "$1"
  [ -e "$manifest" ] || return 0
  printf '%s\n' "$1.$$" "$(<"$manifest")" >"$pod"
  [ "$1" = etcd ] || return 0
  # Source: etcd 3.7.0, server/etcdserver/version/downgrade.go (MustDetectDowngrade)
  [[ ! -e $cluster/etcd-3.7 || $(<"$pod") == */etcd:3.7.* ]] || fail_test "starts an older etcd than the cluster's"
  start_member
  raise_etcd_version
}

# kubelet creates its Node only once after each start. Only kubeadm labels it as a master.
register_node() {
  local role=worker words
  [[ ! -e $cluster/registered/$HOST && -e $kubernetes/kubelet.conf ]] && api_serves "$(<"$kubernetes/kubelet.conf")" || return 0
  read -r role _ 2>/dev/null <"$cluster/nodes/$HOST"
  words=$(kubelet --version)
  echo "$role ${words#* v}" >"$cluster/nodes/$HOST"
  : >"$cluster/registered/$HOST"
}

# etcd reads its initial cluster only if it has no data.
start_member() {
  local standing='' token
  read -r standing token 2>/dev/null <"$cluster/members/$HOST"
  if [ -e "$data/member/token" ]; then
    return
  elif [ -e "$data/member/snap/db" ]; then # restored from a snapshot
    start_new_etcd
    tar --extract --file "$data/member/snap/db" --directory "$cluster"
  elif [ "$standing" = unstarted ]; then
    write_member learner "$token"
  elif [[ $(<"$kubernetes/manifests/etcd.yaml") != *--initial-cluster-state=existing* ]]; then
    start_new_etcd
  fi
}

start_new_etcd() {
  rm -f "$cluster"/{nodes,cordons}/*
  become_only_member
}

become_only_member() {
  ! has_quorum || fail_test "starts a second etcd beside one that has a quorum"
  rm -f "$cluster"/members/*
  write_member voter $$
  echo "$HOST" >"$cluster/leader"
}

# write_member STANDING TOKEN
# Source of the folders: https://etcd.io/docs/latest/learning/persistent-storage-files/
write_member() {
  mkdir -p "$data"/member/{snap,wal}
  : >>"$data/member/snap/db"
  echo "$2" >"$data/member/token"
  echo "$1 $2" >"$cluster/members/$HOST"
}
