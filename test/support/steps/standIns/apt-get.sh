# Upgrades of packages. The host's file `upgradable` has their names, and `upgraded` gets them. `broken-source` fails an update.
# The line of a simulation is apt's (apt-pkg/algorithms.cc, pkgSimulate::RealInstall). Ubuntu's kernels write reboot-required.

upgradable() {
  local pinned=''
  option 'o Dir::Etc::Preferences' && pinned=$(sed -n 's/^Package: //p' "$value")
  [ ! -e "$HOST_ROOT/upgradable" ] || grep -vxF "${pinned// /$'\n'}" "$HOST_ROOT/upgradable"
}

upgrade() {
  [[ ! -e $cluster/nodes/$HOST || -e $cluster/cordons/$HOST ]] || fail_test "upgrades $1 on a node that is not drained"
  point "before $1"
  if [[ $1 == linux-image-* ]]; then echo "$1" | tee "$HOST_ROOT/run/reboot-required" >>"$HOST_ROOT/run/reboot-required.pkgs"; fi
  echo "$1" >>"$HOST_ROOT/upgraded"
  sed -i "/^$1\$/d" "$HOST_ROOT/upgradable"
}

case $* in
  'update '*) [ ! -e "$HOST_ROOT/broken-source" ] || exit 100 ;;
  'upgrade '*' --simulate') upgradable | sed 's/.*/Inst & [1] (2 localhost [all])/' ;;
  'upgrade '*' --download-only') ;;
  'upgrade '*) for package in $(upgradable); do upgrade "$package"; done ;;
  *) unknown ;;
esac
