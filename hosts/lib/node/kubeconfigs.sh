# shellcheck shell=bash
# The servers in this host's kubeconfigs, and their values from before the cluster was adopted.

[[ -v lib_kubeconfigs ]] && return
readonly lib_kubeconfigs=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/endpoint.sh"

# Tests use a different folder.
readonly kubernetes=/etc/kubernetes
# Backups from before the adoption, which hosts/go-back reads.
readonly before=/var/lib/kubeadm-ha/before-adoption

make_folder() { mkdir -p "$before" && chmod 0700 "$before"; }

# point FILE SERVER: sets the server in a kubeconfig, if the file exists, and records the previous one.
point() {
  local file=$1 server=$2 old
  [ -e "$file" ] || return 0
  old=$(server_of "$file")
  [ "$old" != "$server" ] || return 0
  make_folder
  has_moved "$file" || echo "$file $old" >>"$before/servers"
  log_line "$file points to $server now (previously $old)"
  set_server "$file" "$server"
}

has_moved() { grep -qs "^$1 " "$before/servers"; }

restart_kubelet() {
  run systemctl restart kubelet || die "kubelet did not start" "$(see_journal kubelet)"
}

# Workers reach the API servers through the endpoint.
lead_worker_to_endpoint() {
  point "$kubernetes/kubelet.conf" "https://$ENDPOINT"
  restart_kubelet
}
