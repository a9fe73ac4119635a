# shellcheck shell=bash
# Converts a cluster that is being adopted, after the checks in lib/adoption/inspection.sh. Everything then points to
# the endpoint, and nothing depends on a single master. Each part first checks what is done, so it can be interrupted
# anywhere and run again.
# Sources: https://kubernetes.io/docs/reference/setup-tools/kubeadm/kubeadm-init-phase/,
#          https://kubernetes.io/docs/reference/setup-tools/kubeadm/kubeadm-config/

[[ -v lib_adoption ]] && return
readonly lib_adoption=1
. "$STEP_LIB/adoption/inspection.sh"
. "$STEP_LIB/certificates/sans.sh"
. "$STEP_LIB/control-plane/single-pod.sh"
. "$STEP_LIB/core/comparison.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/restart-lock.sh"
. "$STEP_LIB/node/control-plane-containers.sh"
. "$STEP_LIB/node/kubeconfigs.sh"
. "$STEP_LIB/node/manifests.sh"
. "$STEP_LIB/node/node.sh"
. "$STEP_LIB/node/static-pods.sh"

readonly cluster_configuration=$memory/cluster.yaml api_server_arguments=$memory/arguments
readonly api_server_names=$memory/names

# Points the administrators' kubeconfigs to the endpoint. A master's components use their own host's API server
# (https://kubernetes.io/docs/reference/setup-tools/kubeadm/implementation-details/).
lead_master_to_endpoint() {
  local part here
  here=https://$(advertised_address):$(api_server_port)
  point "$kubernetes/admin.conf" "https://$ENDPOINT"
  point "$kubernetes/super-admin.conf" "https://$ENDPOINT"
  for part in kubelet controller-manager scheduler; do
    if [ "$(server_of "$kubernetes/$part.conf")" != "https://$ENDPOINT" ]; then point "$kubernetes/$part.conf" "$here"; fi
    if has_moved "$kubernetes/$part.conf"; then restart "$part"; fi
  done
}

# Restarts a component, because it reads its kubeconfig only when it starts. An earlier run may have been interrupted
# before this.
restart() {
  if [ "$1" = kubelet ]; then
    restart_kubelet
  else
    stop_containers_of 10 "kube-$1"
  fi
}

# copy NAME COMMAND…: saves the output of COMMAND, unless it is saved already.
copy() {
  local place=$before/$1
  [ ! -e "$place" ] || return 0
  make_folder
  (umask 077 && "${@:2}" >"$place.new") || return 1
  mv -f "$place.new" "$place"
}

# Adopts the API server of this host. Its certificate has the endpoint's name, those in $api_server_names and its
# previous names, and it stops in the same way as those of other masters.
take_over_master() {
  local name
  while read -r name _; do
    grep -q -- "- --$name=" "$api_server_manifest" || refuse_second_manifests kube-apiserver
  done <"$api_server_arguments"
  make_cluster_configuration
  renew_certificate
  add_arguments
  wait_until 300 "the API server of this host answers /readyz, with its new arguments and certificate" api_server_renewed
  end_change single_pod # of an interrupted step
  say "its API server answers to $ENDPOINT"
}

# Writes the cluster's ClusterConfiguration, with the changes, to $cluster_configuration.
make_cluster_configuration() {
  local names arguments present=$memory/cluster-now.yaml
  present_cluster_configuration >"$present"
  [ -s "$present" ] || die "the cluster's ClusterConfiguration could not be read"
  names=$({ field "$present" '{range .apiServer.certSANs[*]}{@}{"\n"}{end}' && cat "$api_server_names"; } | LC_ALL=C sort -u | json_list)
  arguments=$(all_arguments "$(field "$present" '{.apiServer.extraArgs}')")
  kubectl patch --local --filename "$present" --type merge --output yaml --patch \
    "{\"controlPlaneEndpoint\":\"$ENDPOINT\",\"apiServer\":{\"certSANs\":$names,\"extraArgs\":$arguments}}" >"$cluster_configuration" 2>>"$STEP_LOG" \
    || die "the cluster's new ClusterConfiguration could not be created"
}

# Prints the lines on stdin as a JSON list.
json_list() { sed -e '/^$/d' -e 's/.*/"&"/' | paste -sd , | sed 's/.*/[&]/'; }

# all_arguments JSON-LIST: adds the missing arguments of $api_server_arguments (lines "NAME VALUE"), and prints the
# list.
all_arguments() {
  local all=${1:-[]} name value
  while read -r name value; do
    if [[ $all != *"\"name\":\"$name\""* ]]; then all="${all%]},{\"name\":\"$name\",\"value\":\"$value\"}]"; fi
  done <"$api_server_arguments"
  printf '%s' "${all/\[,/[}"
}

# phase_configuration PKI-FOLDER: prints kubeadm's configuration for its phases on this host.
phase_configuration() {
  sed '/^---/,$d' "$memory/present.yaml"
  echo ---
  sed "s#^certificatesDir:.*#certificatesDir: $1#" "$cluster_configuration"
}

