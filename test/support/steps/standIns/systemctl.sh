. "$SANDBOX/standIns/node.sh"

# As systemd 252 shows a unit whose drop-ins have one quoted assignment in each line.
show_kubelet_unit() {
  local files=("$HOST_ROOT"/etc/systemd/system/kubelet.service.d/*.conf) command
  command=$(sed -n 's/^ExecStart=//p' "${files[@]}" /dev/null | tail -n 1)
  echo "ExecStart={ path=${command%% *} ; argv[]=$command ; ignore_errors=no ; start_time=[n/a] ; stop_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }"
  echo "Environment=$(sed -n 's/^Environment=//p' "${files[@]}" /dev/null | paste -sd ' ')"
  sed -n 's/^EnvironmentFile=-\(.*\)/EnvironmentFiles=\1 (ignore_errors=yes)/p' "${files[@]}" /dev/null
  printf '%s\n' "FragmentPath=$HOST_ROOT/etc/systemd/system/kubelet.service" "DropInPaths=${files[*]}"
}

case $* in
  '--quiet is-active kubelet') if kubelet_runs "$HOST"; then reply service-active; else reply service-inactive; fi ;;
  '--quiet is-active '*) if is_active "$HOST" "$3"; then reply service-active; else reply service-inactive; fi ;;
  'show --property MainPID --value '*) process=$(<"$cluster/services/$HOST.$5") reply service-process ;;
  'show --property FragmentPath,DropInPaths --value kubelet') printf %s "$HOST_ROOT" && reply service-files ;;
  'show --property ExecStart,Environment,EnvironmentFiles,FragmentPath,DropInPaths kubelet') show_kubelet_unit ;;
  'is-enabled '*) if [ -e "$cluster/enabled/$HOST.$2" ]; then echo enabled; else echo disabled && false; fi ;; # systemctl(1)
  daemon-reload | 'reset-failed '*) ;;
  'enable '*) for service in "${@:2}"; do : >"$cluster/enabled/$HOST.$service"; done ;;
  'disable --now '*) rm -f "$cluster/enabled/$HOST.$3" && stop_service "$3" ;;
  'disable '*) rm -f "$cluster/enabled/$HOST.$2" ;;
  'mask '*) ln -sfn /dev/null "$HOST_ROOT/etc/systemd/system/$2" ;;
  'start '*) for service in "${@:2}"; do start_service "$service" || exit; done && settle ;; # systemctl(1): start PATTERN…
  'restart '*) take_turn && stop_service "$2" && start_service "$2" && settle ;;
  'stop '*) stop_service "$2" ;;
  *) unknown ;;
esac
