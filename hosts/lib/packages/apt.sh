# shellcheck shell=bash
# apt-get on a host where other programs use it too. A first boot and unattended upgrades hold its locks for minutes,
# and a power loss can interrupt dpkg. manager.sh describes the functions that dnf.sh has, too.

[[ -v lib_apt ]] && return
readonly lib_apt=1
. "$STEP_LIB/core/proxy.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"

export DEBIAN_FRONTEND=noninteractive

readonly own_lists=/etc/apt/sources.list.d/kubeadm-ha
readonly package_tool=apt-get
readonly nginx_packages=(nginx-light libnginx-mod-stream)
readonly perl_packages=(perl-base)
readonly kubelet_environments=(/etc/default/kubelet)

package_of_tool() {
  case $1 in
    cmp) echo diffutils ;;
    ip) echo iproute2 ;;
    modprobe) echo kmod ;;
    ps) echo procps ;;
    *) echo "$1" ;;
  esac
}

missing_system_packages() { [ -s /etc/ssl/certs/ca-certificates.crt ] || echo ca-certificates; }

# perl-base cannot be removed.
missing_perl_packages() { :; }

# The package does it.
enable_stream_module() { :; }

is_as_packaged() {
  local sum
  sum=$(md5sum <"$1")
  command -v dpkg-query >/dev/null && dpkg-query --show --showformat='${Conffiles}\n' 2>>"$STEP_LOG" | grep -F " $1 ${sum%% *}" >/dev/null
}

is_package_installed() { [[ $(dpkg-query --show --showformat='${db:Status-Status}' "$1" 2>/dev/null) == installed* ]]; }

refresh_package_lists() { apt_update --quiet; }

install_distribution_packages() { apt_install --no-install-recommends "$@"; }

download_upgrades() {
  local planned
  mend_dpkg
  if ! apt_update -o APT::Update::Error-Mode=any; then
    if has_expired_key && [ "${PACKAGES:-}" = apt ]; then renew_keys; fi
    apt_update -o APT::Update::Error-Mode=any || die "apt-get update failed, so the patches of this host are not known" \
      "repair or remove the package source that the lines above name, then run 'pulumi up' again"
  fi
  pin_packages "$@"
  planned=$(apt_upgrade --simulate 2>>"$STEP_LOG") || die "apt-get cannot upgrade the packages of this host"
  upgrades=$(grep -c '^Inst ' <<<"$planned") || return 0
  run apt_upgrade --download-only || die "apt-get could not download the upgrades"
}

# Checks the last apt_update for the message of gpgv, or for that of sqv in Debian 13.
has_expired_key() { [[ $update_output =~ EXPKEYSIG|Expired\ on ]]; }

# Publishers extend their keys, and the host has the copy from its last installation.
renew_keys() {
  compgen -G "$own_lists-*.list" >/dev/null || return 0
  . "$STEP_LIB/packages/apt-repositories.sh"
  say "fetches the signing keys of its package sources again, because one has expired"
  # After a failure, these sources are gone until the next installation. Patches do not need them: their packages are kept.
  (use_repositories) || say "warning: $(paste -sd ';' "$STEP_REASON" | sed 's/;/; /')"
  rm -f "$STEP_REASON"
}

install_upgrades() {
  pin_packages "$@"
  run apt_upgrade || die "apt-get could not upgrade the packages"
}

# Unlike a hold, these pins end with the step, also if that is killed. The first pin of a version counts, and apt reads this file
# before preferences.d. Source: apt_preferences(5)
readonly upgrade_pins=/run/kubeadm-ha/apt-preferences

