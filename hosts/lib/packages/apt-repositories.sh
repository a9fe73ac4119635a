# shellcheck shell=bash
# The repositories of Kubernetes and containerd for apt. kubernetes-repositories.sh describes the functions.

[[ -v lib_apt_repositories ]] && return
readonly lib_apt_repositories=1
. "$STEP_LIB/core/environment-file.sh"
. "$STEP_LIB/core/proxy.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/containerd-version.sh"
. "$STEP_LIB/packages/apt-keys.sh"
. "$STEP_LIB/packages/apt.sh"

# The files with the package sources in use: those of kubeadm-ha or of the host.
lists=()

use_repositories() {
  add_repositories
  update_lists
}

# Adds the package sources. apt reads no source at all if two entries for the same source have different keys. So a
# source that the host already has is used unchanged.
# Source: https://docs.docker.com/engine/install/debian/, https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-upgrade/
add_repositories() {
  rm -f "$own_lists"-*.list
  refuse_unreadable_sources
  lists=()
  each_repository add_repository
}

# each_repository COMMAND…: calls it with NAME KEY-URL URL SUITE [COMPONENT…].
each_repository() {
  # shellcheck disable=SC2086  # URL, suite and components are separate words
  "$@" kubernetes "$KUBERNETES_KEY_URL" $KUBERNETES_REPOSITORY
  if [ "$CONTAINERD_REPOSITORY" = "$KUBERNETES_REPOSITORY" ] || ! needs_containerd_repository; then
    : # one mirror for both, or none for containerd
  elif [ -n "$CONTAINERD_REPOSITORY" ]; then
    # shellcheck disable=SC2086
    "$@" containerd "$CONTAINERD_KEY_URL" $CONTAINERD_REPOSITORY
  else
    local docker
    docker=https://download.docker.com/linux/$(os_release ID)
    "$@" containerd "$docker/gpg" "$docker" "$(os_release VERSION_CODENAME)" stable
  fi
}

# apt keeps its lists in that folder, reads only their signed headers, and runs none of the host's hooks.
unreadable_repositories() {
  mkdir -p "$1/lists/partial"
  printf '%s\n' "Dir::State::lists \"$1/lists\"; Dir::Cache \"$1\"; APT::Sandbox::User root;" \
    'Acquire::Retries 0; Acquire::http::Timeout 15;' '#clear Acquire::IndexTargets;' '#clear APT::Update;' >"$1/apt.conf"
  each_repository try_repository "$1"
}

