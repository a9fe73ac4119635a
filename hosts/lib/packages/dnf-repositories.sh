# shellcheck shell=bash
# The repositories of Kubernetes and containerd for dnf. kubernetes-repositories.sh describes the functions.
# Sources: https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/install-kubeadm/,
#          https://docs.docker.com/engine/install/rhel/

[[ -v lib_dnf_repositories ]] && return
readonly lib_dnf_repositories=1
. "$STEP_LIB/core/proxy.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/node/containerd-version.sh"
. "$STEP_LIB/packages/dnf.sh"

readonly own_repositories=/etc/yum.repos.d/kubeadm-ha
# The host may also hold the packages in dnf.conf, or with the plugin versionlock.
readonly despite_holds=(--disableexcludes={main,kubeadm-ha-kubernetes,kubeadm-ha-containerd} --disableplugin=versionlock)
readonly docker_rpms=https://download.docker.com/linux/rhel

kubernetes_rpms() { echo "${KUBERNETES_RPM_URL:-https://pkgs.k8s.io/core:/stable:/v${KUBERNETES_VERSION%.*}/rpm/}"; }

kubernetes_rpm_key() { echo "${KUBERNETES_RPM_KEY_URL:-$(kubernetes_rpms)repodata/repomd.xml.key}"; }

# Docker's folders have major versions, and $releasever can be pinned to a minor one.
containerd_rpms() { echo "${CONTAINERD_RPM_URL:-$docker_rpms/$(rhel_release)/\$basearch/stable}"; }

containerd_rpm_key() { echo "${CONTAINERD_RPM_KEY_URL:-$docker_rpms/gpg}"; }

unreadable_repositories() {
  local url said
  for url in "$(kubernetes_rpms)" $(! needs_containerd_repository || containerd_rpms); do
    said=$(with_proxy timeout 100 dnf makecache --refresh --repofrompath "kubeadm-ha-check,$url" --repo kubeadm-ha-check \
      --setopt={cachedir,logdir,persistdir}="$1" --setopt='*.skip_if_unavailable=False' --setopt={retries=1,timeout=15} 2>&1) && continue
    said=$(sed -n 's/^ *- //p' <<<"$said" | sed -n 1p | grep . || tail -n 1 <<<"$said")
    echo "$url ${said:-no answer}"
  done
}

# The host may have the same repositories already: dnf does not mind. If one cannot be read, they are removed again, so
# that dnf still works on the host.
use_repositories() {
  write_repository kubernetes "$(kubernetes_rpms)" "$(kubernetes_rpm_key)"
  read_repository kubernetes "$(kubernetes_rpms)"
  needs_containerd_repository || return 0
  write_repository containerd "$(containerd_rpms)" "$(containerd_rpm_key)"
  read_repository containerd "$(containerd_rpms)"
}

# write_repository NAME URL KEY-URL: both get all exclusions, because they may be one mirror.
write_repository() {
  local file=$own_repositories-$1.repo
  mkdir -p "$(dirname "$file")"
  printf '%s\n' "[kubeadm-ha-$1]" "name=$1 (kubeadm-ha)" "baseurl=$2" enabled=1 gpgcheck=1 "gpgkey=$3" "$(exclusions)" >"$file.new"
  mv -f "$file.new" "$file"
}

exclusions() { echo "exclude=kubelet kubeadm kubectl cri-tools kubernetes-cni${CONTAINERD_VERSION:+ $CONTAINERD_PACKAGE}"; }

# read_repository NAME URL
read_repository() {
  run with_proxy dnf makecache --refresh --repo "kubeadm-ha-$1" --setopt='*.skip_if_unavailable=False' </dev/null && return
  rm -f "$own_repositories"-*.repo
  die "dnf cannot read the repository $2" "check that this host reaches it, through the proxy if there is one, and check the URL under packages.rpm"
}

package_of_version() { echo "$1-$2"; }

installed_version_of() { ! rpm --query --quiet "$1" || rpm --query --queryformat '%{VERSION}-%{RELEASE}' "$1"; }

offered_version_of() {
  call_dnf repoquery --quiet "${despite_holds[@]}" --latest-limit 1 --queryformat '%{version}-%{release}' "$1" 2>>"$STEP_LOG" | tail -n 1
}

belongs_to_package() { rpm --query --quiet --file "$1"; }

install_from_repositories() { install_versions "$@"; }

install_versions() {
  refuse_replacements "$@"
  run call_dnf install --assumeyes "${despite_holds[@]}" "$@" || die "dnf could not install $*"
}

# dnf removes what a new package makes obsolete, and containerd.io does that to the runc that Podman may use.
# Source: docker/packaging, pkg/containerd/rpm/containerd.spec
refuse_replacements() {
  local name
  for name in $(call_dnf install --assumeno "${despite_holds[@]}" "$@" 2>>"$STEP_LOG" | sed -n 's/^ *replacing *\([^ ]*\)\.[^ .]*\( .*\)\?$/\1/p'); do
    [[ " ${replaceable_packages[*]} " == *" $name "* ]] || die "dnf would have to remove $name to install $*, and nothing was changed" \
      "if nothing on this host needs $name, run 'dnf remove $name' there, then 'pulumi up' again"
  done
}

# Not into dnf's cache, which other programs clean. dnf checks the signatures, and imports the keys.
download_versions() {
  refuse_replacements "${@:2}"
  rm -rf "$1/packages"
  mkdir -p "$1/packages"
  run call_dnf install --assumeyes "${despite_holds[@]}" --downloadonly --destdir "$1/packages" "${@:2}" || die "dnf could not download ${*:2}"
}

# Needs no repository, because kubelet is stopped meanwhile.
install_downloaded() {
  local files
  mapfile -t files < <(find "$1/packages" -name '*.rpm')
  [ "${#files[@]}" != 0 ] || return 0
  run call_dnf install --assumeyes "${despite_holds[@]}" --disablerepo='*' --setopt=localpkg_gpgcheck=True "${files[@]}" \
    || die "dnf could not install the packages in $1/packages"
}

downloaded_program() { rpm2archive - <"$(find "$1/packages" -name "$2-$KUBERNETES_VERSION-*.rpm")" | tar -xzO "./usr/bin/$2"; }

# An adopted node has the repositories of kubeadm-ha only from its first upgrade on.
hold_packages() {
  local file
  for file in "$own_repositories"-*.repo; do
    if [ -e "$file" ]; then sed -i "s/^exclude=.*/$(exclusions)/" "$file"; fi
  done
}

wait_for_other_installations() { waiting_until "other installations have ended" within 600 dnf_is_idle || true; }

# Source: rpm-software-management/dnf, dnf/lock.py
dnf_is_idle() {
  local file process
  for file in /var/lib/dnf/rpmdb_lock.pid /var/cache/dnf/{download,metadata}_lock.pid; do
    process=$(cat "$file" 2>/dev/null) || continue
    [ -z "$process" ] || [ ! -d "/proc/$process" ] || return 1
  done
}