pin_packages() {
  {
    [ $# = 0 ] || printf 'Package: %s\nPin: version *\nPin-Priority: -1\n\n' "$*"
    [ ! -e /etc/apt/preferences ] || cat /etc/apt/preferences
  } >"$upgrade_pins"
}

# A new kernel is a new package. Nothing is removed. needrestart would restart containerd and kubelet.
# Source: apt-get(8); needrestart(1), ENVIRONMENT; ucf(1)
apt_upgrade() {
  NEEDRESTART_SUSPEND=1 UCF_FORCE_CONFFOLD=1 APT_LISTCHANGES_FRONTEND=none with_proxy apt-get upgrade --yes --with-new-pkgs \
    -o Dir::Etc::Preferences="$upgrade_pins" -o DPkg::Lock::Timeout=600 -o Dpkg::Options::=--force-confold "$@" </dev/null
}

# On Debian, a new kernel writes reboot-required only if unattended-upgrades is installed. So this also looks for packages that dpkg
# has unpacked since the boot, as dnf.sh does.
reboot_reasons() {
  local names
  names=$({
    cat /run/reboot-required.pkgs || true
    find /var/lib/dpkg/info -name '*.md5sums' -newerct "@$(($(boot_time) + 1))" -printf '%f\n' | sed 's/\(:.*\)\?\.md5sums$//' \
      | grep -xE 'linux-image-[0-9].*|libc6|systemd|dbus|(intel|amd64)-microcode' || true
  } 2>/dev/null | sort -u | paste -sd ' ')
  echo "$names"
  [ -n "$names" ] || [ -e /run/reboot-required ]
}

# apt_install PACKAGE-OR-OPTION…: removes no other packages than replaceable_packages. A cloud image has no package
# lists at first, and old lists name packages that mirrors no longer have.
# shellcheck disable=SC2119
apt_install() {
  local removed names
  names=$(printf '%s\n' "$@" | grep -v '^-' | paste -sd ' ')
  mend_dpkg
  has_lists || apt_update || log_line "continues without package lists"
  if try_apt_install "$@"; then return; fi
  removed=$(removed_by_install "$@")
  [ -z "$removed" ] || die "apt-get would have to remove $removed to install $names, and nothing was changed" \
    "if nothing on this host needs $removed, run 'apt-get remove $removed' there, then 'pulumi up' again"
  log_line "reads the package lists again"
  apt_update || log_line "continues with the present package lists"
  try_apt_install "$@" || die "apt-get could not install $names$(reason_of_apt)"
}

# Prints ": REASON" for the last command in the log. After unmet dependencies, apt's error only blames "held broken packages".
reason_of_apt() {
  awk '$2 == "$" { unmet = error = ""; listing = 0 }
    !/^ / { listing = /unmet dependencies:$/ }
    listing && /^ / { $1 = $1; unmet = unmet (unmet ? "; " : ": ") $0 }
    /^E: / && !error { error = substr($0, 2) }
    END { print substr(unmet ? unmet : error, 1, 500) }' "$STEP_LOG"
}

try_apt_install() {
  local remove=(--no-remove)
  if removes_only_replaceable "$@"; then remove=(); fi
  run with_proxy apt-get install --yes "${remove[@]}" -o DPkg::Lock::Timeout=600 -o Dpkg::Options::=--force-confold "$@"
}

removes_only_replaceable() {
  local name
  [ "${#replaceable_packages[@]}" -gt 0 ] || return 1
  for name in $(removed_by_install "$@"); do
    [[ " ${replaceable_packages[*]} " == *" $name "* ]] || return 1
  done
}

has_lists() { find /var/lib/apt/lists -maxdepth 1 -name '*_Packages*' 2>/dev/null | grep . >/dev/null; }

# removed_by_install PACKAGE-OR-OPTION…: prints the packages that apt-get would remove; none if it finds no way to install.
removed_by_install() { apt-get install --simulate "$@" 2>>"$STEP_LOG" | sed -n 's/^Remv \([^ ]*\).*/\1/p' | paste -sd ' ' || true; }

# apt_update OPTION…: waits for the lock of the package lists. apt-get itself waits only for dpkg's lock.
# shellcheck disable=SC2120
apt_update() {
  local end=$((SECONDS + 600))
  note_activity "reads the package lists, or waits for their lock"
  until update_output=$(with_proxy apt-get update "$@" 2>&1); do
    log_line "$update_output"
    [[ $update_output == *lists/lock* && $SECONDS -lt $end ]] || { end_activity && return 1; }
    sleep 2
  done
  end_activity
}

mend_dpkg() {
  ! dpkg_is_in_the_middle || waiting_until "dpkg has finished its interrupted work" within 600 run dpkg --configure -a --force-confold \
    || die "dpkg was interrupted on this host, and cannot finish" "run 'dpkg --configure -a' there and fix the errors that it reports, then run 'pulumi up' again"
}

# True while dpkg works, and after it was interrupted.
dpkg_is_in_the_middle() { [ -n "$(ls -A /var/lib/dpkg/updates 2>/dev/null)" ]; }
