# shellcheck shell=bash
# Waits until this host's learner has etcd's data. That takes as long as the data is large, so only a standstill ends the wait.

[[ -v lib_learner ]] && return
readonly lib_learner=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/members.sh"

# promote_while_growing DATA-FOLDER MINUTES: fails if the folder has not grown for that long, in which etcd may be loading what it has
# got. A transfer that begins again is no progress.
promote_while_growing() {
  local size largest idle=0
  largest=$(mebibytes_in "$1")
  until waiting_until "its etcd member has caught up" within 60 promote_own_member; do
    size=$(mebibytes_in "$1")
    if [ "$size" -gt "$largest" ]; then
      say "its etcd member is catching up, and has $size MiB"
      largest=$size idle=0
    elif ((++idle >= $2)); then
      return 1
    fi
  done
}

# For a learner in a static pod. It fails its probes, so kubelet would end it after four minutes, and the transfer with it.
promote_without_kubelet() {
  local promoted=0
  run systemctl stop kubelet
  promote_while_growing /var/lib/etcd 4 || promoted=$?
  run systemctl start kubelet
  [ "$promoted" = 0 ] || die "the learner has not caught up, and gets no more data" "$(see_log etcd)"
}

mebibytes_in() { { du --summarize --block-size=1M "$1" 2>/dev/null || true; } | awk '{ size = $1 } END { print size + 0 }'; }
