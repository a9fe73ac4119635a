#!/usr/bin/env bash
# status: prints the state of this host (`npm run status`). Changes nothing.
# Reads settings from stdin, as shell variables: those of hosts/steps/prepare.sh, VIRTUAL_IP on load balancers, and ALONE for
# a report on this host only. Then a master leaves out the pod network.
# Prints lines with fields separated by tabs:
#   fact KEY VALUE
#   fault WORDS ADVICE                               what could not be read on this host
#   trouble red|yellow WORDS ADVICE                  what is wrong with the machine, and no step repairs
#   yellow WORDS ADVICE                              what the next boot would break
#   node …, workload …, pod …                        from this master's API server: see cluster.sh
#   changed|missing|new SETTING [restorable]         differs from what the steps have set up
#   changed|missing SETTING harmful WORDS ADVICE     the same, but a repair would lose data
# If it is cut short, the lines so far count. So a fact that stands for a group of facts is the last of them.
set -uo pipefail
here=$(dirname "$(readlink -f "$0")")
readonly here
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
export STEP_LIB=$here/../lib STEP_NAME=status STEP_LOG=$here/log
unset {http,https,all,no}_proxy {HTTP,HTTPS,ALL,NO}_PROXY
. /dev/stdin
export ETCD=${ETCD:-external}
. "$STEP_LIB/certificates/renewal-timer.sh"
. "$STEP_LIB/certificates/renewal.sh"
. "$STEP_LIB/control-plane/recorded-files.sh"
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/core/own-tools.sh"
. "$STEP_LIB/core/recorded-settings.sh"
. "$STEP_LIB/etcd/raft.sh"
. "$STEP_LIB/etcd/restorable.sh"
. "$STEP_LIB/load-balancer/forward.sh"
. "$STEP_LIB/load-balancer/nginx.sh"
. "$STEP_LIB/load-balancer/virtual-ip.sh"
. "$STEP_LIB/node/containerd-version.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/kubelet-diagnosis.sh"
. "$STEP_LIB/node/manifests.sh"
. "$STEP_LIB/node/network-addons.sh"
. "$STEP_LIB/node/next-boot.sh"
. "$STEP_LIB/node/static-pods.sh"
. "$STEP_LIB/packages/manager.sh"
. "$STEP_LIB/system/disks.sh"
. "$here/cluster.sh"
. "$here/taken-ports.sh"
use_own_tools "$here/tools"

exec 3>&1

# Replaces that of a step, which writes a file.
# shellcheck disable=SC2317  # the libraries call it
die() {
  printf 'fault\t%s\t%s\n' "$1" "${2:-}" >&3
  exit 1
}

trouble() { printf 'trouble\t%s\n' "$(finding red "$@")"; }

# Prints the last line that a program has written to the log, in parentheses.
last_words() { tail -n 1 "$STEP_LOG" | tr '\t' ' ' | sed -n 's/..*/ (&)/p'; }

# has_programs NAME…: without them, a healthy etcd or API server would seem not to answer.
has_programs() {
  local program missing=()
  for program in "$@"; do command -v "$program" >/dev/null || missing+=("$program"); done
  [ "${#missing[@]}" != 0 ] || return 0
  trouble "its report is incomplete, because it lacks ${missing[*]}" "install that on this host"
  return 1
}

membership() {
  if [ "$ROLE" = load-balancer ]; then
    if [[ -e $cluster_id_folder/load-balancer || -e $load_balancer_ca ]]; then echo joined; else echo none; fi
  elif has_joined; then
    echo joined
  elif [ -e "$attempt_marker" ] || is_to_be_adopted; then
    echo interrupted
  else
    echo none
  fi
}

tell_system() {
  fact system "$(. /etc/os-release && echo "${PRETTY_NAME:-}")"
  fact kernel "$(uname -r)"
  fact containerd "$(containerd_version)"
}

