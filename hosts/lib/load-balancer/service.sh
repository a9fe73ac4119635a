# shellcheck shell=bash
# How nginx and keepalived are installed, and run as systemd services.

[[ -v lib_service ]] && return
readonly lib_service=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/packages/manager.sh"
. "$STEP_LIB/system/selinux.sh"

install_service_packages() {
  command -v "$package_tool" >/dev/null || die "$* is missing and there is no $package_tool here" "install nginx with its stream module, curl, and for a virtual IP address keepalived"
  say "installs $*"
  refresh_package_lists || log_line "goes on with the existing package lists"
  install_distribution_packages "$@"
}

# write_unit NAME: writes a systemd service from stdin.
write_unit() {
  local unit=/etc/systemd/system/$1.service
  fit_unit_to_selinux >"$unit.new"
  mv -f "$unit.new" "$unit"
}

# sandbox CAPABILITIES ADDRESS-FAMILIES: prints systemd settings for a service that writes only its own files, and has only
# these rights.
# Source: systemd.exec(5)
sandbox() {
  cat <<SETTINGS
ProtectSystem=strict
ReadWritePaths=/etc/kubeadm-ha /run -/var/lib/nginx -/var/log/nginx
ProtectHome=yes
PrivateTmp=yes
PrivateDevices=yes
ProtectKernelTunables=yes
ProtectKernelModules=yes
ProtectControlGroups=yes
NoNewPrivileges=yes
RestrictAddressFamilies=$2
RestrictNamespaces=yes
RestrictSUIDSGID=yes
LockPersonality=yes
CapabilityBoundingSet=$1
SETTINGS
}

nginx_sandbox() { sandbox "CAP_CHOWN CAP_DAC_OVERRIDE CAP_KILL CAP_NET_BIND_SERVICE CAP_SETGID CAP_SETUID CAP_SYS_RESOURCE" "AF_INET AF_INET6 AF_UNIX AF_NETLINK"; }

# write_nginx_unit NAME BACKENDS LIBRARY FUNCTION FILE: the function writes the file, which nginx reads.
write_nginx_unit() {
  local write_conf="/bin/bash -c '. \$STEP_LIB/load-balancer/$3 && $4'"
  write_unit "$1" <<UNIT
[Unit]
Description=Load balancer of the $2 (kubeadm-ha)
After=network-online.target
Wants=network-online.target
StartLimitIntervalSec=0

[Service]
Environment=STEP_LIB=/usr/local/lib/kubeadm-ha/lib STEP_NAME=load-balancer STEP_LOG=/dev/null
ExecStartPre=$write_conf
ExecStart=/usr/sbin/nginx -c $5 -g 'daemon off;'
ExecReload=$write_conf
ExecReload=/bin/kill -HUP \$MAINPID
TimeoutStartSec=10min
Restart=always
RestartSec=1
LimitNOFILE=65536
$(nginx_sandbox)

[Install]
WantedBy=multi-user.target
UNIT
}
