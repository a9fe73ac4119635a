# shellcheck shell=bash
# The systemd timer with which a master renews its certificates (step renew). RENEWAL_SECONDS is how long before their expiry it
# begins. Only masters that have the keys of the CAs have that setting.

[[ -v lib_renewal_timer ]] && return
readonly lib_renewal_timer=1
. "$STEP_LIB/core/edits.sh"
. "$STEP_LIB/system/selinux.sh"
. "$STEP_LIB/system/timer.sh"

readonly renewal_unit=/etc/systemd/system/kubeadm-ha-renewal

# By the settings that the last run has given this host.
should_have_renewal_timer() { grep -qs ^RENEWAL_SECONDS= /etc/kubeadm-ha/host.conf; }

# The condition takes no lock, so the timer delays no other step until there is work.
write_renewal_timer() {
  local pause=$((RENEWAL_SECONDS / 30))
  fit_unit_to_selinux <<'UNIT' | write_unless_edited "$renewal_unit.service"
[Unit]
Description=Renewal of the control plane's certificates (kubeadm-ha)
After=time-sync.target containerd.service kubelet.service

[Service]
Type=oneshot
Environment=STEP_LIB=/usr/local/lib/kubeadm-ha/lib STEP_NAME=renew STEP_LOG=/dev/null
ExecCondition=/bin/bash -c '. /etc/kubeadm-ha/host.conf && . $STEP_LIB/certificates/renewal.sh && timer_has_work'
ExecStart=/usr/local/lib/kubeadm-ha/step renew
StandardInput=null
UNIT
  write_unless_edited "$renewal_unit.timer" <<UNIT
[Unit]
Description=Looks for certificates that are due for renewal (kubeadm-ha)

[Timer]
OnActiveSec=10s
OnUnitInactiveSec=$((pause < 10 ? 10 : pause > 3600 ? 3600 : pause))s
AccuracySec=1s

[Install]
WantedBy=timers.target
UNIT
}

remove_renewal_timer() { remove_timer "$renewal_unit"; }