# A service that ends again and again is "activating (auto-restart)" between its attempts.
tell_units() {
  local shown stopped disabled failing restarted unit restarting='' units=(containerd kubelet)
  if [ "$ROLE" = load-balancer ]; then units=(kubeadm-ha-load-balancer kubeadm-ha-health-check ${VIRTUAL_IP:+kubeadm-ha-virtual-ip}); fi
  if [ "$ROLE" = load-balancer ] && has_forward_service; then units+=("$forward_service"); fi
  if [ "${SNAPSHOTS_KEPT:-0}" != 0 ]; then units+=(kubeadm-ha-snapshot.timer); fi
  if [ "$ROLE" = master ] && should_have_renewal_timer; then units+=(kubeadm-ha-renewal.timer); fi
  shown=$(timeout 10 systemctl show --property=Id,ActiveState,SubState,UnitFileState,NRestarts "${units[@]}" 2>"$STEP_LOG") || {
    trouble "systemd does not tell which services run$(last_words)" "see 'systemctl status' and 'dmesg' on this host"
    return
  }
  IFS=, read -r stopped disabled failing restarted < <(awk -v RS= -F '\n' '
    {
      split("", state)
      for (i = 1; i <= NF; i++) { split($i, pair, "="); state[pair[1]] = pair[2] }
      sub(/\.service$/, "", state["Id"])
      if (state["SubState"] ~ /^auto-restart/) failing = failing " " state["Id"]
      if (state["ActiveState"] ~ /^(inactive|failed)$/ || state["SubState"] ~ /^auto-restart/) stopped = stopped " " state["Id"]
      else if (state["NRestarts"] >= 3) restarted = restarted " " state["Id"]
      if (state["UnitFileState"] != "enabled") disabled = disabled " " state["Id"]
    }
    END { print stopped "," disabled "," failing "," restarted }' <<<"$shown")
  for unit in $restarted; do
    if keeps_restarting "$unit"; then restarting+=" $unit"; fi
  done
  if [[ "$stopped$restarting " == *' kubelet '* ]]; then tell_kubelet_obstacle "$failing$restarting"; fi
  fact failing "$failing"
  fact restarting "$restarting"
  fact stopped "$stopped"
  fact disabled "$disabled"
}

# keeps_restarting SERVICE: whether systemd has restarted it three times in half an hour, and it has not yet run for as long as those
# restarts took. Source: systemd's message catalog, "Automatic restarting of a unit has been scheduled"
keeps_restarting() {
  timeout 10 journalctl --quiet --lines 3 --output short-unix MESSAGE_ID=5eb03494b6584870a536b337290809b3 "UNIT=$1.service" 2>>"$STEP_LOG" \
    | sort -n | awk -v now="$(date +%s)" '{ time[NR] = $1 } END { took = time[3] - time[1]; exit !(NR == 3 && took < 1800 && now - time[3] < took) }'
}

# tell_kubelet_obstacle FAILING-SERVICES: a kubelet that somebody has stopped may start in spite of a full disk.
tell_kubelet_obstacle() {
  local found words advice
  found=$(diagnose_kubelet && if [[ "$1 " == *' kubelet '* ]]; then grep '^red' <<<"$disks"; fi) || true
  [ -n "$found" ] || return 0
  IFS=$'\t' read -r _ words advice <<<"$found"
  grep '^fact' <<<"$found" || true
  fact kubelet-advice "$advice"
  fact kubelet-obstacle "$words"
}

# `swap: disable` counts only after `pulumi up` has applied it.
tell_next_boot() {
  if [ ! -e "$swap_drop_in" ]; then local SWAP=; fi
  check_next_boot yellow
}

# status_of HOST:PORT: prints the HTTP status of an API server's /readyz; 000 if none answers.
status_of() { curl --silent --insecure --noproxy '*' --max-time 8 --output /dev/null --write-out '%{http_code}' "https://$1/readyz"; }

tell_balancer() {
  local backend backends ports=''
  backends=$(back_ends_of "$nginx_conf" | paste -sd ' ')
  fact backends-down "$(for backend in $backends; do [ "$(status_of "$backend")" = 200 ] || echo "$backend" & done | sort | paste -sd ' ')"
  fact forwards "$(status_of "127.0.0.1:$(own_port)")"
  if [ -n "${VIRTUAL_IP:-}" ] && has_address "$VIRTUAL_IP"; then fact virtual-ip yes; fi
  if forwards_ports; then
    fact port-backends "$(working_servers | paste -sd ' ')"
    ports=$(sed -n 's/^ *listen \([0-9]\+\) .*/\1/p' "$forward_conf" | paste -sd ' ')
    fact ports "$ports"
  fi
  if [ -e "$kubelet_kubeconfig" ]; then check_taken_ports "$(own_port) $ports" 2>>"$STEP_LOG" | sed 's/^/trouble\t/'; fi
  fact backends "$backends"
}

# The lock is free if the step was killed.
tell_differences() {
  local kind setting
  if [ -e "$recorded_before" ] && flock --nonblock /run/kubeadm-ha-locks/step true 2>/dev/null; then
    printf 'fault\ta step was interrupted, so changes by hand cannot be seen\trun "pulumi up" again\n'
  else
    # A second manifest is a trouble, which cannot be accepted. The record has a name only up to its first space.
    changes_by_hand | of_own_role | grep -vxFf <(second_manifests | sed 's/ .*//; s/.*/new &\nchanged &/') | while read -r kind setting; do
      [[ $kind == missing ]] && was_second_manifest "$setting" || printf '%s\t%s\t%s\n' "$kind" "$setting" "$(way_to_restore "$setting")"
    done
  fi
}

# The user has moved it away, as advised. The record may lack a copy of it.
was_second_manifest() {
  [[ $1 == "$manifests"/* ]] || return 1
  if can_restore "$1"; then is_second_manifest "$recorded_files$1"; else [[ ${1##*/} =~ ^(etcd|kube-(apiserver|controller-manager|scheduler))\.yaml. ]]; fi
}

