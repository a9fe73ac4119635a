# shellcheck shell=bash
# The members of etcd, stacked or external: who they are, in which condition (condition.sh), and their removal.

[[ -v lib_members ]] && return
readonly lib_members=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/etcd/condition.sh"
. "$STEP_LIB/etcd/etcdctl.sh"
. "$STEP_LIB/etcd/restart-lock.sh"

# Prints a line for each member: "ID NAME voter|learner PEER-URL CLIENT-URLS". A member that was added but never started
# has its ID for a name, and "-" for client URLs. Fails without a quorum.
list_members() {
  local listed
  listed=$(etcdctl member list 2>>"$STEP_LOG") || return 1
  awk -F', ' 'NF { sub(/,.*/, "", $4); print $1, ($3 == "" ? $1 : $3), ($6 == "true" ? "learner" : "voter"), $4, ($5 == "" ? "-" : $5) }' <<<"$listed"
}

count_members() { list_members | wc -l; }

refuse_silent_etcd() { die "etcd does not answer" "if it has lost its quorum, start the members that are down: switch their hosts on, or run $(repair_command ''); if they will not come back, see docs/emergencies.md#a-lost-quorum"; }

own_alarm() { alarm_in "$(etcdctl endpoint health 2>&1)"; }

# A full etcd counts, too: neither a restart nor a rollback ends its alarm.
own_member_serves() {
  local answer
  answer=$(etcdctl endpoint health 2>&1) || [ "$(alarm_in "$answer")" = NOSPACE ]
}

# etcd_restarted CONTAINER
etcd_restarted() { etcd_runs && [ "$(etcd_container)" != "$1" ] && own_member_serves; }

# The result of probe_members: the lines of list_members, sorted by name, each with the member's condition at its end.
probed_members=''

# probe_members [LISTED]: fails if etcd reports nothing. Tries the peer port of an unhealthy member, because that is open even
# without a quorum. LISTED is a recent result of list_members, here and below.
probe_members() {
  local listed=${1:-} health id name standing peer clients
  probed_members=''
  [ -n "$listed" ] || listed=$(list_members) || return 1
  health=$(etcdctl endpoint health --cluster 2>&1 | grep -E '://[^ ]+ is (un)?healthy') || true
  [ -n "$health" ] || return 1
  probed_members=$(sort --key=2,2 <<<"$listed" | while read -r id name standing peer clients; do
    echo "$id $name $standing $peer $clients $(condition_of "$(grep -F -- "${clients//,/ is$'\n'} is" <<<"$health")" "$peer")"
  done)
}

# voters CONDITION-PATTERN [EXCEPT]: prints these lines of probed_members, without the member that has this name or ID.
voters() { awk -v condition="^($1)" -v except=" ${2:-}" '$3 == "voter" && $6 ~ condition && " " $1 != except && " " $2 != except' <<<"$probed_members"; }

voter_names() { voters "$@" | cut -d' ' -f2 | paste -sd ' '; }

# members_serve [EXCEPT]: checks that no voter is slow or dead.
members_serve() { probe_members && [ -z "$(voters 'slow|dead' "${1:-}")" ]; }

# await_healthy_members SECONDS [EXCEPT]: returns 1 if a voter is dead, so that the caller says why that matters. Ends
# the step if etcd is unhealthy in any other way.
await_healthy_members() {
  local slow
  waiting_until "etcd's members are healthy" within "$1" members_serve "${2:-}" || log_line "$probed_members"
  [ -n "$probed_members" ] || refuse_silent_etcd
  refuse_alarm "$probed_members"
  [ -z "$(voters dead "${2:-}")" ] || return 1
  slow=$(voter_names slow "${2:-}")
  [ -z "$slow" ] || refuse_slow_member "the etcd member of $slow"
}

# For a step that is about to fail: an alarm is the better explanation.
refuse_present_alarm() { ! probe_members || refuse_alarm "$probed_members"; }

# refuse_dead_member [LISTED]: etcd accepts no new member while one is down. kubeadm would retry for minutes and not name it.
refuse_dead_member() {
  local dead
  if [ -n "${1:-}" ] && probe_members "$1" && [ "$(voters healthy)" = "$(voters .)" ]; then return 0; fi
  ! await_healthy_members 20 || return 0
  dead=$(voter_names dead)
  die "etcd accepts no new member while one is down, and the member of $dead does not answer" \
    "switch $dead on again, or run $(repair_command "$dead") if it is on; or, if it will not come back, set 'lost: true' on it in the configuration (- { name: ${dead%% *}, …, lost: true }); then run 'pulumi up' again"
}

# refuse_unsafe_restart [EXCEPT]: the other members must do this one's work while it restarts.
refuse_unsafe_restart() {
  hold_restart_lock
  await_healthy_members 60 "$@" || die "the etcd member of $(voter_names dead "$@") does not answer, and this host's would be down as well" \
    "$(bring_back "$(voter_names dead "$@")"); $then_repeat"
}

