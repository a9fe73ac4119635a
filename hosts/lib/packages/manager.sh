# shellcheck shell=bash
# The package manager of this host, chosen by os-release(5). apt.sh and dnf.sh both have:
#   package_tool                          the program that a user would call
#   nginx_packages                        nginx with its stream module
#   perl_packages                         Perl with its module Socket
#   kubelet_environments                  files from which kubelet gets KUBELET_EXTRA_ARGS
#   package_of_tool PROGRAM               prints the name of its package
#   missing_system_packages               prints what a node lacks besides programs: CAs, kernel modules
#   missing_perl_packages                 prints what `check` and `verify` lack
#   enable_stream_module                  puts the module's file into /etc/nginx/modules-enabled, also before it exists
#   is_as_packaged FILE                   checks that a configuration file is as its package has it
#   is_package_installed NAME
#   refresh_package_lists
#   install_distribution_packages NAME…   without recommended packages. Ends the step if it fails
#   download_upgrades KEPT-NAME…          of all other packages. Sets `upgrades` to their number
#   install_upgrades KEPT-NAME…           keeps changed configuration files, and asks nothing
#   reboot_reasons                        prints the packages that need a reboot. Fails if the host needs none

[[ -v lib_package_manager ]] && return
readonly lib_package_manager=1
. "$STEP_LIB/core/environment-file.sh"
. "$STEP_LIB/core/finding.sh"

# Prints the major version if this is RHEL, or is like it. Rocky and Alma have ID_LIKE="rhel centos fedora".
rhel_release() {
  if [[ " $(os_release ID) $(os_release ID_LIKE) " == *' rhel '* ]]; then os_release VERSION_ID | cut -d. -f1; fi
}

if [ -n "$(rhel_release)" ]; then readonly package_manager=dnf; else readonly package_manager=apt; fi

# Prints seconds since 1970. In a container, btime is that of the machine. On a host without a clock, /proc/1 is from 1970.
boot_time() { { stat --format %Y /proc/1 && sed -n 's/^btime //p' /proc/stat; } | sort -n | tail -n 1; }

# Packages that may be removed when others replace them.
replaceable_packages=()

. "$STEP_LIB/packages/$package_manager.sh"

check_package_manager() {
  local advice="use Debian, Ubuntu, or version 9 or 10 of Rocky, Alma or RHEL; or set packages.source: bundle"
  command -v "$package_tool" >/dev/null || finding red "there is no $package_tool" "$advice"
  [[ $(rhel_release) =~ ^(9|10)?$ ]] || finding red "this is version $(rhel_release) of the RHEL family" "$advice"
}