way_to_restore() {
  local loss=''
  can_restore "$1" || return 0
  if is_replaceable "$1" && [ "$ROLE" != worker ]; then
    copy_repaired_files "$here/repaired" "$1"
    loss=$(check_losses "$here/repaired" | sed -n 1p | cut -f2-)
  fi
  if [ -n "$loss" ]; then printf 'harmful\t%s' "$loss"; else echo restorable; fi
}

tell_address() {
  case $ROLE in
    master) check_moved_host "$(api_server_address)" "${ANNOUNCED_IP:-}" ;;
    worker) check_moved_host "$(kubelet_node_ip)" "${ANNOUNCED_IP:-}" ;;
    etcd) check_moved_host "$(argument "$etcd_manifest" advertise-client-urls 2>/dev/null | sed 's#https://##; s/:[0-9]*$//')" "$ETCD_ADDRESS" ;;
  esac | sed 's/^/trouble\t/'
}

tell_cilium() {
  [ -e "$cilium_settings" ] || return 0
  fact cilium-address "$(cilium_address)"
  if cilium_tunnel_is_down; then fact cilium-tunnel down; fi
}

# The ranges of pod addresses that flannel has got for this node, and that its bridge has.
tell_pod_ranges() {
  [ -e "$flannel_subnet" ] || return 0
  fact bridge-range "$(ip -4 -oneline address show cni0 2>/dev/null | awk '{ print $4; exit }')"
  fact flannel-since "$(stat --format %Y "$flannel_subnet")"
  fact flannel-range "$(sed -n 's/^FLANNEL_SUBNET=//p' "$flannel_subnet")"
}

# A node that is the load balancer, too, is asked once for each role.
of_own_role() {
  local of_balancer='/etc/kubeadm-ha/|kubeadm-ha-(load-balancer|health-check|virtual-ip)'
  if [ "$ROLE" = load-balancer ]; then grep -E "$of_balancer"; else grep -vE "$of_balancer"; fi
}

tell_member() {
  [ -e "$etcd_manifest" ] || return 0
  raft_metrics | sed -En 's/^(etcd_server_(has_leader|is_leader|quota_backend_bytes)|etcd_mvcc_db_total_size_in_bytes) (.*)/fact\t\1\t\3/p'
  fact etcd-health "$(ask_member health)"
  fact etcd-members "$(members)"
  tell_snapshots
}

tell_snapshots() {
  local newest result started
  newest=$(newest_restorable '*')
  newest=${newest:+$(value_in "$newest.conf" taken)}
  fact snapshot "$newest"
  if needs_new_snapshot; then fact snapshot-needed yes; fi
  [ "${SNAPSHOTS_KEPT:-0}" != 0 ] || return 0
  if result=$(unit_property kubeadm-ha-snapshot.service Result) && started=$(unit_property kubeadm-ha-snapshot.timer ActiveEnterTimestamp); then
    fact snapshot-result "$result"
    if is_snapshot_overdue "$newest" "$started"; then fact snapshot-overdue yes; fi
  else
    printf 'trouble\t%s\n' "$(finding yellow "systemd does not tell whether snapshots are taken$(last_words)" "see 'systemctl status kubeadm-ha-snapshot' on this host")"
  fi
}

