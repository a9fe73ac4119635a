# The programs of etcd's image, in a container on $HOST. A snapshot is an archive of what the API server stores.

for_members() {
  local file
  for file in "$cluster"/members/*; do
    about "${file##*/}"
    read -r standing _ <"$file"
    "$@"
  done
}

list_member() { answer "member-$standing"; }

tell_health() {
  if member_serves "$name" && [ -e "$cluster/alarm" ]; then
    answer full || status=$?
  elif member_serves "$name"; then
    answer healthy
  elif [ "$standing" = learner ]; then
    answer unhealthy-learner || status=$?
  elif [ "$standing" != unstarted ]; then # it has no client URL yet
    answer unhealthy || status=$?
  fi
}

read_version() { [[ $(<"$cluster/pods/$name.etcd") =~ /etcd:([0-9.]+) ]] && etcd_version=${BASH_REMATCH[1]}; }

tell_status() {
  local leader=${addresses[$(<"$cluster/leader")]##*.}
  member_runs "$name" || return 0
  read_version && answer status
  # Source: etcdctl 3.6.11 and 3.7.0, before and after `downgrade enable`
  if [ -e "$cluster/downgrade" ]; then printf '%s\n' '"StorageVersion" : "3.6.0"' '"DowngradeEnabled" : true'; fi
}

admit_beside_member() {
  [ "$name" != "$1" ] || reply member-exists
  [ "$standing" = voter ] || reply too-many-learners
  peers+=$name=https://$address:2380,
}

add_member() {
  [ ! -e "$cluster/downgrade" ] || fail_test "adds a member during a downgrade, which cannot start"
  peers=''
  for_members admit_beside_member "$1"
  about "$1"
  peers+=$name=https://$address:2380
  echo "unstarted $$" >"$cluster/members/$name"
  reply member-added
}

promote_member() {
  [ "$id" = "$1" ] || return 0
  member_runs "$name" || reply learner-not-ready
  if [ "$standing" = learner ] && [ -e "$cluster/lacking.$name" ] && [ "$(<"$cluster/lacking.$name")" != 0 ]; then
    echo $(($(<"$cluster/lacking.$name") - 1)) >"$cluster/lacking.$name"
    head --bytes 1M /dev/urandom >>"$SANDBOX/$name/var/lib/etcd/member/snap/db"
    reply learner-not-ready
  fi
  sed -i s/learner/voter/ "$cluster/members/$name"
  reply member-promoted
}

# etcd itself refuses some removals that end the quorum. This one does not, so that tests see the steps' own check.
remove_member() {
  [ "$id" = "$1" ] || return 0
  rm "$cluster/members/$name"
  watch_quorum
  reply member-removed
}

compact() {
  local host size used live quota
  [ ! -e "$cluster/compacted" ] || reply compacted-already
  : >"$cluster/compacted"
  for host in "$cluster"/members/*; do
    read_database "${host##*/}"
    echo "$size $live $live" >"$cluster/database.${host##*/}"
  done
  reply compacted
}

defragment() {
  local size used live quota troubles=''
  read_database "$HOST"
  echo "$used $used $live" >"$cluster/database.$HOST"
  [ "$(<"$cluster/leader")" != "$HOST" ] || troubles+=' leader'
  [[ -e $cluster/closed.$HOST || ($HOST == m* && ! -e $cluster/pods/$HOST.kube-apiserver) ]] || troubles+=' clients'
  ! kubelet_runs "$HOST" || troubles+=' probed'
  echo "$HOST$troubles" >>"$cluster/defragmented"
  reply defragmented
}

disarm() {
  local host size used live quota
  for host in "$cluster"/members/*; do
    read_database "${host##*/}"
    ! member_runs "${host##*/}" || [ "$size" -lt "$quota" ] || fail_test "clears the alarm while ${host##*/} is full"
  done
  rm -f "$cluster/alarm"
  reply disarmed
}

connect() {
  local url
  for url in ${1//,/ }; do
    about_url "$url"
    if member_serves "$name"; then return; fi
  done
  if member_runs "$name"; then reply no-quorum; else reply no-etcd; fi
}

etcdctl() {
  local status=0 node
  connect "$2"
  while [[ $1 == --* ]]; do shift 2; done
  case $* in
    'member list') for_members list_member ;;
    'member add '*' --learner '*) add_member "$3" ;;
    'member promote '*) for_members promote_member "$3" && reply member-not-found ;;
    'member remove '*) for_members remove_member "$3" && reply member-not-found ;;
    'endpoint health') tell_health ;;
    'endpoint health --cluster') for_members tell_health ;;
    'endpoint status --write-out fields') tell_status ;;
    'endpoint status --cluster --write-out fields') for_members tell_status ;;
    'compact --physical '*) compact ;;
    defrag) defragment ;;
    'downgrade enable 3.6') rm "$cluster/etcd-3.7" && : >"$cluster/downgrade" ;;
    'downgrade cancel') rm -f "$cluster/downgrade" && raise_etcd_version ;;
    'alarm disarm') disarm ;;
    'snapshot save '*) tar --create --file "$3" --directory "$cluster" nodes cordons version || status=$? ;;
    # Source: etcd, etcdctl/README.md
    'put /kubeadm-ha/learner '*) echo "$3" >"$cluster/learner" && echo OK ;;
    'get /kubeadm-ha/learner --print-value-only') [ ! -e "$cluster/learner" ] || cat "$cluster/learner" ;;
    'del /kubeadm-ha/learner') rm -f "$cluster/learner" && echo 1 ;;
    'get /registry/ '*) for node in "$cluster"/nodes/*; do name=${node##*/} answer key; done ;;
    'get /registry/'*) ;; # there are only Nodes
    *) unknown ;;
  esac
  return "$status"
}

case $* in
  'etcdctl --endpoints '*) etcdctl "${@:2}" ;;
  'etcd --version') read_version && reply etcd-version ;;
  'etcdutl snapshot status '*) [ -s "$4" ] && reply snapshot-status ;;
  'etcdutl snapshot restore '*) option data-dir && [ ! -e "$value" ] && install -D "$4" "$value/$(answer restored-files | grep db)" ;;
  *) unknown ;;
esac
