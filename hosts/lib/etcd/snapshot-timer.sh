# shellcheck shell=bash
# The systemd timer for regular snapshots of etcd (step snapshot).

[[ -v lib_snapshot_timer ]] && return
readonly lib_snapshot_timer=1
. "$STEP_LIB/core/edits.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/system/selinux.sh"
. "$STEP_LIB/system/timer.sh"

readonly snapshot_unit=/etc/systemd/system/kubeadm-ha-snapshot

# schedule_snapshots [UNIT…]: writes the timer for regular snapshots. It does nothing until this host has an etcd member (step
# snapshot). Enables these units with it, because systemd reads all its files again for each such command.
schedule_snapshots() {
  fit_unit_to_selinux >"$snapshot_unit.service.new" <<'UNIT'
[Unit]
Description=Snapshot of etcd (kubeadm-ha)

[Service]
Type=oneshot
ExecStart=/usr/local/lib/kubeadm-ha/step snapshot
StandardInput=null
Nice=10
IOSchedulingClass=idle
UNIT
  cat >"$snapshot_unit.timer.new" <<UNIT
[Unit]
Description=Regular snapshots of etcd (kubeadm-ha)

[Timer]
OnActiveSec=15min
OnUnitActiveSec=${SNAPSHOT_HOURS}h
RandomizedDelaySec=10min

[Install]
WantedBy=timers.target
UNIT
  spare_edit "$snapshot_unit.service"
  spare_edit "$snapshot_unit.timer"
  if cmp -s "$snapshot_unit.timer.new" "$snapshot_unit.timer" && cmp -s "$snapshot_unit.service.new" "$snapshot_unit.service" \
    && systemctl --quiet is-active kubeadm-ha-snapshot.timer; then
    rm -f "$snapshot_unit".*.new
    [ $# = 0 ] || run systemctl enable "$@"
    return
  fi
  mv -f "$snapshot_unit.service.new" "$snapshot_unit.service"
  mv -f "$snapshot_unit.timer.new" "$snapshot_unit.timer"
  run systemctl enable "$@" kubeadm-ha-snapshot.timer
  run systemctl restart kubeadm-ha-snapshot.timer
}

unschedule_snapshots() { remove_timer "$snapshot_unit"; }