# unit_property UNIT NAME: times are in UTC, because the names of other zones are ambiguous.
unit_property() { TZ=UTC timeout 10 systemctl show --property "$2" --value "$1" 2>"$STEP_LOG"; }

# is_snapshot_overdue NEWEST TIMER-START: the time begins anew when the host joins or boots. A time is empty or "n/a" if there is none.
is_snapshot_overdue() {
  local time oldest=$(($(date +%s) - 2 * SNAPSHOT_HOURS * 3600))
  for time in "$@" "@$(stat --format %Y "$joined_marker")"; do
    [[ $time != *[0-9]* ]] || [ "$(date --date "$time" +%s)" -lt "$oldest" ] || return 1
  done
}

# Prints all members as JSON. Source: https://etcd.io/docs/v3.6/dev-guide/api_grpc_gateway/
members() {
  local folder=/etc/kubernetes/pki/etcd
  curl --silent --max-time 5 --cacert $folder/ca.crt --cert $folder/healthcheck-client.crt --key $folder/healthcheck-client.key \
    --data '{}' https://127.0.0.1:2379/v3/cluster/member/list
}

tell_certificates() {
  local ca
  fact certificates-end "$(first_end)"
  fact cas-end "$(for ca in /etc/kubernetes/pki/{ca,front-proxy-ca,etcd/ca}.crt; do [ ! -e "$ca" ] || end_of "$ca" "$(<"$ca")"; done | sort -n | sed -n 1p)"
  should_have_renewal_timer || return 0
  fact renewal-seconds "${RENEWAL_SECONDS:-}"
  # A run may have renewed them since.
  if [ -s "$renewal_failure" ] && (timer_has_work) 2>>"$STEP_LOG"; then
    trouble "its certificates could not be renewed: $(<"$renewal_failure")" "fix that, and it tries again within an hour; /var/log/kubeadm-ha/renew.log on this host has more"
  fi
}

tell_cluster() {
  local api_server nodes
  api_server=$(status_of "127.0.0.1:$(api_server_port)")
  fact api-server "$api_server"
  fact endpoint "$(status_of "$ENDPOINT")"
  # After 45 s without a line, the report is cut short (components/hostReport/askHosts.ts).
  if nodes=$(list_nodes "$([ "$api_server" = 200 ] && echo 30 || echo 4)" 2>"$STEP_LOG"); then
    echo "$nodes"
    fact nodes listed
    if [ -z "${ALONE:-}" ]; then
      tell_pod_network "$nodes" 40 2>>"$STEP_LOG"
      tell_claims 30 2>>"$STEP_LOG"
    fi
  elif [ "$api_server" = 200 ]; then
    (die "its API server is ready, but does not list the Nodes$(last_words)" "if the error is about a certificate or a right, run 'pulumi up'; else 'kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes' on this host shows more")
  fi
}

membership=$(membership)
fact membership "$membership"
disks=$(check_disks)
grep . <<<"$disks" | sed 's/^/trouble\t/'
tell_system 2>/dev/null
if reasons=$(reboot_reasons 2>>"$STEP_LOG"); then fact reboot "$reasons"; fi
[ "$membership" = joined ] || exit 0
# The queries take longest, so they begin now. Their lines wait in the pipe, and stay the last of the report.
if [ "$ROLE" = master ] && command -v curl >/dev/null; then exec 4< <(STEP_LOG=$here/cluster.log tell_cluster 3>&1); fi
if [[ $ROLE == master || $ROLE == worker ]]; then fact kubelet-certificate "$(kubelet_certificate_state)"; fi
tell_units
if [ "$ROLE" != load-balancer ]; then
  tell_pod_ranges
  tell_cilium
  tell_address
  tell_next_boot
fi
differences=$(tell_differences)
[ -z "$differences" ] || echo "$differences"
if [[ $ROLE == master || $ROLE == etcd ]]; then
  check_second_manifests
  [[ $differences == *etcd.yaml$'\t'harmful* ]] || check_moved_data yellow # else the user has read it already
fi | sed 's/^/trouble\t/'
if [ "$ROLE" != worker ]; then has_programs curl || exit 0; fi
case $ROLE in
  load-balancer) tell_balancer ;;
  etcd | master)
    tell_member
    if has_programs openssl; then tell_certificates; fi
    ;;
esac
if [ "$ROLE" = master ]; then cat <&4; fi
exit 0
