# Runs the phases in their recorded order, and writes the recorded lines of kubeadm's files. Certificates are copies of
# the CA's. `kubeadm init|join|reset --help` describes the phases.
. "$SANDBOX/standIns/node.sh"

readonly kubelet=$HOST_ROOT/var/lib/kubelet manifests=${KUBEADM_INIT_DRYRUN_DIR:-$kubernetes/manifests}
. "$HOST_ROOT/etc/kubeadm-ha/host.conf"
endpoint=$ENDPOINT configuration='' servers=https://127.0.0.1:2379
if option config; then configuration=$(<"$value") || exit 1; fi
if [[ $configuration =~ imageTag:\ ([0-9.]+) ]]; then etcd_version=${BASH_REMATCH[1]}; fi
if [[ $configuration =~ kubernetesVersion:\ v([0-9.]+) ]]; then version=${BASH_REMATCH[1]}; fi
if [ "${ETCD:-}" = external ]; then servers=https://${addresses[e1]}:2379; fi

refuse() {
  echo "stand-in for kubeadm: $1" >&2
  exit 1
}

need_api() { api_serves "https://$endpoint" || refuse "no API server answers"; }

need_writes() { need_api && { [ ! -e "$cluster/alarm" ] || refuse "etcd accepts no writes"; }; }

preflight() {
  local file
  for file in "$kubernetes/kubelet.conf" "$manifests"/{etcd,kube-apiserver}.yaml "$cluster/pods/$HOST".*; do
    [ ! -e "$file" ] || refuse "$file exists"
  done
  mkdir -p "$manifests" "$kubernetes/pki" "$kubelet/pki"
}

# issue PAIR FOLDER
issue() { printf '%s\n' "$(<"$kubernetes/pki/ca.crt")" | tee "$2/$1.key" >"$2/$1.crt"; }

write_certificates() {
  [ -s "$kubernetes/pki/ca.key" ] || refuse "the CA's key is missing"
  issue apiserver "$kubernetes/pki"
}

write_kubeconfigs() { for user; do answer "$user.conf" >"$kubernetes/$user.conf"; done; }

write_control_plane() {
  for component in "${components[@]:1}"; do answer "$component.yaml" >"$manifests/$component.yaml"; done
  if [[ $configuration =~ enable-admission-plugins[[:space:]]+value:\ \"?([A-Za-z,]+) ]]; then
    echo "    - --enable-admission-plugins=${BASH_REMATCH[1]}" >>"$manifests/kube-apiserver.yaml"
  fi
}

# write_etcd [STATE]
write_etcd() {
  mkdir -p "$manifests" "$data"
  answer etcd.yaml >"$manifests/etcd.yaml"
  if [[ ${1:-} == existing || $configuration == *'"existing"'* ]]; then answer joins-etcd >>"$manifests/etcd.yaml"; fi
  if [[ $configuration =~ quota-backend-bytes[^0-9]*([0-9]+) ]]; then
    sed -i "$(grep -n -e '- --' "$manifests/etcd.yaml" | tail -n 1 | cut -d: -f1)a\\    - --quota-backend-bytes=${BASH_REMATCH[1]}" "$manifests/etcd.yaml"
  fi
}

start_kubelet() {
  stop_service kubelet
  answer kubelet-settings >"$kubelet/config.yaml"
  answer kubelet-arguments >"$kubelet/kubeadm-flags.env"
  cp "$kubernetes/pki/ca.crt" "$kubelet/pki/kubelet-client-current.pem"
  start_service kubelet
}

ask_etcd() (
  urls=''
  for member in "$cluster"/members/*; do urls+=https://${addresses[${member##*/}]}:2379,; done
  . "$SANDBOX/standIns/etcd.sh" etcdctl --endpoints "$urls" "$@"
)

join_etcd() {
  [ -e "$cluster/members/$HOST" ] || ask_etcd member add "$HOST" --learner "--peer-urls=https://$address:2380" || exit
  point "join: etcd's static pod"
  write_etcd existing
  settle
  point "join: promotion of the learner"
  ask_etcd member promote "$id" || exit
}

# Source: kubeadm, app/phases/markcontrolplane
mark_control_plane() { sed -i s/^worker/master/ "$cluster/nodes/$HOST" || refuse "there is no Node"; }

# Before 1.37.1, the phase kubelet-start changes the settings that a later phase of the same process uploads.
# Source: kubeadm 1.36.3, app/phases/kubelet/config.go (WriteConfigToDisk) and app/componentconfigs/kubelet_unix.go
upload_config_of_init() {
  echo "$version" >"$cluster/version"
  if [[ $version == 1.36.3 ]] && is_active "$HOST" systemd-resolved; then echo run/systemd/resolve/resolv.conf >"$cluster/resolv-conf"; fi
}

