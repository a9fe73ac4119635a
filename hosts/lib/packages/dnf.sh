# shellcheck shell=bash
# dnf on Rocky, Alma and RHEL. manager.sh describes the functions. dnf waits for its own locks.

[[ -v lib_dnf ]] && return
readonly lib_dnf=1
. "$STEP_LIB/core/proxy.sh"
. "$STEP_LIB/core/say.sh"

readonly package_tool=dnf
# Source: openela-main/nginx, SPECS/nginx.spec
readonly nginx_packages=(nginx nginx-mod-stream)
readonly perl_packages=(perl-interpreter perl-Socket)
# The first is that of a bundle. Source: kubernetes/release, cmd/krel/templates/latest/kubelet/kubelet.spec
readonly kubelet_environments=(/etc/default/kubelet /etc/sysconfig/kubelet)

package_of_tool() {
  case $1 in
    cmp) echo diffutils ;;
    conntrack) echo conntrack-tools ;;
    ip) echo iproute ;;
    iptables) echo iptables-nft ;;
    modprobe) echo kmod ;;
    ps) echo procps-ng ;;
    *) echo "$1" ;;
  esac
}

# Source: update-ca-trust(8)
missing_system_packages() {
  [ -s /etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem ] || echo ca-certificates
  missing_module_packages
}

# Version 10 has br_netfilter and the modules of iptables in a package that its cloud images lack. Without a version, dnf
# would install it for a kernel that does not run. A newer kernel that waits for the next boot needs it, too.
# Source: kubernetes/kops#18724
missing_module_packages() {
  local kernel
  [ "$(rhel_release)" -ge 10 ] && rpm --query --quiet "kernel-core-$(uname -r)" || return 0
  for kernel in $({ uname -r && newest_kernel; } | sort -u); do
    rpm --query --quiet "kernel-modules-extra-$kernel" || echo "kernel-modules-extra-$kernel"
  done
}

newest_kernel() { rpm --query --queryformat '%{VERSION}-%{RELEASE}.%{ARCH}\n' kernel-core | sort --version-sort | tail -n 1; }

missing_perl_packages() { perl -MIO::Select -MIO::Socket::IP -e '' 2>/dev/null || printf '%s\n' perl-interpreter perl-IO perl-IO-Socket-IP; }

# The distribution's own nginx.conf does not read this folder.
enable_stream_module() {
  mkdir -p /etc/nginx/modules-enabled
  ln -sfT /usr/share/nginx/modules/mod-stream.conf /etc/nginx/modules-enabled/mod-stream.conf
}

is_as_packaged() {
  local sum
  sum=$(sha256sum <"$1")
  [[ $(rpm --query --file "$1" --queryformat '[<%{FILEDIGESTS} %{FILENAMES}>]' 2>>"$STEP_LOG") == *"<${sum%% *} $1>"* ]]
}

refresh_package_lists() { run call_dnf makecache --refresh; }

is_package_installed() { rpm --query --quiet --whatprovides "$1"; }

install_distribution_packages() {
  local advice="check that a repository of this host has it (RHEL needs a subscription or a mirror)"
  if [[ $* == *kernel-modules-extra-* ]]; then advice+="; if none has the modules for this kernel any more, run 'dnf upgrade' and reboot"; fi
  run call_dnf install --assumeyes "$@" || die "dnf could not install $*" "$advice, then run 'pulumi up' again"
}

# check-update ends with 100 if there are upgrades, and has a line "NAME.ARCH VERSION REPOSITORY" for each. Source: dnf(8)
download_upgrades() {
  local listed status=0
  listed=$(with_proxy dnf check-update --quiet --refresh "${@/#/--exclude=}" 2>>"$STEP_LOG" </dev/null) || status=$?
  upgrades=0
  [ "$status" != 0 ] || return 0
  [ "$status" = 100 ] || die "dnf cannot read the repositories, so the patches of this host are not known" \
    "repair or remove the repository that the lines above name, then run 'pulumi up' again"
  upgrades=$(grep -oE '^[^ ]+\.[^ .]+( |$)' <<<"$listed" | sort -u | wc -l)
  run dnf_upgrade --downloadonly "${@/#/--exclude=}" || die "dnf could not download the upgrades"
}

# rpm never asks about configuration files.
install_upgrades() { run dnf_upgrade "${@/#/--exclude=}" || die "dnf could not upgrade the packages"; }

# Not call_dnf: a host must not count as patched if dnf has skipped a repository.
dnf_upgrade() { with_proxy dnf upgrade --assumeyes "$@" </dev/null; }

# The rule of `dnf needs-restarting --reboothint`, which a minimal installation lacks, and microcode.
# Source: rpm-software-management/dnf-plugins-core, plugins/needs_restarting.py
reboot_reasons() {
  local installed
  # rpm fails because some are not installed.
  installed=$(rpm --query --queryformat '%{INSTALLTIME} %{NAME}\n' \
    kernel kernel-core kernel-rt glibc linux-firmware systemd dbus dbus-broker dbus-daemon microcode_ctl) || true
  awk -v boot="$(boot_time)" '$1 ~ /^[0-9]+$/ && $1 > boot { print $2 }' <<<"$installed" | sort -u | paste -sd ' ' | grep .
}

# As with apt, a repository that is not needed may be unreachable. Without --allowerasing, dnf removes no conflicting package.
call_dnf() { with_proxy dnf --setopt='*.skip_if_unavailable=True' --setopt=install_weak_deps=False "$@" </dev/null; }
