# shellcheck shell=bash
# Lets one master or etcd member restart at a time, also if two commands run at once. The lock is a key in etcd with a lease,
# so it expires with its holder, whatever the hosts' clocks say. It is reached with curl, which needs no running container.
# Source: https://etcd.io/docs/v3.6/dev-guide/api_grpc_gateway/

[[ -v lib_restart_lock ]] && return
readonly lib_restart_lock=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/manifests.sh"

# /kubeadm-ha/restart-lock, in base64.
readonly lock_key=L2t1YmVhZG0taGEvcmVzdGFydC1sb2Nr
readonly lease_seconds=30 reboot_lease_seconds=600 longest_wait_for_lock=900
# Has the variables for release_restart_lock, because a subshell may take the lock.
readonly held_lock=/run/kubeadm-ha/restart-lock

# Takes the lock until hosts/step ends. Without a quorum, or in a full etcd, nobody can have it, and a recovery must go on.
hold_restart_lock() {
  local lock_urls lock_tls lease holder holder_lease
  [ ! -e "$held_lock" ] || return 0
  find_lock_servers || return 0
  try_restart_lock || idly await_restart_lock || return 0
  renew_restart_lock </dev/null &>/dev/null 9>&- &
  local renewer=$!
  declare -p lock_urls lock_tls lease renewer >"$held_lock"
}

await_restart_lock() {
  local waits_for='' began=$SECONDS silent_since=$SECONDS patience=10
  if [ -e "$held_lock.given-up" ]; then patience=0; fi
  while true; do
    if [ "$holder" = "$(own_reboot)" ]; then
      revoke_lease "$holder_lease"
    elif [ -n "$holder" ]; then
      [ "$holder" = "$waits_for" ] || say "waits for $holder, which takes a master or an etcd member out of service"
      # With two members, its restart costs the quorum.
      waits_for=$holder silent_since=$SECONDS patience=300
    elif [ $((SECONDS - silent_since)) -ge "$patience" ]; then
      log_line "goes on without the lock for restarts, because etcd accepts no writes"
      touch "$held_lock.given-up"
      return 1
    fi
    [ $((SECONDS - began)) -lt "$longest_wait_for_lock" ] \
      || die "$waits_for still has a master or an etcd member out of service after $((longest_wait_for_lock / 60)) minutes" "wait until it has ended, $then_repeat"
    sleep 2
    ! try_restart_lock || return 0
  done
}

release_restart_lock() {
  # shellcheck disable=SC1090
  . "$held_lock"
  kill "$renewer" 2>/dev/null || true
  revoke_lease "$lease"
}

# Nothing can renew a lease while this host reboots, so the lock gets a long one. Its Node stays Ready for a minute, and so would
# mislead the checks of another master.
keep_lock_for_reboot() {
  local lock_urls lock_tls lease renewer short_lease
  [ -e "$held_lock" ] || return 0
  # shellcheck disable=SC1090
  . "$held_lock"
  short_lease=$lease
  { grant_lease "$reboot_lease_seconds" && put_lock_if "\"target\":\"LEASE\",\"lease\":\"$short_lease\"" "$(own_reboot)"; } \
    || log_line "reboots without the lock for restarts, because etcd accepts no writes"
}

end_lock_for_reboot() {
  local lock_urls lock_tls holder holder_lease
  find_lock_servers || return 0
  read_holder "$(ask_lock_servers kv/range "{\"key\":\"$lock_key\"}")"
  [ "$holder" != "$(own_reboot)" ] || revoke_lease "$holder_lease"
}

own_reboot() { echo "the reboot of $(host_name)"; }

renew_restart_lock() {
  # Unlike sleep, this pause leaves no process behind.
  while read -rt 5 <> <(:) || kill -0 $$; do ask_lock_servers lease/keepalive "{\"ID\":\"$lease\"}" || true; done
}

# Sets lock_urls and lock_tls. The other members renew the lease while this host's is down. Fails if that is down already.
find_lock_servers() {
  local api_server=$manifests/kube-apiserver.yaml pki=/etc/kubernetes/pki/etcd members
  if [ -e "$api_server" ]; then
    lock_urls=$(argument "$api_server" etcd-servers | tr , ' ')
    mapfile -t lock_tls < <(sed -n 's/^ *- --etcd-\(cafile\|certfile\|keyfile\)=/--\1\n/p' "$api_server" \
      | sed 's/^--cafile$/--cacert/; s/^--\(cert\|key\)file$/--\1/')
  elif [ -e "$manifests/etcd.yaml" ]; then
    lock_urls=https://127.0.0.1:2379
    lock_tls=(--cacert "$pki/ca.crt" --cert "$pki/healthcheck-client.crt" --key "$pki/healthcheck-client.key")
  else
    return 1
  fi
  members=$(ask_lock_servers cluster/member/list '{}') || return 1
  lock_urls+=" $(grep -o '"clientURLs": *\["[^"]*' <<<"$members" | sed 's/.*"//' | paste -sd ' ')"
}

# Sets lease. If it fails, holder names the step that has the lock, and is empty if etcd does not tell.
try_restart_lock() {
  holder=''
  grant_lease "$lease_seconds" && put_lock_if '"target":"CREATE","createRevision":0' "the step $STEP_NAME on $(host_name)"
}

# put_lock_if COMPARISON HOLDER
put_lock_if() {
  local answer
  answer=$(ask_lock_servers kv/txn "{\"compare\":[{\"key\":\"$lock_key\",$1}],
    \"success\":[{\"requestPut\":{\"key\":\"$lock_key\",\"value\":\"$(printf %s "$2" | base64 --wrap=0)\",\"lease\":\"$lease\"}}],
    \"failure\":[{\"requestRange\":{\"key\":\"$lock_key\"}}]}") || return 1
  read_holder "$answer"
  # The first server may have written the key, and its answer was lost.
  [[ $answer =~ \"succeeded\":\ *true || $holder_lease == "$lease" ]]
}

# read_holder ANSWER: sets holder and holder_lease.
read_holder() {
  holder='' holder_lease=''
  if [[ $1 =~ \"value\":\ *\"([^\"]+) ]]; then holder=$(base64 --decode <<<"${BASH_REMATCH[1]}"); fi
  if [[ $1 =~ \"lease\":\ *\"([0-9]+) ]]; then holder_lease=${BASH_REMATCH[1]}; fi
}

# grant_lease SECONDS: sets lease.
grant_lease() { [[ $(ask_lock_servers lease/grant "{\"TTL\":$1}") =~ \"ID\":\ *\"([0-9]+) ]] && lease=${BASH_REMATCH[1]}; }

revoke_lease() { ask_lock_servers lease/revoke "{\"ID\":\"$1\"}" >/dev/null || true; } # it expires anyway

# ask_lock_servers PATH JSON: prints the first answer.
ask_lock_servers() {
  local url
  for url in $lock_urls; do
    ! curl --silent --fail --connect-timeout 2 --max-time 4 "${lock_tls[@]}" --data "$2" "$url/v3/$1" || return 0
  done
  return 1
}
