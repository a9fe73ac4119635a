# shellcheck shell=bash
# Replaces this host's damaged etcd member with a new one, which gets its data from the others.
# The new member starts without kubelet, in another folder. The static pod names the members of its first day, and on the first
# master it would begin a new cluster if it found no data.
# Source: https://etcd.io/docs/latest/op-guide/data_corruption/ (replace member)

[[ -v lib_rebuild ]] && return
readonly lib_rebuild=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/alone.sh"
. "$STEP_LIB/etcd/learner.sh"
. "$STEP_LIB/etcd/members.sh"
. "$STEP_LIB/etcd/single-member.sh"

# rebuild_member URLS NAMES: the client URLs of the healthy members, and all damaged members that the user has named. After an
# interruption, it begins again.
rebuild_member() {
  local data added
  data=$(member_data)
  mkdir -p "$data"
  stop_static_pods
  end_lone_etcd
  etcd_endpoints=$1
  refuse_small_disk "$data"
  remove_damaged_members "$2"
  rm -rf "$data/.rebuilt"
  say "joins etcd as a learner, with empty data"
  await 60 "etcd accepts the new member" add_learner
  start_lone_etcd "--data-dir=$data/.rebuilt" --initial-cluster-state=existing "--initial-cluster=$(initial_cluster_in "$added")"
  promote_while_growing "$data/.rebuilt" 10 || die "the new etcd member has not caught up, and gets no more data" "its log is $lone_etcd_log; $again"
  end_lone_etcd
  keep_damaged_data "$data" # of an interrupted attempt
  if [ -e "$data/member" ]; then mv "$data/member" "$data/.damaged"; fi
  mv "$data/.rebuilt/member" "$data/member"
  sync --data "$data"
  etcd_endpoints=https://127.0.0.1:2379
  start_kubelet
  rm -rf "$data/.rebuilt"
  keep_damaged_data "$data"
}

add_learner() {
  added=$(etcdctl member add "$(argument "$etcd_manifest" name)" --learner --peer-urls="$(argument "$etcd_manifest" initial-advertise-peer-urls)")
}

refuse_small_disk() {
  local needed free
  needed=$(du --summarize --block-size=1K "$1/member" 2>/dev/null | cut -f1) || true
  free=$(df --output=avail --block-size=1K "$1" | tail -n 1)
  [ "$free" -gt "${needed:-0}" ] || die "there is not enough space for new data beside the damaged one in $1: $needed KiB are needed, $((free)) are free" \
    "free some space, then run the same command again"
}

# etcd accepts no new member while another one is down. So all damaged members go first.
remove_damaged_members() {
  local own id name ill
  waiting_until "etcd lists its members" within 30 probe_members || refuse_silent_etcd
  own=$(own_member_id) || exit 1
  ill=$(voters 'slow|dead' "$own")
  while read -r id name _; do
    [[ -z $id || " $1 " == *" $name "* ]] || die "etcd accepts no new member while another one is down, and that of $name does not answer" \
      "switch $name on, or name it in the same command; if it will not come back, set 'lost: true' on it and run 'pulumi up' first"
  done <<<"$ill"
  for id in $own $(cut -d' ' -f1 <<<"$ill"); do remove_member "$id"; done
}

keep_damaged_data() {
  local kept
  [ -e "$1/.damaged" ] || return 0
  kept=$(folder_for_former_data)
  install -d -m 0700 "$kept"
  mv "$1/.damaged" "$kept/member"
  say "keeps the damaged data in $kept"
}