# Renews the API server's certificate. kubeadm issues the new pair next to the old one, which stays in use until then.
renew_certificate() {
  local lacking
  issue_own_certificate
  lacking=$(names_lacking "$new_pki/apiserver.crt" "$master_pki/apiserver.crt")
  if [ -n "$lacking" ]; then
    printf '%s\n' "$lacking" >>"$api_server_names"
    make_cluster_configuration
    issue_own_certificate
  fi
  if [ -z "$(names_lacking "$master_pki/apiserver.crt" "$new_pki/apiserver.crt")" ]; then
    rm -rf "$new_pki"
    return 0
  fi
  say "gives its API server a certificate for $(names_lacking "$master_pki/apiserver.crt" "$new_pki/apiserver.crt" | paste -sd ' ') too"
  copy apiserver.crt cat "$master_pki/apiserver.crt"
  copy apiserver.key cat "$master_pki/apiserver.key"
  install_certificate apiserver
}

issue_own_certificate() {
  phase_configuration "$new_pki" >"$memory/certificate.yaml"
  issue_certificate "$memory/certificate.yaml" apiserver
}

# names_lacking CERTIFICATE OTHER: prints the names in OTHER that CERTIFICATE does not have.
names_lacking() { LC_ALL=C comm -13 <(names_of "$1") <(names_of "$2"); }

# Repairs what an interrupted step may have left: a stopped kubelet, or a new key without its certificate. In that case,
# the old pair is restored, and renewed afterwards.
mend_master() {
  local key certificate
  run systemctl start kubelet || true
  key=$(openssl pkey -in "$master_pki/apiserver.key" -pubout 2>/dev/null) || key=none
  certificate=$(openssl x509 -in "$master_pki/apiserver.crt" -noout -pubkey 2>/dev/null) || certificate=none
  if [ "$key" != "$certificate" ] && [ -s "$before/apiserver.key" ]; then
    install -m 0600 "$before/apiserver.key" "$master_pki/apiserver.key"
    install -m 0644 "$before/apiserver.crt" "$master_pki/apiserver.crt"
  fi
  wait_until 330 "the API server of this host answers /readyz" api_server_ready
}

# Adds missing arguments to the API server's manifest. Manual changes in the manifest stay.
add_arguments() {
  amend_manifest kube-apiserver with_missing_arguments
  ! cmp -s "$wanted_manifests/kube-apiserver.yaml" "$api_server_manifest" || return 0
  copy kube-apiserver.yaml cat "$api_server_manifest"
  hold_restart_lock
  say "restarts its API server"
  replace_single_pod kube-apiserver "the arguments for its shutdown" "$(see_log kube-apiserver)" replace_api_server
}

with_missing_arguments() {
  local name value additions=()
  while read -r name value; do
    grep -q -- "- --$name=" "$api_server_manifest" || additions+=(-e "s/^\( *\)- kube-apiserver\(\$\|\n\)/\1- kube-apiserver\n\1- --$name=$value\2/")
  done <"$api_server_arguments"
  sed -e '' "${additions[@]}"
}

# Replaces the API server while kubelet is stopped. A running kubelet gives an API server with open watches 30 s to end,
# and starts its successor 10 s later. A kubelet that starts and finds no pod starts one at once.
replace_api_server() {
  local pod
  pod=$(crictl pods --label component=kube-apiserver --state ready --quiet)
  run systemctl stop kubelet
  put_wanted_files
  stop_containers_of 2 kube-apiserver
  run crictl --timeout=60s rmp --force "$pod" || true
  restart_kubelet
}

# Checks that the API server runs with the new arguments and presents the new certificate.
api_server_renewed() {
  local name running
  running=$(pgrep --full --list-full '^kube-apiserver ') || return 1
  while read -r name _; do
    [[ $running == *" --$name="* ]] || return 1
  done <"$api_server_arguments"
  api_server_ready && [ "$(shown_fingerprint)" = "$(fingerprint "$master_pki/apiserver.crt")" ]
}

shown_fingerprint() {
  openssl s_client -connect "$(advertised_address):$(api_server_port)" </dev/null 2>/dev/null | openssl x509 -noout -fingerprint -sha256 2>/dev/null
}

# Adopts a further master of a cluster that another master has converted.
take_over_further_master() {
  mend_master
  config_map kubeadm-config ClusterConfiguration >"$memory/converted.yaml" || die "the cluster's ClusterConfiguration could not be read"
  field "$memory/converted.yaml" '{range .apiServer.extraArgs[*]}{.name} {.value}{"\n"}{end}' \
    | grep '^shutdown-' >"$api_server_arguments" || true
  : >"$api_server_names"
  take_over_master
  rm -f "$before/apiserver.key"
  lead_master_to_endpoint
}
