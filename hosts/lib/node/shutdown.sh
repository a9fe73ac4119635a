# shellcheck shell=bash
# The service that runs hosts/shutdown when a node goes down, and when it is back. systemd would stop all containers at once, while
# Services still send requests to them. kubelet's own graceful shutdown would end etcd together with the API server.

[[ -v lib_shutdown ]] && return
readonly lib_shutdown=1
. "$STEP_LIB/core/edits.sh"
. "$STEP_LIB/core/say.sh"

readonly shutdown_unit=/etc/systemd/system/kubeadm-ha-shutdown.service
# Applies to the scopes of all containers, because their names begin with this prefix (systemd.unit(5)).
readonly container_units=/etc/systemd/system/cri-containerd-.scope.d

# systemd stops units in reverse order, so this one comes before the containers and all that it names. It uses the service
# after it has reloaded its units.
write_shutdown_service() {
  write_unless_edited "$shutdown_unit" <<'UNIT'
[Unit]
Description=Ends the pods gracefully when this host goes down (kubeadm-ha)
After=network-online.target remote-fs.target containerd.service kubelet.service
After=kubeadm-ha-load-balancer.service kubeadm-ha-load-balancer-forward.service kubeadm-ha-health-check.service

[Service]
RemainAfterExit=yes
ExecStart=-/usr/bin/env bash /usr/local/lib/kubeadm-ha/shutdown undo
ExecStop=-/usr/bin/env bash /usr/local/lib/kubeadm-ha/shutdown begin
TimeoutStopSec=3min

[Install]
WantedBy=multi-user.target
UNIT
  mkdir -p "$container_units"
  printf '[Unit]\nBefore=kubeadm-ha-shutdown.service\n' >"$container_units/kubeadm-ha.conf"
}

# The pods continue to run: the service stops last, when systemd no longer knows its commands.
remove_shutdown_service() {
  [ -e "$shutdown_unit" ] || return 0
  run systemctl disable kubeadm-ha-shutdown || true
  rm -f "$shutdown_unit" "$container_units/kubeadm-ha.conf"
  run systemctl daemon-reload
  run systemctl stop kubeadm-ha-shutdown || true
}