# try_repository FOLDER NAME KEY-URL URL SUITE [COMPONENT…]: a suite that ends with a slash is a path. Source: sources.list(5)
try_repository() {
  local list own=$1/kubeadm-ha-$2.list folder=${4%/}/dists/$5/ options=(--config-file "$1/apt.conf")
  if [[ $5 == */ ]]; then folder=${4%/}/${5#/}; fi
  list=$(list_of_host "$4" "$5" 2>/dev/null) || true
  if [[ -z $list || $list == "$own_lists"-* ]]; then
    try_download "$3" "$1/$2.new" || return 0
    list=$own
    signed_entry "$1/$2.new" "${@:4}" >"$list"
  fi
  try_download "${folder}InRelease" "$1/file" >/dev/null || try_download "${folder}Release" "$1/file" || return 0
  read_list "$list" "${options[@]}" && return
  [ "$list" = "$own" ] && read_with_extended_key "$list" "${options[@]}" && return
  if has_expired_key; then
    echo "$4 its signing key has expired"
  else
    echo "$4 $(grep -m 1 -E '^(W: (GPG|OpenPGP)|E:) ' <<<"$update_output" | cut -c 4-)"
  fi
}

refuse_unreadable_sources() {
  local words
  words=$(apt-get indextargets 2>&1 >/dev/null) || die "apt cannot read the package sources of this host: ${words%%$'\n'*}" \
    "run 'apt-get update' on it, and fix the errors in /etc/apt; then run 'pulumi up' again"
}

# add_repository NAME KEY-URL URL SUITE [COMPONENT…]
add_repository() {
  local name=$1 key_url=$2 list
  shift 2
  list=$(list_of_host "$@")
  if [ -n "$list" ]; then
    say "uses the package source $1 from $list"
  else
    list=$own_lists-$name.list
    write_list "$name" "$key_url" "$@"
  fi
  lists+=("$list")
}

# list_of_host URL SUITE [COMPONENT…]: prints the file that has this source, or nothing if there is none.
list_of_host() {
  local url=${1%/}/ suite=$2 components=("${@:3}") entries file missing=()
  if [ "$suite" = / ]; then suite=''; fi
  # The format is apt's. Source: apt's doc/acquire-additional-files.md
  # shellcheck disable=SC2016
  entries=$(apt-get indextargets --no-release-info --format '$(REPO_URI) $(SOURCESENTRY) $(RELEASE) $(COMPONENT)' 'Created-By: Packages' \
    | awk -v url="$url" -v suite="$suite" '$1 == url && (suite == "" ? $3 ~ /COMPONENT/ : $3 == suite) { sub(/:[0-9]+$/, "", $2); print $2, $4 }')
  [ -n "$entries" ] || return 0
  file=${entries%% *}
  for component in "${components[@]}"; do
    grep -qF " $component" <<<"$entries" || missing+=("$component")
  done
  [ "${#missing[@]}" = 0 ] || die "$file has the package source $1 $2 without ${missing[*]}" \
    "add ${missing[*]} to it, or remove the file: kubeadm-ha then writes its own"
  echo "$file"
}

# write_list NAME KEY-URL URL SUITE [COMPONENT…]
write_list() {
  local name=$1 key_url=$2 keyring=/etc/apt/keyrings/kubeadm-ha-$1
  shift 2
  mkdir -p /etc/apt/keyrings
  # apt-helper uses the proxy in apt's settings on the host before any other.
  run with_proxy /usr/lib/apt/apt-helper -o Acquire::Retries=3 download-file "$key_url" "$keyring.new" || die "the signing key $key_url cannot be fetched" \
    "check that this host reaches it, through the proxy if there is one (/etc/apt/apt.conf.d, or proxy in the configuration)"
  signed_entry "$keyring.new" "$@" >"$own_lists-$name.list"
}

# If this fails, the sources of kubeadm-ha are removed again, so that apt still works on the host.
update_lists() {
  local list entry key
  for list in "${lists[@]}"; do
    read_list "$list" && continue
    [[ $list == "$own_lists"-* ]] && read_with_extended_key "$list" && continue
    entry=$(grep -hE '^(deb |URIs:)' "$list" | sed 's/^deb \(\[[^]]*\] \)\?//' | sed -n 1p)
    key=$(key_of_list "$list")
    rm -f "$own_lists"-*.list
    ! has_expired_key || die "the signing key ${key:+$key }of $entry has expired" "$(advice_on_expired_key "$list")"
    die "apt-get update failed for $entry" "check URL, suite and signing key under packages"
  done
}

advice_on_expired_key() {
  case $1 in
    "$own_lists"-*) echo "no newer copy was found: run 'pulumi up' again when the key is extended, or name the URL of the extended key as keyUrl under packages" ;;
    *) echo "replace it with the extended key, or remove $1: kubeadm-ha then writes its own" ;;
  esac
}

package_of_version() { echo "$1=$2-*"; }

installed_version_of() { dpkg-query --show --showformat='${Version}' "$1" 2>/dev/null; }

offered_version_of() { apt-cache policy "$1" | sed -n 's/^ *Candidate: *\([0-9]*:\)\?//p'; }

belongs_to_package() { dpkg-query --search "$1" >/dev/null 2>&1; }

# The configuration may downgrade containerd. Hosts refuse a downgrade of Kubernetes.
install_versions() { apt_install --allow-change-held-packages --allow-downgrades "$@"; }

install_from_repositories() { apt_install "$@"; }

# The packages stay in apt's cache.
download_versions() { install_versions --download-only "${@:2}"; }

install_downloaded() { install_versions "${@:2}"; }

downloaded_program() {
  dpkg-deb --fsys-tarfile "$(find /var/cache/apt/archives -name "$2_$KUBERNETES_VERSION-*.deb" | sort --version-sort | tail -n 1)" \
    | tar -xO "./usr/bin/$2"
}

# An earlier kubeadm may have installed crictl as its dependency, so crictl is marked as manual: apt does not remove it
# with that kubeadm.
hold_packages() {
  run apt-mark manual cri-tools || true
  run apt-mark hold kubelet kubeadm kubectl ${CONTAINERD_VERSION:+"$CONTAINERD_PACKAGE"}
}

wait_for_other_installations() {
  mend_dpkg
  run apt-get install --yes --no-remove -o DPkg::Lock::Timeout=600 || true # installs nothing
}
