# shellcheck shell=bash
# An API server with this master's settings, which runs during a step.

[[ -v lib_temporary_api_server ]] && return
readonly lib_temporary_api_server=1
. "$STEP_LIB/control-plane/losses.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/temporary-etcd.sh"
. "$STEP_LIB/node/manifests.sh"

temporary_api_url=https://127.0.0.1:6443
# An API server writes while it starts, and these could refuse that.
readonly unused_admission_plugins=MutatingAdmissionWebhook,ValidatingAdmissionWebhook,ValidatingAdmissionPolicy

# Prints the lines of container_in (losses.sh).
api_server_container() { container_in "$manifests/kube-apiserver.yaml" kube-apiserver; }

# temporary_arguments PORT: prints the present arguments, and then those that override them. A repeated list would be added to.
temporary_arguments() {
  api_server_container | sed -n 's/^argument\t//p' \
    | awk '{ printf "%s%s", NR == 1 ? "" : /^-/ ? "\n" : "=", $0 } END { print "" }' \
    | sed -E "/^--enable-admission-plugins=/ { s/(${unused_admission_plugins//,/|})(,|\$)//g; s/,\$//; }"
  printf '%s\n' --bind-address=127.0.0.1 "--secure-port=$1" --token-auth-file=/kubeadm-ha-tokens \
    "--disable-admission-plugins=$unused_admission_plugins" --shutdown-delay-duration=0s
  # The first two would write outside of the folder, and the third names a tunnel. A verbose log would have Secrets.
  printf '%s\n' --audit-log-path= --audit-webhook-config-file= --egress-selector-config-file= --v=0
  # Each object is decoded from etcd when it is asked for, and a long list does not expire.
  printf '%s\n' --watch-cache=false --etcd-compaction-interval=0
}

# start_temporary_api_server IMAGE: on the temporary etcd and in its network namespace. So it cannot reach the cluster's etcd, a
# webhook or an aggregated API, and nothing can reach it.
start_temporary_api_server() {
  local arguments
  arguments=$(temporary_arguments 6443 | sed -E '/^--etcd-(servers|servers-overrides|cafile|certfile|keyfile)=/d' && echo "--etcd-servers=$temporary_etcd_url")
  temporary_network=/proc/$(process_of "$temporary_etcd")/ns/net
  run_temporary_api_server "$1" "$arguments" --with-ns "network:$temporary_network"
}

# run_temporary_api_server IMAGE ARGUMENTS OPTION…: the options are for ctr, and put it into `temporary_network`. Fails if it does
# not become ready. Its last errors are then in the step's log, and the very last one in `last_error`.
run_temporary_api_server() {
  local path source token arguments client options=("${@:3}")
  token=$(openssl rand -hex 32)
  echo "$token,kubeadm-ha,kubeadm-ha,system:masters" >"$test_folder/tokens" # no authorizer is asked about this group
  echo "Authorization: Bearer $token" >"$test_folder/authorization"
  with_template "$manifests/kube-apiserver.yaml" \
    '{{range .spec.containers}}{{if eq .name "kube-apiserver"}}{{range .env}}{{if .value}}{{.name}}={{.value}}{{"\n"}}{{end}}{{end}}{{end}}{{end}}' >"$test_folder/environment"
  while IFS=$'\t' read -r _ path source; do
    options+=(--mount "type=bind,src=$source,dst=$path,options=rbind:ro")
  done < <(api_server_container | grep '^mount' | sort && printf 'mount\t/kubeadm-ha-tokens\t%s\n' "$test_folder/tokens")
  mapfile -t arguments <<<"$2"
  ctr --namespace k8s.io run --rm --env-file "$test_folder/environment" "${options[@]}" \
    "$1" "$temporary_api_server" "${arguments[@]}" >"$test_folder/api-server.log" 2>&1 9>&- &
  client=$!
  within 60 has_ended_or "$client" process_of "$temporary_api_server" || true
  adjust_limits "$temporary_etcd" "$temporary_api_server"
  waiting_until "the temporary API server is ready" within 300 has_ended_or "$client" ask_temporary_api /readyz --fail || true
  ! ask_temporary_api /readyz --fail >/dev/null 2>&1 || return 0
  grep -E '^([EF][0-9]{4} |Error: |ctr: |panic: |\{)' "$test_folder/api-server.log" | tail -n 5 | cut -c 1-500 >"$test_folder/errors" || true
  cat "$test_folder/errors" >>"$STEP_LOG"
  # shellcheck disable=SC2034  # for the caller
  last_error=$(tail -n 1 "$test_folder/errors")
  return 1
}

# has_ended_or PID COMMAND…
has_ended_or() { ! kill -0 "$1" || "${@:2}"; }

process_of() { ctr --namespace k8s.io tasks list 2>>"$STEP_LOG" | awk -v name="$1" '$1 == name && $3 == "RUNNING" { print $2 }' | grep .; }

# adjust_limits CONTAINER…: if memory runs out, the kernel ends these first. ctr allows 1024 open files, and an API server has
# a connection to etcd for each resource. A host that is itself a container may not be allowed to raise that limit.
adjust_limits() {
  local container pid
  for container in "$@"; do
    pid=$(process_of "$container") || continue
    run choom --pid "$pid" --adjust 1000 || true
    run prlimit --pid "$pid" --nofile=65536 || true
  done
}

# ask_temporary_api PATH [OPTION…]: the options are for curl.
ask_temporary_api() { temporary_curl "${@:2}" "$temporary_api_url$1"; }

temporary_curl() {
  nsenter "--net=$temporary_network" curl --disable --silent --show-error --globoff --insecure --max-time 120 --header "@$test_folder/authorization" "$@"
}

# query_temporary_api PATH TEMPLATE [OPTION…]: the Go template gets the answer. kubectl would split a list into its items.
query_temporary_api() {
  { echo '{"apiVersion": "v1", "kind": "Answer", "body":' && ask_temporary_api "$1" --fail "${@:3}" 2>>"$STEP_LOG" && echo '}'; } \
    | with_template - "{{with .body}}$2{{end}}"
}
