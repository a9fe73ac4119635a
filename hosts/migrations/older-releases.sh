# shellcheck shell=bash
# Releases up to 0.6.0 do not ask for a host's format. Those before 0.3.0 would remove this host. The commands of
# those before 0.6.0 accept any state, and would leave scripts without today's guards. All begin by overwriting the scripts, which fails while
# those are immutable. The releases from 0.3.0 on clear that attribute, so the scripts are append-only, too.
# Source: chattr(1)

. "$STEP_LIB/core/say.sh"

# protect_scripts FOLDER
protect_scripts() {
  # Since 0.2.0, they first remove the folder `new`, so their error shows this name.
  local note="$1/new/This host needs a newer version of kubeadm-ha"
  # shellcheck disable=SC2094 # the folder is only locked
  if { flock 8 && { [ -d "$note" ] || chattr -R -i "$1"; } && mkdir -p "$note" && chattr -R +ai "$1"; } 8<"$1" 2>/dev/null; then return; fi
  [[ $STEP_NAME != @(prepare|install-load-balancer) ]] \
    || say "warning: 'chattr +ai' does not work here, so older versions of kubeadm-ha can replace this host's scripts, or wipe it; install e2fsprogs (docs/upgrades.md#update-kubeadm-ha)"
}

# unprotect_scripts FOLDER
unprotect_scripts() { chattr -R -ai "$1" 2>/dev/null || true; }
