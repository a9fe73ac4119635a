# departures: checks, before anything changes, that enough of the masters that stay are healthy for etcd's quorum. Runs on the
# load balancer's host, which reaches all masters.
# The roster has a line for each host: "ROLE NAME ADDRESS SSH-PORT API-SERVER", or "lost NAME".
set -euo pipefail
. "$STEP_LIB/core/cluster-id.sh"
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/condition.sh"
. "$STEP_LIB/load-balancer/nginx.sh"
. /etc/kubeadm-ha/load-balancer.conf

readonly roster=/var/lib/kubeadm-ha/roster run=/run/kubeadm-ha
readonly cluster_ca=$run/cluster-ca.crt observer=$run/observer

has_cluster() { leads_to_joined_masters || leads_to_api_server; }

departing() { awk 'NR == FNR { stays[$2]; next } !($2 in stays) && $1 != "lost"' "$roster.new" "$roster"; }

# A master with stacked etcd is ready only if its own member is, and that needs a quorum.
master_ready() { curl --silent --insecure --max-time 3 --output /dev/null --fail "https://$1/readyz"; }

is_back_end() { back_ends_of "$nginx_conf" | grep -xF "$1" >/dev/null; }

# ask_node NAME [API-SERVER]: prints the API server's answer about this Node; if it exists, the columns of `kubectl get node`.
# Default: an API server behind this load balancer. All of them have the name "kubernetes", but perhaps not that of a new
# endpoint yet.
ask_node() {
  curl --silent --show-error --noproxy '*' --max-time 5 --cacert "$cluster_ca" --cert "$observer.crt" --key "$observer.key" \
    --header 'Accept: application/json;as=Table;g=meta.k8s.io;v=v1, application/json' \
    --connect-to "::${2:-127.0.0.1:$(own_port)}" "https://kubernetes/api/v1/nodes/$1?includeObject=None&pretty=0" 2>&1
}

is_ready_node() { [[ $(ask_node "$@") == *"\"cells\":[\"$1\",\"Ready"* ]]; }

# After a recovery (docs/emergencies.md#a-lost-quorum), the load balancer may still forward to masters that are no longer in the cluster.
gone_already() { [[ $(ask_node "$1") == *'"reason":"NotFound"'* ]]; }

# host_runs SSH-SERVER API-SERVER: a firewall may keep this host from the SSH port.
host_runs() { is_port_open "$1" || is_port_open "$2"; }

# This host cannot ask etcd, so it sees no alarm. The step `leave` does, and checks the quorum again.
refuse_too_few_masters() {
  local role name address port api_server members=0 healthy=0 needed condition conditions='' dead=''
  [ "$ETCD" = stacked ] && departing | grep '^master ' >/dev/null || return 0
  # Before the cluster is initialized there is no etcd.
  has_cluster || return 0
  while read -r role name address port api_server; do
    if [ "$role" != master ] || ! is_back_end "$api_server"; then
      continue
    fi
    if within 10 master_ready "$api_server"; then
      condition=healthy healthy=$((healthy + 1))
    elif gone_already "$name"; then
      continue
    elif host_runs "$address:$port" "$api_server"; then
      condition=slow
    else
      condition=dead dead+=" $name"
    fi
    members=$((members + 1))
    conditions+="; $name $(format_condition "$condition")"
  done <"$roster.new"
  if [ "$members" = 0 ]; then
    # All masters are new. They join only a healthy etcd, and no master leaves before that.
    [ "${ADOPTED:-no}" = yes ] || return 0
    die "the masters of an adopted cluster cannot all be replaced in one run" "add the new ones, run 'pulumi up', then remove the former ones"
  fi
  needed=$(quorum_of "$members")
  [ "$healthy" -lt "$needed" ] || return 0
  die "without $(departing | sed -n 's/^master \([^ ]*\).*/\1/p' | paste -sd ' ') etcd would lose its quorum: of the $members masters that stay, $healthy are healthy and $needed are needed (${conditions#; })" \
    "put the entries back; repair the unhealthy masters as 'npx kubeadm-ha status' advises${dead:+, or set 'lost: true' on$dead while a quorum of all masters is healthy}; then run 'pulumi up' again"
}

# A new load balancer of an existing cluster forwards to the master that initialized it. Adds the other masters, so that the
# cluster can use this load balancer at once. Masters that are still to be adopted do not have the endpoint's name yet.
forward_to_present_masters() {
  local role name api_server
  ! leads_to_joined_masters && [ "${ADOPTED:-no}" != yes ] || return 0
  cp "$nginx_conf" "$nginx_conf.new"
  while read -r role name _ _ api_server; do
    if [ "$role" = master ] && ! is_back_end "$api_server" && is_ready_node "$name" "$api_server"; then
      sed -i "0,/^ *server .* max_fails=/s|^\( *server \)[^ ]* \(max_fails=.*; # \).*|&\n\1$api_server \2$name|" "$nginx_conf.new"
    fi
  done <"$roster.new"
  use_nginx_conf
}

trap 'rm -f "$observer".*' EXIT
mkdir -p "$(dirname "$roster")"
receive_files
refuse_other_load_balancer "$cluster_ca"
leaving=''
if [ -e "$roster" ]; then
  leaving=$(departing | cut -d' ' -f2 | paste -sd ' ')
  refuse_too_few_masters
fi
forward_to_present_masters
carry_cluster_id
cp "$cluster_ca" "$roster.ca"
mv -f "$roster.new" "$roster"
if [ -n "$leaving" ]; then say "these hosts can leave: $leaving"; fi