# own_member_id [LISTED]: prints the ID of this host's member, or nothing if there is none. A host of external etcd knows the
# member's address. On a master, the static pod identifies the member even if no interface has its address.
own_member_id() {
  local listed=${1:-} own_addresses=${ETCD_ADDRESS:-} advertised='' id name peer own=()
  [ -n "$listed" ] || listed=$(list_members) || refuse_silent_etcd
  if [ -z "$own_addresses" ]; then
    own_addresses=$(hostname -I)
    advertised=$(sed -n 's/^ *- --initial-advertise-peer-urls=//p' /etc/kubernetes/manifests/etcd.yaml 2>/dev/null || true)
  fi
  while read -r id name _ peer _; do
    if [[ " $own_addresses " == *" $(host_of_url "$peer") "* ]] || [[ -n $advertised && ($peer == "$advertised" || $name == "$NODE_NAME") ]]; then own+=("$id"); fi
  done <<<"$listed"
  [ "${#own[@]}" -le 1 ] || die "more than one etcd member is at this host's addresses or has its name: ${own[*]}" \
    "find out which is this host's with '$etcdctl_command member list' on a host of etcd; if the other one is down, remove it with 'member remove ID' in place of 'member list'; $then_repeat"
  echo "${own[*]}"
}

# is_voter NAME-OR-ID
is_voter() { list_members | awk -v member=" $1" '$3 == "voter" && (" " $1 == member || " " $2 == member) { found = 1 } END { exit !found }'; }

# Fails until this host's learner has caught up.
promote_own_member() {
  local id
  id=$(own_member_id) && { is_voter "$id" || run etcdctl member promote "$id"; }
}

# initial_cluster_in ANSWER: of `etcdctl member add`.
initial_cluster_in() { sed -n 's/^ETCD_INITIAL_CLUSTER="\(.*\)"$/\1/p' <<<"$1"; }

# has_quorum_without ID: sets the variables of require_quorum_without.
has_quorum_without() {
  probe_members || return 1
  others=$(voters . "$1" | wc -l)
  serving=$(voters 'healthy|alarm' "$1" | wc -l)
  [ "$serving" -ge "$(quorum_of "$others")" ]
}

# require_quorum_without ID: without a quorum of the other members, etcd would stop for good, and with it the cluster. A
# member can be slow for a moment, so this is checked for 30 seconds.
require_quorum_without() {
  local others serving name condition conditions=''
  ! waiting_until "etcd has a quorum without $1" within 30 has_quorum_without "$1" || return 0
  [ -n "$probed_members" ] || refuse_silent_etcd
  while read -r _ name _ _ _ condition; do conditions+="; $name $(format_condition "$condition")"; done < <(voters . "$1")
  name=$(sed -n "s/^$1 \([^ ]*\).*/\1/p" <<<"$probed_members")
  die "without $name etcd would lose its quorum: of the other $others members $serving are healthy, and $(quorum_of "$others") are needed (${conditions#; })" \
    "repair the unhealthy members as 'npx kubeadm-ha status' advises, then run 'pulumi up' again"
}

# Refuses before this host begins to leave. During an alarm, its Node could not be drained.
refuse_loss_of_quorum() {
  local id
  waiting_until "etcd lists its members" within 30 list_members || refuse_silent_etcd
  id=$(own_member_id) || exit 1
  [ -n "$id" ] || return 0
  require_quorum_without "$id"
  refuse_alarm "$probed_members"
}

# remove_member ID: retries, because etcd removes a member only after enough of the others have been connected for 5
# seconds. Source: etcd's server, IsReadyToRemoveVotingMember and HealthInterval.
remove_member() {
  require_quorum_without "$1"
  waiting_until "etcd has removed the member $1" within 30 try_to_remove_member "$1" || die "the etcd member $1 could not be removed" \
    "switch the hosts of the other members on; if they are, $(see_log etcd 'each of them')"
}

try_to_remove_member() {
  local listed
  run etcdctl member remove "$1" || true
  listed=$(list_members) && ! grep -q "^$1 " <<<"$listed"
}

# remove_own_member [LISTED]: removes this host's member, or the one that its interrupted join has left. etcdctl must ask other
# members. The data may only be deleted afterwards: until then the others count this member, and if one of two loses its data, the
# cluster is lost.
remove_own_member() {
  local id
  id=$(own_member_id "${1:-}") || exit 1
  if [ -n "$id" ]; then remove_member "$id"; fi
}

# forget_member NAME [ADDRESS]: removes a dead member. One that was added but never started is found by its address.
# While it exists, etcd accepts no other learner.
forget_member() {
  local listed id peer condition
  listed=$(list_members) || refuse_silent_etcd
  id=$(awk -v name=" $1" -v peer="https://${2:-}:2380" '" " $2 == name || $4 == peer { print $1; exit }' <<<"$listed")
  [ -n "$id" ] || return 0
  within 20 probe_members || refuse_silent_etcd
  read -r _ _ _ peer _ condition < <(grep "^$id " <<<"$probed_members") || return 0
  [ "$condition" = dead ] || die "$1 is declared lost, but its etcd member answers at $peer: it $(format_condition "$condition")" \
    "to keep the host, remove 'lost'; to remove it, delete its whole entry: it then leaves by itself; if it cannot, switch it off; then run 'pulumi up' again"
  say "removes the etcd member of $1"
  remove_member "$id"
}
