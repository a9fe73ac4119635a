# shellcheck shell=bash
# Keeps NetworkManager from the interfaces of the pod network, whose addresses and routes it may remove.
# Sources: https://docs.rke2.io/known_issues; NetworkManager.conf(5), Device section

[[ -v lib_network_manager ]] && return
readonly lib_network_manager=1
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/network-addons.sh"

readonly network_manager_conf=/etc/NetworkManager/conf.d/kubeadm-ha.conf

network_manager_runs() { systemctl --quiet is-active NetworkManager 2>/dev/null; }

check_network_manager() {
  [ -n "${NETWORK_MANAGER:-}" ] || ! network_manager_runs \
    || finding yellow "NetworkManager runs, and may change the interfaces of the pod network" "set 'networkManager: unmanaged', or 'networkManager: keep' if you have excluded them"
}

follow_network_manager() {
  local wanted
  if [ "${NETWORK_MANAGER:-}" != unmanaged ]; then
    remove_network_manager_settings
  elif [ -d /etc/NetworkManager ]; then
    wanted=$(network_manager_settings)
    [ "$wanted" != "$(cat "$network_manager_conf" 2>/dev/null)" ] || return 0
    say "keeps NetworkManager from the interfaces of the pod network"
    mkdir -p "$(dirname "$network_manager_conf")"
    echo "$wanted" >"$network_manager_conf"
    reload_network_manager
  fi
}

# A section of its own, because the key unmanaged-devices would replace the user's, or be replaced by it.
network_manager_settings() {
  echo '[device-kubeadm-ha]'
  echo "match-device=$(printf 'interface-name:%s\n' "${addon_links[@]}" 'cali*' 'lxc????????????' tunl0 | paste -sd ';')"
  echo 'managed=0'
}

remove_network_manager_settings() {
  [ -e "$network_manager_conf" ] || return 0
  rm -f "$network_manager_conf"
  reload_network_manager
}

reload_network_manager() {
  ! network_manager_runs || run systemctl reload NetworkManager || say "could not reload NetworkManager: run 'systemctl reload NetworkManager' there"
}
