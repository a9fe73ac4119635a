# shellcheck shell=bash
# A step that undoes something needs consent. A person gives it by running the step by hand, a recovery with `--confirmed`, and a run
# with `--confirmed=NAME` (components/cluster/phases/leave.ts). No stored command has it.

[[ -v lib_consent ]] && return
readonly lib_consent=1
. "$STEP_LIB/core/cluster-id.sh"
. "$STEP_LIB/core/say.sh"

# require_consent LAST-ARGUMENT: a broken connection gives an empty stdin too, but not /dev/null.
require_consent() {
  ! undoes_something || [ /dev/stdin -ef /dev/null ] || [[ $1 == --confirmed* ]] \
    || die "nobody has confirmed this, so this host changes nothing" \
      "use the version of kubeadm-ha that has last updated this host; if you run the step by hand, add '</dev/null' to the command"
}

# is_meant_for_other_host LAST-ARGUMENT: a host has a record before its first step, which may refuse it. And an older state may have this
# host under a former name.
is_meant_for_other_host() {
  local name="NODE_NAME='${1#--confirmed=}'" settings=/etc/kubeadm-ha/host.conf
  [[ $1 == --confirmed=* ]] || return 1
  if [ "$(cluster_id_role)" = load-balancer ]; then settings=/etc/kubeadm-ha/load-balancer.conf; fi
  ! { grep -qsxF "$name" "$settings" && { [ -n "$(carried_cluster_id)" ] || (has_ca_of_run); }; }
}

# A host may have lost its id, and a new load balancer has none yet. Reads the first file on stdin.
has_ca_of_run() {
  local cas=/run/kubeadm-ha/cas-of-run.crt
  . "$STEP_LIB/core/receive.sh"
  . "$STEP_LIB/node/state.sh"
  receive_file
  if [ "$(cluster_id_role)" = load-balancer ]; then
    [ ! -e "$load_balancer_ca" ] || have_one_in_common "$load_balancer_ca" "$cas"
  else
    has_joined && has_certificate "$cas" "$(marked_cluster)"
  fi
}
