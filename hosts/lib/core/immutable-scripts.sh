# shellcheck shell=bash
# Versions before 0.3.0 know no holds, and would remove this host. They begin by overwriting the scripts, which fails while those
# are immutable. Later versions clear the attribute first (components/ssh/hostScripts.ts).
# Source: chattr(1)

[[ -v lib_immutable_scripts ]] && return
readonly lib_immutable_scripts=1
. "$STEP_LIB/core/hold.sh"
. "$STEP_LIB/core/say.sh"

protect_scripts() {
  if ! has_holds; then
    make_scripts_mutable
  elif ! make_scripts_immutable && [[ $STEP_NAME == @(prepare|install-load-balancer) ]]; then
    say "warning: 'chattr +i' does not work here, so versions of kubeadm-ha before 0.3.0 can wipe this host; install e2fsprogs (docs/deletion.md)"
  fi
}

make_scripts_immutable() {
  local folder=${STEP_LIB%/*}
  # Version 0.2.0 first removes the folder `new`, so its error shows this name.
  # shellcheck disable=SC2094 # the folder is only locked
  { flock 8 && mkdir -p "$folder/new/This host needs kubeadm-ha 0.3.0 or newer" && chattr -R +i "$folder"; } 8<"$folder" 2>/dev/null
}

make_scripts_mutable() { chattr -R -i "${STEP_LIB%/*}" 2>/dev/null || true; }
