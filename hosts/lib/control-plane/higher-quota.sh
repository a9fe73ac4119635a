# shellcheck shell=bash
# Gives the full etcd of a stacked master its configured quota. `maintain` cannot: it writes to the API server, and etcd
# accepts writes only after all members have room.

[[ -v lib_higher_quota ]] && return
readonly lib_higher_quota=1
. "$STEP_LIB/control-plane/single-pod.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/quota.sh"
. "$STEP_LIB/node/manifests.sh"

# raise_quota_if_full QUOTA
raise_quota_if_full() {
  local accepted_alarm=NOSPACE
  [ "$ETCD" = stacked ] && [ "${ADOPTED:-no}" != yes ] && etcd_runs && is_surely_full || return 0
  refuse_small_quota "$1"
  if ! serves_with_quota "$1"; then restart_with_quota "$1"; fi
  clear_alarm_after_last_member
}

serves_with_quota() { [[ $(database_at) == *" $1" ]] && own_member_serves; }

# The API server keeps running, also in a rollback, because it may have to write when it starts.
restart_with_quota() {
  refuse_unsafe_restart "$NODE_NAME"
  say "etcd is full: restarts its member with a quota of $(mebibytes "$1")"
  amend_manifest etcd with_quota "$1"
  replace_single_pod etcd "the configured quota" \
    "correct quota-backend-bytes, or the error that etcd has written to /var/log/pods/kube-system_etcd-*/etcd on this host; then run 'pulumi up' again" \
    replace_full_member
}

replace_full_member() {
  hand_over_leadership
  put_wanted_files
}

# with_quota QUOTA: sets it in the manifest on stdin. kubeadm puts a new argument last, too, so `maintain` finds no change.
with_quota() {
  awk -v argument="- --quota-backend-bytes=$1" '
    /^ *- --quota-backend-bytes=/ { sub(/-.*/, argument); found = 1 }
    /^ *- --/ { last = NR }
    { line[NR] = $0 }
    END {
      for (i = 1; i <= NR; i++) {
        print line[i]
        if (i == last && !found) { sub(/-.*/, argument, line[i]); print line[i] }
      }
    }'
}
