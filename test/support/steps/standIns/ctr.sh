run_container() {
  while [[ $1 != registry.k8s.io/* ]]; do shift; done
  case ${*:3} in
    # As kube-scheduler 1.36.3 answers.
    *' --only-new '*--version) echo 'Error: unknown flag: --only-new' >&2 && exit 1 ;;
    *' --version') ;; # the component accepts its arguments
    'etcd '*--force-new-cluster)
      . "$SANDBOX/standIns/node.sh"
      ! member_runs "$HOST" || fail_test "starts etcd on the data of a running member"
      become_only_member
      : >"$cluster/containers/$HOST.$2"
      ;;
    # An added member gets its data from the others, and stays a learner until it is promoted.
    # Source: https://etcd.io/docs/latest/op-guide/runtime-configuration/ (add a new member as learner)
    'etcd '*/.rebuilt\ --initial-cluster-state=existing*)
      read -r standing token <"$cluster/members/$HOST"
      [ "$standing" = unstarted ] || fail_test "starts a new member that etcd does not expect"
      mkdir -p "$data"/.rebuilt/member/{snap,wal}
      : >"$data/.rebuilt/member/snap/db"
      echo "$token" | tee "$data/.rebuilt/member/token" >"$cluster/containers/$HOST.$2"
      echo "learner $token" >"$cluster/members/$HOST"
      ;;
    'etcd --data-dir '*) echo "$5" >"$cluster/containers/$HOST.$2" ;;
    *) . "$SANDBOX/standIns/etcd.sh" "${@:3}" ;;
  esac
}

# ask_temporary_etcd CONTAINER ARGUMENT…
ask_temporary_etcd() {
  [ -s "$cluster/containers/$HOST.$1" ] || reply no-container
  [[ $* == *' get /registry/ '* ]] || return 0
  for key in $(tar --list --file "$(<"$cluster/containers/$HOST.$1")/member/snap/db" --wildcards 'nodes/?*'); do
    name=${key#*/} answer key
  done
}

is_active "$HOST" containerd || exit 1
if [ "$1" = --namespace ]; then shift 2; fi
case $* in
  version | 'images import '* | 'images ls '*) ;;
  'tasks list') for container in "$cluster"/{pods,containers}/"$HOST".*; do answer task; done ;;
  'containers list --quiet') for file in "$cluster/containers/$HOST".*; do container=${file##*.} answer container; done ;;
  'tasks kill --signal SIGTERM '*) rm "$cluster/containers/$HOST.$5" ;;
  'tasks exec '*) ask_temporary_etcd "${@:5}" ;;
  'run '*) run_container "$@" ;;
  *) unknown ;;
esac
