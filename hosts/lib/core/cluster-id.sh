# shellcheck shell=bash
# The id of the cluster that this host belongs to. Each cluster has a random id, saved in Pulumi's state. The stdin of a
# step begins with "#cluster ID" (components/ssh/host.ts). Without that line, as when a step is run by hand, the id is
# not checked.

[[ -v lib_cluster_id ]] && return
readonly lib_cluster_id=1
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/record.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/ca-bundle.sh"

# Holds one file per role: a host may be a node and the load balancer.
readonly cluster_id_folder=/var/lib/kubeadm-ha/cluster-id
# Tells the cluster of a load balancer that lacks its id.
readonly load_balancer_ca=/var/lib/kubeadm-ha/roster.ca

# Sets: STEP_FIRST_LINE. An empty stdin means that the step is run by hand. A connection that hangs must not look like that.
read_first_line() {
  STEP_FIRST_LINE=''
  [ -t 0 ] || IFS= read -r -t 60 STEP_FIRST_LINE || [ $? -le 128 ] \
    || (die "no input came for 60 s" "run 'pulumi up' again; if you run the step by hand, add '</dev/null' to the command")
}

# Sets: CLUSTER_ID, or keeps STEP_FIRST_LINE if it begins a file or ends the list of files (lib/core/receive.sh then reads it
# first). Both are exported to the step. Any other line is not, because it could be a secret.
take_cluster_id() {
  CLUSTER_ID=''
  case $STEP_FIRST_LINE in
    '#cluster '*) CLUSTER_ID=${STEP_FIRST_LINE#'#cluster '} STEP_FIRST_LINE='' ;;
    '' | '#file '* | '#last') ;;
    *) STEP_FIRST_LINE='(not shown)' ;;
  esac
  export CLUSTER_ID STEP_FIRST_LINE
}

# Prints the role that this step works on: a node of one cluster may be the load balancer of another.
cluster_id_role() { role_of_step "$STEP_NAME"; }

role_of_step() {
  case $1 in
    install-load-balancer | first-back-end | departures | back-ends | remove-load-balancer | repair-load-balancer) echo load-balancer ;;
    virtual-ip | leave-virtual-ip | add-peer | remove-peer | standby) echo load-balancer ;;
    survey | patch | resume) if is_meant_for_load_balancer; then echo load-balancer; else echo node; fi ;; # they run on both
    *) echo node ;;
  esac
}

# Without a node, the load balancer's id decides, even if it is not that of the step.
is_meant_for_load_balancer() {
  grep -qsxF "${CLUSTER_ID:-}" "$cluster_id_folder/load-balancer" || [[ -e $cluster_id_folder/load-balancer && ! -e $cluster_id_folder/node ]]
}

carried_cluster_id() { cat "$cluster_id_folder/$(cluster_id_role)" 2>/dev/null || true; }

carries_other_cluster_id() { [ -n "${CLUSTER_ID:-}" ] && [ -n "$(carried_cluster_id)" ] && [ "$(carried_cluster_id)" != "$CLUSTER_ID" ]; }

undoes_something() {
  case $STEP_NAME in
    leave | leave-etcd | reset | remove-load-balancer | leave-virtual-ip | remove-peer | uncordon | forget-snapshot-store) ;;
    *) return 1 ;;
  esac
}

# If the host now belongs to another cluster, nothing of this one is left to undo.
leaves_other_cluster_alone() { undoes_something && carries_other_cluster_id; }

refuse_other_cluster_id() {
  local way="set 'reset: true' on it"
  if [ "$(cluster_id_role)" != node ]; then way="run '/usr/local/lib/kubeadm-ha/step remove-load-balancer </dev/null' on it"; fi
  ! carries_other_cluster_id || die "this host belongs to another cluster of kubeadm-ha (its cluster id is $(carried_cluster_id), this cluster's is $CLUSTER_ID)" \
    "check the host's address; if you have renamed the component or the project, undo that or add an alias; if Pulumi's state was lost, run 'npx kubeadm-ha recover --state' (docs/emergencies.md#a-lost-state), or run it again if this stack comes from it; if another stack has taken the cluster over, use only that one; if the state was restored from a backup without the id, remove $cluster_id_folder/$(cluster_id_role) on it; if the other cluster no longer exists, $way"
}

# refuse_other_load_balancer CA: compares the CAs.
refuse_other_load_balancer() {
  [ ! -e "$load_balancer_ca" ] || have_one_in_common "$load_balancer_ca" "$1" || die "this host is the load balancer of another cluster (the CAs do not match)" \
    "check the load balancer's address in the configuration; if the other cluster no longer exists, run '/usr/local/lib/kubeadm-ha/step remove-load-balancer </dev/null' on this host"
}

carry_cluster_id() {
  local file
  file=$cluster_id_folder/$(cluster_id_role)
  [ -n "${CLUSTER_ID:-}" ] && [ "$(carried_cluster_id)" != "$CLUSTER_ID" ] || return 0
  mkdir -p "$cluster_id_folder"
  printf '%s\n' "$CLUSTER_ID" >"$file.tmp"
  put_marker "$file"
}

# A repeated step is ignored from here on, so it would not remove the record's copies of the cluster's files.
drop_cluster_id() {
  save_record
  rm -f "$cluster_id_folder/$(cluster_id_role)"
}
