# respond LISTENS IS-READY: both are commands that get the host's name.
respond() {
  "$1" "$name" || reply curl-refused
  "$2" "$name" || reply curl-error
  reply curl-ok
}

pod_runs() { [ -e "$cluster/pods/$1.$component" ]; }

# A lease's ID is its TTL. Steps run one at a time here, so a short one has expired before the next step, and a long one never does.
# test/programs/restartLock.test.ts has several steps at once, and a real etcd.
follow_lock() {
  local lease='' holder=''
  [ ! -e "$cluster/lock" ] || read -r lease holder <"$cluster/lock"
  case $url in
    */grant) [[ $call =~ \"TTL\":([0-9]+) ]] && echo "{\"ID\":\"${BASH_REMATCH[1]}\"}" ;;
    */revoke) [[ $call != *"\"$lease\""* ]] || rm -f "$cluster/lock" ;;
    */range | */txn)
      if [ -n "$lease" ]; then
        echo "{\"kvs\":[{\"value\":\"$holder\",\"lease\":\"$lease\"}]}"
      elif [[ $call =~ \"value\":\"([^\"]+)\",\"lease\":\"([0-9]+) ]]; then
        [ "${BASH_REMATCH[2]}" -le 60 ] || echo "${BASH_REMATCH[2]} ${BASH_REMATCH[1]}" >"$cluster/lock"
        echo '{"succeeded":true}'
      fi
      ;;
  esac
}

url=${*: -1}
about_url "$url"
case $url in
  file://*) if option output; then cp "${url#file://}" "$value"; else cat "${url#file://}"; fi ;;
  */openapi/v2)
    # Source: kube-openapi, pkg/handler/handler.go. Each format is built when it is first asked for.
    if [[ $call == *'Accept: application/com.github.proto-openapi.spec.v2@v1.0+protobuf'* ]]; then : >"$cluster/protobuf-schema"; fi
    ;;
  *"//${addresses[lb]}:6443/"*) if api_serves "$url"; then reply curl-ok; else reply curl-refused; fi ;;
  *:6443/readyz) component=kube-apiserver respond pod_runs api_server_serves ;;
  *:10248/healthz) respond kubelet_runs true ;;
  *:10257/healthz) component=kube-controller-manager respond pod_runs true ;;
  *:10259/healthz) component=kube-scheduler respond pod_runs true ;;
  *:2379/health | *:2379/health'?exclude='*)
    # Source: etcd, server/etcdserver/api/etcdhttp/health.go
    if ! option output && member_serves "$name"; then echo '{"health":"true","reason":""}'; fi
    respond member_runs member_serves
    ;;
  *:2379/metrics)
    member_runs "$name" || reply curl-refused
    read_database "$name" && reply database
    ;;
  *:2381/metrics)
    member_runs "$HOST" || reply curl-refused
    if has_quorum; then reply metrics; else reply metrics-without-leader; fi
    ;;
  # Source: etcd, api/etcdserverpb/rpc.proto
  *:2379/v3/cluster/member/list)
    member_runs "$name" || reply curl-refused
    for member in "$cluster"/members/*; do echo "{\"clientURLs\":[\"https://${addresses[${member##*/}]}:2379\"]}"; done
    ;;
  *:2379/v3/lease/* | *:2379/v3/kv/*)
    member_runs "$name" || reply curl-refused
    { member_serves "$name" && [ ! -e "$cluster/alarm" ]; } || reply curl-error
    follow_lock
    ;;
  *:2379/v3/maintenance/transfer-leadership)
    option data && about_url "//${address%.*}.${value//[^0-9]/}:"
    member_serves "$name" || reply curl-error
    echo "$name" >"$cluster/leader"
    ;;
  *) unknown ;;
esac
