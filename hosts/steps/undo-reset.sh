# undo-reset [FOLDER]: starts this master or etcd member again, with the data that a reset has kept.
set -euo pipefail
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/retained-data.sh"
. "$STEP_LIB/system/firewall.sh"
. "$STEP_LIB/system/network-manager.sh"

readonly begun=/var/lib/kubeadm-ha/undoing-reset

shopt -s nullglob
if [ $# = 0 ]; then set -- "$retained"/*Z; fi
[ $# -le 1 ] || die "this host has the data of several resets: $*" "add the right folder to the command"
[ -s "${1:-$retained}/files.tar" ] || die "there is no data of a reset in ${1:-$retained}" "it expires after retainDataDays; workers and hosts that have left keep none"
if [ ! -e "$begun" ]; then
  [[ ! -e /var/lib/etcd/member && ! -e /etc/kubernetes/kubelet.conf ]] || die "this host is a node, or has data of etcd" \
    "if that is not needed, first run '/usr/local/lib/kubeadm-ha/step reset </dev/null' on it"
  run systemctl disable --now kubelet # etcd must not start on a part of its data
  touch "$begun"
fi
run tar --extract --absolute-names --file "$1/files.tar" || die "$1/files.tar could not be unpacked" "free disk space, then run this again"
[ ! -d "$1/snapshots" ] || cp --archive "$1/snapshots" /var/lib/kubeadm-ha/
if [ -e /etc/kubeadm-ha/host.conf ]; then . /etc/kubeadm-ha/host.conf; fi
follow_firewall node
follow_network_manager
write_out
rm -f "$begun" "$nothing_to_retain"
run systemctl daemon-reload
run systemctl enable kubelet
run systemctl start kubelet
say "runs again with the data in $1"
