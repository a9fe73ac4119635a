# shellcheck shell=bash
# What a former load balancer has left on a host, or in its network.

[[ -v lib_load_balancer_leftovers ]] && return
readonly lib_load_balancer_leftovers=1
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/load-balancer/virtual-ip.sh"

readonly or_other_address='or set virtualIp.address to an unused address'

# check_former_holders ADDRESS PORT INTERFACE: what has the virtual IP address, or would take it, before this host shares it.
check_former_holders() {
  local files
  ! shares_address "$1" || return 0
  files=$(files_that_claim "$1" | paste -sd ' ')
  if [ -n "$files" ]; then
    finding red "another program on this host holds the virtual IP address $1, or would take it: it is in $files" \
      "remove that, and stop the program ('systemctl disable --now keepalived' for a former keepalived), $or_other_address"
  elif has_address "$1"; then
    finding red "this host has the virtual IP address $1 already, but not from this cluster" \
      "stop and disable what holds it, such as the keepalived or kube-vip of a former cluster, $or_other_address"
  # A load balancer of this cluster keeps the address only while its port answers.
  elif [[ -n $3 && -n $(mac_of "$@") ]] && ! within 5 accepts_connections "$1" "$2"; then
    name_other_machine "$1"
  fi
}

name_other_machine() {
  finding red "another machine has the virtual IP address $1" "stop what holds it there, such as the keepalived of a former cluster, $or_other_address"
}

# A keepalived that stands by has no address yet. Installing its package starts it with the files that were left. kubelet starts a
# static pod of kube-vip.
files_that_claim() {
  local folders=(/etc/kubernetes/manifests)
  if ! command -v keepalived >/dev/null || systemctl --quiet is-active keepalived || systemctl --quiet is-enabled keepalived; then
    folders+=(/etc/keepalived)
  fi 2>/dev/null
  grep -rlsE --include='*.conf' --include='kube-vip*' "^([^#!]*[^#!0-9.])?${1//./\\.}([^0-9]|$)" "${folders[@]}" || true
}

# check_service_program NAME: the services run that of the package, and the steps test their settings with the first on the PATH.
check_service_program() {
  local first
  first=$(type -P "$1") || return 0
  [ "$first" -ef "/usr/sbin/$1" ] || finding red "$first is not from a package, and would hide /usr/sbin/$1" "remove or rename that file"
}
