# shellcheck shell=bash
# Some mistakes look exactly like `pulumi destroy`. So before a master or etcd member that has not left is reset, it copies what
# `undo-reset` needs to start it again (docs/emergencies.md#undo-a-destroy).

[[ -v lib_retained_data ]] && return
readonly lib_retained_data=1
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/system/selinux.sh"

# Has a folder for each reset, named after its time, with files.tar, snapshots, and `expires` (seconds since 1970).
readonly retained=/var/lib/kubeadm-ha/retained
# Exists if the host has left its cluster, or the copy is complete. A repeated reset would copy a half-deleted node.
readonly nothing_to_retain=/var/lib/kubeadm-ha/nothing-to-retain
readonly retention_unit=/etc/systemd/system/kubeadm-ha-retention

# The static pod may have been moved away for maintenance.
has_own_etcd() { [ -e /etc/kubernetes/manifests/etcd.yaml ] || [ -e /var/lib/kubeadm-ha/etcd-data ]; }

# A master with external etcd has no data, but the keys that decrypt it. An attempt to join leaves nothing of value.
has_data_to_retain() {
  [ ! -e "$nothing_to_retain" ] && [ ! -e /var/lib/kubeadm-ha/attempt ] \
    && { has_own_etcd || [ -e /etc/kubernetes/controller-manager.conf ]; }
}

mark_nothing_to_retain() { : >"$nothing_to_retain.tmp" && put_marker "$nothing_to_retain"; }

retention_days() {
  local days
  days=$(sed -n "s/^RETAIN_DATA_DAYS='\([0-9]*\)'$/\1/p" /etc/kubeadm-ha/host.conf 2>/dev/null) || true
  echo "${RETAIN_DATA_DAYS:-${days:-7}}"
}

retain_data() {
  local days folder
  days=$(retention_days)
  if [ "$days" = 0 ]; then
    delete_retained "$retained"
    return
  fi
  has_data_to_retain || return 0
  folder=$retained/$(date --utc +%Y-%m-%dT%H-%M-%S.%3NZ)
  rm -rf "$retained/copy.tmp"
  install -d -m 0700 "$retained" "$retained/copy.tmp"
  schedule_retention
  (umask 077 && copy_node "$retained/copy.tmp" "$days") || {
    delete_retained "$retained/copy.tmp"
    die "this host's data could not be copied to $retained, so it is not reset" \
      "free disk space; or, if the data is not needed, set RETAIN_DATA_DAYS='0' in /etc/kubeadm-ha/host.conf on this host; then repeat your command; to keep the node instead, run 'systemctl start kubelet'"
  }
  write_out
  mv "$retained/copy.tmp" "$folder"
  sync --data "$retained"
  mark_nothing_to_retain
  say "keeps its etcd data, keys and snapshots for $days days in $folder; '/usr/local/lib/kubeadm-ha/step delete-retained </dev/null' deletes them now"
}

# copy_node FOLDER DAYS
copy_node() {
  local path paths=() taken=/var/lib/kubeadm-ha/snapshots
  for path in /etc/kubernetes/{manifests,pki,files,*.conf} /var/lib/kubelet/{pki,config.yaml,instance-config.yaml,kubeadm-flags.env} \
    /etc/systemd/system/kubelet.service.d/{20-kubeadm-ha-etcd,30-kubeadm-ha-swap}.conf /var/lib/kubeadm-ha/{etcd-data,drained,rotation,cluster-id/node,joined}; do
    if [ -e "$path" ]; then paths+=("$path"); fi
  done
  if has_own_etcd && [ -d /var/lib/etcd/member ]; then paths=(/var/lib/etcd/member "${paths[@]}"); fi
  # Status 1: a file has changed, because `reset: true` has found an etcd that runs.
  run tar --create --sparse --absolute-names --file "$1/files.tar" "${paths[@]}" || [ $? = 1 ] || return 1
  # Links take no space, but need one file system.
  [ ! -d "$taken" ] || run cp --archive --link "$taken" "$1" || run cp --archive "$taken" "$1" || return 1
  echo $(($(date +%s) + $2 * 86400)) >"$1/expires"
}

schedule_retention() {
  fit_unit_to_selinux >"$retention_unit.service" <<'UNIT'
[Unit]
Description=Deletes the expired data of a reset node (kubeadm-ha)

[Service]
Type=oneshot
ExecStart=/usr/local/lib/kubeadm-ha/step delete-retained --expired
StandardInput=null
UNIT
  cat >"$retention_unit.timer" <<'UNIT'
[Timer]
OnCalendar=hourly

[Install]
WantedBy=timers.target
UNIT
  run systemctl enable kubeadm-ha-retention.timer
  run systemctl start kubeadm-ha-retention.timer
}

# delete_retained FOLDER…: the timer goes with the last one.
delete_retained() {
  rm -rf "$@"
  ! compgen -G "$retained/*" >/dev/null && [ -e "$retention_unit.timer" ] || return 0
  run systemctl disable --now kubeadm-ha-retention.timer || true
  rm -rf "$retention_unit".{timer,service} "$retained"
}
