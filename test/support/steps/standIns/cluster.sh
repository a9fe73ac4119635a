# The simulated cluster. Each stand-in loads this file first. Below $cluster:
#   members/HOST          "unstarted|learner|voter TOKEN"; the member's data has the same token
#   lacking.HOST          the MiB that its learner still lacks; it gets one for each attempt to promote it
#   learner               the key in which a learner tells its progress
#   lock                  "LEASE HOLDER" of the lock for restarts, the holder in base64
#   leader                the host that leads etcd
#   nodes/HOST            "master|worker VERSION"
#   cordons/HOST
#   version               the version in the ConfigMap kubeadm-config
#   resolv-conf           resolvConf in the ConfigMap kubelet-config, without its first slash
#   kubelet-config        further lines of that ConfigMap
#   checkpoints.HOST      the folder in which its kubelet keeps checkpoints, if a test needs them
#   refused.HOST          its kubelet has ended at its start
#   services/HOST.NAME    a running service, with its process id
#   enabled/HOST.NAME
#   registered/HOST       its kubelet has created the Node since it started
#   pods/HOST.COMPONENT   a running static pod: its id, then the manifest that it was started with
#   containers/HOST.NAME  a container that a step has started without kubelet
#   database.HOST         "SIZE IN-USE WITHOUT-HISTORY" of its member, in bytes
#   kube-proxy.RESOURCE   for pods and daemonsets, the lines "IMAGE TIME-OF-DELETION", if a test gives it some
#   crashing/HOST         the version of kubelet that ends at once there
#   no-network/HOST       its Node does not become Ready
#   workloads/HOST        the annotation kubeadm-ha/workloads
#   budget                a PodDisruptionBudget allows no eviction
#   etcd-3.7              all members have run that version, so no older one starts
#   downgrade             etcd's downgrade is enabled
#   alarm                 etcd has raised NOSPACE
#   compacted             etcd's history is dropped
#   defragmented          a line for each defragmentation: "HOST [leader] [clients] [probed]"
#   closed.HOST           a packet rule keeps clients from its member
#   free.HOST             its free disk space, if that is little
#   outage                etcd has been without a quorum
#   errors                what must fail the test, even if the step ignores it
set -u
shopt -s nullglob
readonly cluster=$SANDBOX/cluster kubernetes=$HOST_ROOT/etc/kubernetes data=$HOST_ROOT/var/lib/etcd
readonly components=(etcd kube-apiserver kube-controller-manager kube-scheduler) call="${0##*/} $*"
declare -A addresses="($ADDRESSES)"

# answer NAME: replays a recording, with its exit status.
answer() { . "$SANDBOX/answers/$1"; }

# Does the same, and ends the program.
reply() {
  answer "$1"
  exit
}

fail_test() {
  echo "$HOST: $1" >>"$cluster/errors"
  exit 1
}

unknown() { fail_test "no stand-in for: $call"; }

# Lets the test interrupt a program between two of its changes, as test/faults/trace.sh does for the scripts.
point() {
  [ -n "${TRACE_CHANNEL:-}" ] || return 0
  echo "$STEP_NAME|${0##*/}|$1" >&"$TRACE_CHANNEL"
  read -ru "$TRACE_CHANNEL"
}

# option NAME: sets `value` to that of an option of this call.
option() { [[ $call =~ \ --?$1[\ =]([^ ]+) ]] && value=${BASH_REMATCH[1]}; }

# about HOST: sets the variables of the recordings.
about() {
  name=$1 address=${addresses[$1]} machine_id=machine-$1
  number=${address##*.}
  printf -v id %x "$number"
}

# about_url URL: does the same for the host that has this address.
about_url() {
  local host
  for host in "${!addresses[@]}"; do
    if [[ $1 == *"//${addresses[$host]}:"* ]]; then about "$host" && return; fi
  done
  about "$HOST"
}

# describe_container MANIFEST: as the templates of hosts/lib/control-plane/losses.sh do. Each mount is followed by its volume.
# Source: cri-api, runtime/v1/api.proto (ContainerStatus). test/programs/losses.test.ts runs the template for manifests with kubectl.
describe_container() {
  sed -n -e 's/^ *image: /image\t/p' -e 's/^ *- --/argument\t--/p' -e '/^ *- mountPath: /{N;s/^ *- mountPath: /mount\t/;s/\n *path: /\t/p}' "$1"
}

is_active() { [ -e "$cluster/services/$1.$2" ]; }

# Without its settings, kubelet ends at once, and systemd starts it again and again.
kubelet_runs() {
  is_active "$1" kubelet && [ -e "$SANDBOX/$1/var/lib/kubelet/config.yaml" ] && [ ! -e "$cluster/refused.$1" ] \
    && ! { [ -e "$cluster/crashing/$1" ] && grep -qF "$(<"$cluster/crashing/$1")" "$SANDBOX/$1/usr/local/bin/kubelet"; }
}

# A member ends if it is removed, or if its data is not that of its membership. Sets `standing`.
member_runs() {
  local token own folder=$SANDBOX/$1/var/lib/etcd
  if [ -s "$cluster/containers/$1.kubeadm-ha-lone-etcd" ]; then folder+=/.rebuilt; fi
  [[ -e $cluster/pods/$1.etcd || -e $cluster/containers/$1.kubeadm-ha-lone-etcd ]] \
    && { read -r standing token <"$cluster/members/$1" && read -r own <"$folder/member/token"; } 2>/dev/null \
    && [ "$own" = "$token" ]
}

has_quorum() {
  local file standing margin=0
  for file in "$cluster"/members/*; do
    read -r standing _ <"$file"
    [ "$standing" = voter ] || continue
    if member_runs "${file##*/}"; then margin=$((margin + 1)); else margin=$((margin - 1)); fi
  done
  [ "$margin" -gt 0 ]
}

member_serves() { member_runs "$1" && [ "$standing" = voter ] && has_quorum; }

# read_database HOST: sets size, used, live and quota.
read_database() {
  read -r size used live 2>/dev/null <"$cluster/database.$1" || size=20480 used=20480 live=20480
  quota=2147483648
  if [[ -e $cluster/pods/$1.etcd && $(<"$cluster/pods/$1.etcd") =~ quota-backend-bytes=([0-9]+) ]]; then quota=${BASH_REMATCH[1]}; fi
}

# Source: etcd 3.7.0, server/etcdserver/version/monitor.go (decideClusterVersion)
raise_etcd_version() {
  local member
  [ ! -e "$cluster/downgrade" ] || return 0
  for member in "$cluster"/members/*; do
    [[ -e $cluster/pods/${member##*/}.etcd && $(<"$cluster/pods/${member##*/}.etcd") == */etcd:3.7.* ]] || return 0
  done
  : >"$cluster/etcd-3.7"
}

watch_quorum() { has_quorum || : >"$cluster/outage"; }

api_server_serves() {
  local pod=$cluster/pods/$1.kube-apiserver
  [ -e "$pod" ] || return 1
  if [[ $(<"$pod") == *//127.0.0.1:2379* ]]; then member_serves "$1"; else has_quorum; fi
}

# api_serves URL: the load balancer forwards to any API server that is ready.
api_serves() {
  local host name address machine_id number id
  about_url "$1"
  for host in "${!addresses[@]}"; do
    if [[ $name == lb || $name == "$host" ]] && api_server_serves "$host"; then return; fi
  done
  return 1
}

about "$HOST"
