# Programs with one or two answers. `settle` and `connect` are for ../shell.sh.

listens() {
  case $1 in
    6443) [ -e "$cluster/pods/$name.kube-apiserver" ] ;;
    10250) kubelet_runs "$name" ;;
    2379 | 2380) member_runs "$name" ;;
    *) unknown ;;
  esac
}

# The real program needs 30 ms to read a certificate, and steps read the same few again and again.
read_certificate() {
  local certificate saved
  if option checkend; then set -- "$@" -checkend $((value - CLOCK_LAG)); fi
  if option in; then certificate=$(<"$value") || exit; else read -rd '' certificate; fi
  saved=$(cksum <<<"${call//$HOST_ROOT/} $certificate")
  saved=$SANDBOX/certificates/${saved% *}
  if [ ! -e "$saved.status" ]; then
    real-openssl "$@" <<<"$certificate" >"$saved"
    echo $? >"$saved.status"
  fi
  if [ -s "$saved" ]; then printf '%s\n' "$(<"$saved")"; fi
  exit "$(<"$saved.status")"
}

case $call in
  'settle ') . "$SANDBOX/standIns/node.sh" && settle ;;
  'connect '*) about_url "//$1:" && { listens "$2" || reply port-closed; } ;;
  'kubelet --version '*--pod-infra-container-image*) # as kubelet 1.36.3 and 1.37.2 answer
    echo 'E0103 14:42:43.499348   28522 run.go:72] "command failed" err="failed to parse kubelet flag: unknown flag: --pod-infra-container-image"' >&2
    exit 1
    ;;
  'kubelet --version'*) reply kubelet-version ;;
  'containerd --version') reply containerd-version ;;
  'containerd config default') reply containerd-default ;;
  'containerd --config '*' config dump') [ -e "$2" ] && reply containerd-dump ;;
  'swapoff --all') sed -i '2,$d' "$HOST_ROOT/proc/swaps" ;;
  'systemd-escape --path --suffix=swap -- /'*) unit=${4#/} && unit=${unit//-/\\x2d} && echo "${unit//\//-}.swap" ;;
  # Nothing runs: a test reboots the host with ../maintenance.ts.
  'systemd-run --collect --unit kubeadm-ha-reboot '*) echo $$ >"$cluster/services/$HOST.$3" ;;
  'hostname ') echo "$HOST" ;;
  'nproc ') number=2 reply processors ;;
  'hostname -I') reply addresses ;;
  'df --output=avail '*) free=$(cat "$cluster/free.$HOST" 2>/dev/null || echo 100000000000) reply free-space ;;
  'df --block-size=1K '*) exec real-df "$@" ;;
  'ss --no-header --listening '*) reply no-listener ;;
  'nft list table inet kubeadm_ha') [ -e "$cluster/closed.$HOST" ] || reply no-table ;;
  'nft list table '*) reply no-table ;;
  'nft delete table inet kubeadm_ha') rm -f "$cluster/closed.$HOST" ;;
  'nft --file -') if [[ $(cat) == *'dport 2379 ct state new'* ]]; then : >"$cluster/closed.$HOST"; fi ;;
  'nft delete table '* | 'nft list chains') ;;
  'openssl x509 '*) read_certificate "$@" ;;
  'openssl dgst '*) exec real-openssl "$@" ;;
  'openssl verify '*) exec real-openssl verify -attime $((EPOCHSECONDS - CLOCK_LAG)) "${@:2}" ;;
  'openssl s_client -connect '*) about_url "//$3" && cat "$SANDBOX/$name/etc/kubernetes/pki/apiserver.crt" ;;
  *) unknown ;;
esac
