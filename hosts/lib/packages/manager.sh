# shellcheck shell=bash
# The package manager of this host, chosen by os-release(5). apt.sh and dnf.sh both have:
#   package_tool                          the program that a user would call
#   nginx_packages                        nginx with its stream module
#   kubelet_environments                  files from which kubelet gets KUBELET_EXTRA_ARGS
#   package_of_tool PROGRAM               prints the name of its package
#   missing_system_packages               prints what a node lacks besides programs: CAs, kernel modules
#   missing_perl_packages                 prints what `check` and `verify` lack
#   enable_stream_module                  puts the module's file into /etc/nginx/modules-enabled, also before it exists
#   is_as_packaged FILE                   checks that a configuration file is as its package has it
#   refresh_package_lists
#   install_distribution_packages NAME…   without recommended packages. Ends the step if it fails

[[ -v lib_package_manager ]] && return
readonly lib_package_manager=1
. "$STEP_LIB/core/finding.sh"

# Prints the major version if this is RHEL, or is like it. Rocky and Alma have ID_LIKE="rhel centos fedora".
rhel_release() (
  local ID='' ID_LIKE='' VERSION_ID=''
  if [ -e /etc/os-release ]; then . /etc/os-release; fi
  if [[ " $ID $ID_LIKE " == *' rhel '* ]]; then echo "${VERSION_ID%%.*}"; fi
)

if [ -n "$(rhel_release)" ]; then readonly package_manager=dnf; else readonly package_manager=apt; fi

# Packages that may be removed when others replace them.
replaceable_packages=()

. "$STEP_LIB/packages/$package_manager.sh"

check_package_manager() {
  local advice="use Debian, Ubuntu, or version 9 or 10 of Rocky, Alma or RHEL; or set packages.source: bundle"
  command -v "$package_tool" >/dev/null || finding red "there is no $package_tool" "$advice"
  [[ $(rhel_release) =~ ^(9|10)?$ ]] || finding red "this is version $(rhel_release) of the RHEL family" "$advice"
}
