# shellcheck shell=bash
# Pulumi sends the same delete for a resource that it replaces as for one that the user has removed. A hold tells them apart:
# it is a second resource, which stays for as long as the first one is configured (docs/deletion.md).

[[ -v lib_hold ]] && return
readonly lib_hold=1
. "$STEP_LIB/core/cluster-id.sh"
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"

# ROLE/DELETE, with the line "STATE,CLUSTER-ID,[HOST-NAME]". The states:
#   held     the configuration has the host
#   unknown  the host was prepared, but its hold has not run since
readonly holds=/var/lib/kubeadm-ha/holds

# hold_file STEP [ARGUMENT…]
hold_file() {
  local name=$*
  if [ "$1" = leave-etcd ]; then name=leave; fi
  echo "$holds/$(role_of_step "$1")/${name// /_}"
}

# read_hold STEP [ARGUMENT…]
# Sets: hold_state and holder; both are empty without a hold of this cluster.
read_hold() {
  local file id
  file=$(hold_file "$@") hold_state='' holder=''
  [ -e "$file" ] || return 0
  IFS=, read -r hold_state id holder <"$file" || hold_state=unknown
  [ -z "$CLUSTER_ID" ] || [ -z "$id" ] || [ "$id" = "$CLUSTER_ID" ] || hold_state='' holder=''
}

# write_hold STATE HOST-NAME STEP [ARGUMENT…]
write_hold() {
  local file
  file=$(hold_file "${@:3}")
  mkdir -p "${file%/*}"
  echo "$1,$CLUSTER_ID,$2" >"$file.tmp"
  put_marker "$file"
}

# Runs after each step that succeeds. A host's first step shows that it is configured, also in a run that leaves out its hold.
note_configured_host() {
  local deletes last
  case $STEP_NAME in
    prepare) deletes='leave reset' ;;
    install-load-balancer) deletes=remove-load-balancer ;;
    *) return 0 ;;
  esac
  for last in $deletes; do
    read_hold "$last"
    [ -n "$hold_state" ] || write_hold unknown '' "$last"
  done
}

drop_holds() { rm -rf "${holds:?}/$(cluster_id_role)"; }

is_in_use() { if [ "$(cluster_id_role)" = node ]; then [ -e /var/lib/kubeadm-ha/joined ]; else [ -e /etc/kubeadm-ha/nginx.conf ]; fi; }

# decide_on_hold STEP [ARGUMENT…]: prints "run" or "skip", or fails.
decide_on_hold() {
  local release="'/usr/local/lib/kubeadm-ha/step release - $* </dev/null'"
  read_hold "$@"
  # A person has asked for it, on the host or in a recovery. A broken connection gives an empty stdin too, but not /dev/null.
  if [ /dev/stdin -ef /dev/null ] || [ "${*: -1}" = --confirmed ]; then hold_state=''; fi
  if [ "$hold_state" = unknown ] && ! is_in_use; then hold_state=''; fi
  case $hold_state:$1 in
    :*) echo run ;;
    # These resources are deleted before they are replaced, so a refusal leaves the state as it was.
    held:leave | held:leave-etcd)
      die "this host is still in the configuration, as $holder, so it does not leave" \
        "run 'pulumi up' without --replace, after 'pulumi state untaint' if the resource is tainted; if you have removed the host, run $release on it first"
      ;;
    held:*)
      say "skips $1, because the configuration has not removed this; if it has, run '/usr/local/lib/kubeadm-ha/step $* </dev/null' on this host"
      echo skip
      ;;
    *)
      die "this host cannot tell whether it was removed from the configuration, so it changes nothing" \
        "to keep it, run \"pulumi up --replace '**-hold'\" without --target; to remove it, run $release on it, then repeat your command"
      ;;
  esac
}
