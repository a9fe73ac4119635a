# shellcheck shell=bash
# This host as a member of an external etcd.

[[ -v lib_external_member ]] && return
readonly lib_external_member=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/etcd.sh"
. "$STEP_LIB/etcd/leadership.sh"
. "$STEP_LIB/node/foreign-files.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/node.sh"

readonly static_pod=/etc/kubernetes/manifests/etcd.yaml
# Client URLs of the other hosts of etcd, until this one has joined. Some may not be members yet.
readonly peers_file=/var/lib/kubeadm-ha/etcd-peers
readonly kubelet_drop_in=/etc/systemd/system/kubelet.service.d/20-kubeadm-ha-etcd.conf

is_member() { has_joined && [ -e "$static_pod" ]; }

# Prints the address that the other members use for this one.
member_address() { sed -n 's#^ *- --initial-advertise-peer-urls=https://\(.*\):2380$#\1#p' "$static_pod" 2>/dev/null || true; }

# wait_for_member SECONDS CONDITION
wait_for_member() {
  if waiting_until "$2" within "$1" own_member_serves; then
    refuse_alarm "alarm:$(own_alarm)"
  else
    refuse_present_alarm
    die "timed out after $1 s while waiting until $2"
  fi
}

# A member with an alarm answers, too.
answers_health() {
  local pki=/etc/kubernetes/pki/etcd
  curl --silent --max-time 3 --output /dev/null --fail --cacert $pki/ca.crt --cert $pki/healthcheck-client.crt --key $pki/healthcheck-client.key \
    "$1/health?exclude=NOSPACE&exclude=CORRUPT"
}

# Makes etcdctl ask the members that answer, because this host is not a member yet.
ask_peers() {
  local peer answering=()
  while read -r peer; do
    if answers_health "$peer"; then answering+=("$peer"); fi
  done <"$peers_file"
  [ "${#answering[@]}" != 0 ] || die "no member of etcd answers (asked: $(paste -sd ' ' "$peers_file"))" \
    "switch their hosts on, or run $(repair_command '') if they are on, then run 'pulumi up' again; to replace all members, keep one of them under etcd.hosts until the new ones have joined"
  etcd_endpoints=$(IFS=, && echo "${answering[*]}")
}

# Checks whether the other members have removed this one. etcd then stops for good, and says so in its log.
# Source: etcd's server, server.go and api/rafthttp/util.go
is_removed_member() { is_member && waiting_until "its etcd member answers" within 30 answers_or_is_removed && ! answers_health https://127.0.0.1:2379 && log_says_removed; }

answers_or_is_removed() { answers_health https://127.0.0.1:2379 || log_says_removed; }

log_says_removed() {
  local words
  words=$(crictl ps --all --quiet --name '^etcd$' | sed -n 1,2p | xargs --no-run-if-empty --max-args 1 crictl logs --tail 100 2>&1) || true
  [[ $words == *"the member has been permanently removed from the cluster"* ]]
}

# Starts a kubelet without an API server, which runs only the static pod.
# Source: https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/setup-ha-etcd-with-kubeadm/
start_standalone_kubelet() {
  mkdir -p "$(dirname "$kubelet_drop_in")" /var/lib/kubelet /etc/kubernetes/manifests
  printf '[Service]\nEnvironment="KUBELET_KUBECONFIG_ARGS="\n' >"$kubelet_drop_in"
  install -m 0644 /etc/kubeadm-ha/etcd-kubelet.yaml /var/lib/kubelet/config.yaml
  run systemctl daemon-reload
  run systemctl restart kubelet || die "kubelet did not start" "$(see_journal kubelet)"
}

# member_configuration STATE INITIAL-CLUSTER: writes kubeadm's configuration for the static pod.
member_configuration() {
  sed -e "s|@INITIAL_CLUSTER_STATE@|$1|" -e "s|@INITIAL_CLUSTER@|$2|" /etc/kubeadm-ha/etcd.yaml >/run/kubeadm-ha/etcd.yaml
}

# run_member STATE INITIAL-CLUSTER: starts the member, with the static pod that kubeadm writes.
run_member() {
  member_configuration "$@"
  run kubeadm init phase etcd local --config /run/kubeadm-ha/etcd.yaml || die "kubeadm could not write etcd's static pod"
  start_standalone_kubelet
  wait_until 120 "this host's etcd runs" etcd_runs
}

# Pulumi runs this on one member after another.
restart_member() {
  local before
  refuse_while_another_member_is_dead
  say "restarts its etcd with the new trusted CAs"
  move_leadership_away || die "etcd's leadership could not be handed over"
  before=$(etcd_container)
  run crictl stop --timeout 30 "$before" || true
  wait_until 120 "this host's etcd has restarted" etcd_restarted "$before"
}

refuse_while_another_member_is_dead() {
  forget_lost_members
  refuse_unsafe_restart
}

# The step forget-etcd does the same, but only after all members have their changes.
forget_lost_members() {
  local list=/run/kubeadm-ha/lost-members lost one
  [ -e "$list" ] || return 0
  mapfile -t lost <"$list"
  for one in "${lost[@]}"; do forget_member "${one% *}" "${one#* }"; done
}

# Makes etcdctl ask the other members from now on.
ask_others() {
  local id
  id=$(own_member_id) || exit 1
  etcd_endpoints=$(list_members | grep -v "^$id " | awk '$3 == "voter" && $5 != "-" { print $5 }' | paste -sd ,)
}

# Removes the member of an interrupted attempt. The data of a removed member can never be used again.
clear_member() {
  run systemctl stop kubelet || true
  remove_pods
  note_own_data
  remove_own_data
  rm -f "$static_pod"
}