# run_phase COMMAND PHASE: phases that are not named change nothing that is simulated.
run_phase() {
  case "$1 $2 $ROLE ${ETCD:-}" in
    'init preflight '*) preflight ;;
    'init certs '*) write_certificates ;;
    'init kubeconfig '*) write_kubeconfigs admin kubelet controller-manager scheduler ;;
    'init etcd master stacked') write_etcd ;;
    'init control-plane '*) write_control_plane ;;
    'init upload-config '*) upload_config_of_init ;;
    'init mark-control-plane '* | 'join control-plane-join master '*) mark_control_plane ;;
    'join preflight '*) preflight && need_api ;;
    'join control-plane-prepare master '*) write_certificates && write_kubeconfigs admin controller-manager scheduler && write_control_plane ;;
    'join kubelet-start worker '*) cp "$HOST_ROOT/run/kubeadm-ha/cluster-ca.crt" "$kubernetes/pki/ca.crt" && start_kubelet ;;
    # Source: kubeadm, app/cmd/phases/join/kubelet.go
    'join kubelet-start '*)
      if [ -e "$cluster/nodes/$HOST" ] && kubelet_runs "$HOST"; then refuse "a Ready Node has this name"; fi
      start_kubelet
      ;;
    *' kubelet-start '*) start_kubelet ;;
    'join etcd-join master stacked') join_etcd ;;
    'join kubelet-wait-bootstrap worker '*) address=${addresses[lb]} write_kubeconfigs kubelet ;;
    'join kubelet-wait-bootstrap '*) write_kubeconfigs kubelet ;;
    *' wait-control-plane master '*) api_server_serves "$HOST" || refuse "the API server does not start" ;;
    'reset remove-etcd-member '*)
      if [ -e "$kubernetes/admin.conf" ] && api_serves "https://$endpoint"; then ask_etcd member remove "$id"; fi
      rm -rf "${data:?}"/*
      ;;
    'reset cleanup-node '*)
      stop_service kubelet
      for component in "${components[@]}"; do stop_pod "$component"; done
      point "reset: removal of the files"
      rm -rf "$kubernetes"/{manifests,pki}/* "$kubernetes"/*.conf "${kubelet:?}"/*
      ;;
  esac
}

run_phases() {
  local phase
  take_turn
  for phase in $(answer "phases-of-$1"); do
    [[ ! $call =~ --skip-phases=([a-z-]+,)*$phase ]] || continue
    point "$1: $phase"
    run_phase "$1" "$phase" || exit
    settle
  done
}

# On a host of test/fixtures/hosts, it writes what the real kubeadm has written there.
readonly recorded=$HOST_ROOT/recorded
if [ -d "$recorded" ]; then
  case $* in
    'init phase etcd local '*) exec cp "$recorded/etc/kubernetes/manifests/etcd.yaml" "$manifests" ;;
    'init phase control-plane all '*) exec cp "$recorded"/etc/kubernetes/manifests/kube-*.yaml "$manifests" ;;
    'init phase certs '*)
      [[ $configuration =~ certificatesDir:\ ([^[:space:]]+) ]] || unknown
      pair=${BASH_REMATCH[1]}/${4/-//}
      exec cp "$recorded/etc/kubernetes/pki/${4/-//}".{crt,key} "${pair%/*}"
      ;;
    'upgrade node phase kubelet-config '*) need_api && exec cp "$recorded/var/lib/kubelet/config.yaml" "$kubelet" ;;
  esac
fi

case $* in
  'init --config '* | 'join --config '* | 'reset --force'*) run_phases "$1" ;;
  # Source: `kubeadm join phase --help`. These two are in the recorded phases of join, and run alone as they do there.
  'join phase preflight '* | 'join phase control-plane-prepare all '*) take_turn && run_phase join "$3" ;;
  'config validate '*) ;;
  'config images list '*) reply images ;;
  'init phase etcd local '*) write_etcd ;;
  'init phase control-plane all '*) write_control_plane ;;
  'init phase mark-control-plane '*) need_writes && mark_control_plane ;;
  'init phase certs '*) [[ $configuration =~ certificatesDir:\ ([^[:space:]]+) ]] && issue "${4/-//}" "${BASH_REMATCH[1]}" ;;
  'certs renew all '*) write_certificates ;;
  'init phase upload-config all '* | 'upgrade apply '*) need_writes && echo "$version" >"$cluster/version" ;;
  'init phase upload-config kubelet '*) need_writes && rm -f "$cluster/resolv-conf" ;;
  'upgrade node '*) need_api && { answer kubelet-settings && if [ -e "$cluster/kubelet-config" ]; then cat "$cluster/kubelet-config"; fi; } >"$kubelet/config.yaml" ;;
  *) unknown ;;
esac
