. "$SANDBOX/standIns/node.sh"

case $* in
  '--quiet is-active kubelet') if kubelet_runs "$HOST"; then reply service-active; else reply service-inactive; fi ;;
  '--quiet is-active '*) if is_active "$HOST" "$3"; then reply service-active; else reply service-inactive; fi ;;
  'show --property MainPID --value containerd') process=$(<"$cluster/services/$HOST.containerd") reply service-process ;;
  'show --property FragmentPath,DropInPaths --value kubelet') printf %s "$HOST_ROOT" && reply service-files ;;
  daemon-reload | 'reset-failed '*) ;;
  'enable '*) for service in "${@:2}"; do : >"$cluster/enabled/$HOST.$service"; done ;;
  'disable --now '*) rm -f "$cluster/enabled/$HOST.$3" && stop_service "$3" ;;
  'disable '*) rm -f "$cluster/enabled/$HOST.$2" ;;
  'mask '*) ln -sfn /dev/null "$HOST_ROOT/etc/systemd/system/$2" ;;
  'start '*) start_service "$2" && settle ;;
  'restart '*) take_turn && stop_service "$2" && start_service "$2" && settle ;;
  'stop '*) stop_service "$2" ;;
  *) unknown ;;
esac
