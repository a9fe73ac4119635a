# shellcheck shell=bash
# Versions of etcd that can run beside each other.

[[ -v lib_compatibility ]] && return
readonly lib_compatibility=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/version.sh"
. "$STEP_LIB/etcd/etcd.sh"

# A member of 3.7 supports other members from this version on. kubeadm 1.36 deploys 3.6.8, and has no step in between.
# Source: https://etcd.io/docs/v3.7/upgrades/upgrade_3_7/
readonly oldest_beside_37=3.6.11

# too_old_beside OLD NEW: checks whether a member of the version OLD cannot run beside one of the version NEW.
too_old_beside() { [[ $2 == 3.7.* ]] && ! is_at_least "$1" "$oldest_beside_37"; }

# Members should have this version before an upgrade to 3.6. Earlier ones can keep removed members and promoted learners in
# their data, with which 3.6 does not start. kubeadm 1.33 deploys 3.5.21 or 3.5.24, and has no step in between.
# Source: https://etcd.io/docs/v3.7/upgrades/upgrade_3_6/
readonly advised_before_36=3.5.32

# lacks_fixes_for OLD NEW: checks whether etcd advises against an upgrade between these versions. Most clusters survive it.
lacks_fixes_for() { [[ $1 == 3.5.* && $2 == 3.6.* ]] && ! is_at_least "$1" "$advised_before_36"; }

# warn_of_missing_fixes OLD NEW
warn_of_missing_fixes() {
  ! lacks_fixes_for "$1" "$2" \
    || say "warning: etcd 3.6 may not start after $1, which is older than $advised_before_36: see docs/upgrades.md, To Kubernetes 1.34"
}

# refuse_older_members VERSION: refuses to run a member of this version if another member is too old.
refuse_older_members() {
  local old
  old=$(oldest_member_version) || [[ $1 != 3.7.* ]] || refuse_silent_etcd
  warn_of_missing_fixes "$old" "$1"
  [ -z "$old" ] || ! too_old_beside "$old" "$1" \
    || die "this member would run etcd $1, and another one runs $old: members older than $oldest_beside_37 cannot run beside it" \
      "update or remove the older member first: see docs/upgrades.md, To Kubernetes 1.37"
}

# Fails if no member answers. A master's own member may be the one that needs repair, and then another one is asked.
oldest_member_version() (
  if [ "${ETCD:-}" = stacked ]; then find_etcd; fi
  { etcdctl endpoint status --cluster --write-out fields 2>>"$STEP_LOG" || true; } | sed -n 's/^"Version" : "\(.*\)"$/\1/p' | sort --version-sort | sed -n 1p | grep .
)
