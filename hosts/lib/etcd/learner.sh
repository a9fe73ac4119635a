# shellcheck shell=bash
# Waits until a learner has etcd's data. That takes as long as the data is large, so only a standstill ends the wait.

[[ -v lib_learner ]] && return
readonly lib_learner=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/members.sh"

# Has the size of the learner's data, for the masters that wait for their turn. etcd does not tell how far a transfer has got.
readonly progress_key=/kubeadm-ha/learner

# promote_while_growing DATA-FOLDER MINUTES: fails if the folder has not grown for that long, in which etcd may be loading what it has
# got. A transfer that begins again is no progress.
promote_while_growing() {
  local size largest idle=0 has_told=no
  largest=$(mebibytes_in "$1")
  until waiting_until "its etcd member has caught up" within 60 promote_own_member; do
    size=$(mebibytes_in "$1")
    if [ "$size" -gt "$largest" ]; then
      say "its etcd member is catching up, and has $size MiB"
      run etcdctl put "$progress_key" "$size" || true
      largest=$size idle=0 has_told=yes
    elif ((++idle >= $2)); then
      return 1
    fi
  done
  [ "$has_told" = no ] || run etcdctl del "$progress_key" || true
}

# For a learner in a static pod. It fails its probes, so kubelet would end it after four minutes, and the transfer with it.
promote_without_kubelet() {
  local promoted=0
  run systemctl stop kubelet
  promote_while_growing /var/lib/etcd 4 || promoted=$?
  run systemctl start kubelet
  return "$promoted"
}

refuse_stalled_learner() { die "the learner has not caught up, and gets no more data" "$(see_log etcd)"; }

# etcd accepts one learner at a time. Another host's tells nothing in kubeadm's two minutes, nor in the four that it may stand still.
await_other_learner() {
  local learner progress known='' idle=0
  until waiting_until "the new etcd member of another host has caught up" within 60 has_no_learner; do
    progress=$(learner_progress) || progress=$known
    if [ "$progress" != "$known" ]; then
      known=$progress idle=0
    elif ((++idle >= 8)); then
      [ -n "$learner" ] || refuse_silent_etcd
      die "etcd accepts one new member at a time, and that of $learner gets no more data" \
        "follow the advice of that host's error, or remove the host from the configuration; then run 'pulumi up' again"
    fi
  done
}

# Sets `learner` to its name.
has_no_learner() { learner=$(list_members | awk '$3 == "learner" { print $2 }') && [ -z "$learner" ]; }

learner_progress() { etcdctl get "$progress_key" --print-value-only 2>>"$STEP_LOG"; }

mebibytes_in() { { du --summarize --block-size=1M "$1" 2>/dev/null || true; } | awk '{ size = $1 } END { print size + 0 }'; }
