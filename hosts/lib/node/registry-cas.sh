# shellcheck shell=bash
# The CAs of the setting containerd.registryCas. REGISTRY_CAS has a word REGISTRY=BASE64 for each. containerd reads
# them for every pull, so it needs no restart.
# Source: containerd 2.3.7, core/remotes/docker/config/hosts.go (loadHostDir)

[[ -v lib_registry_cas ]] && return
readonly lib_registry_cas=1
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/registry-folders.sh"

readonly registry_ca_name=kubeadm-ha.crt
# Their paths, one per line. All other files in those folders belong to others.
readonly placed_registry_cas=/var/lib/kubeadm-ha/registry-cas

registries_with_ca() { tr ' ' '\n' <<<"${REGISTRY_CAS:-}" | sed -n 's/=.*//p'; }

# registry_ca REGISTRY: prints nothing if it has none.
registry_ca() { tr ' ' '\n' <<<"${REGISTRY_CAS:-}" | awk -v start="$1=" 'index($0, start) == 1 { print substr($0, length(start) + 1) }' | base64 --decode; }

# refuse_unread_registry_cas DUMP
refuse_unread_registry_cas() {
  local folders
  folders=$(registry_folders "$1")
  ! has_mirrors "$1" || die "containerd cannot use 'containerd.registryCas', because its configuration on this host has 'mirrors'" \
    "replace 'mirrors' in the files of /etc/containerd by hosts.toml files, or add the CA to the host's own CAs instead (docs/hosts.md#private-registries); then run 'pulumi up' again"
  if [ -z "$folders" ] || { [[ $folders == *:* ]] && uses_transfer_service "$1"; }; then
    die "containerd cannot use 'containerd.registryCas', because its config_path is '$folders' on this host" \
      "set config_path to one folder, such as $usual_registry_folder, then run 'pulumi up' again"
  fi
}

# place_registry_cas FOLDERS
place_registry_cas() {
  local registry file
  while read -r registry; do
    file=$(folder_of_registry "$1" "$registry")/$registry_ca_name
    if ! registry_ca "$registry" | cmp -s - "$file"; then place_registry_ca "$registry" "$file"; fi
  done < <(registries_with_ca)
}

# place_registry_ca REGISTRY FILE
place_registry_ca() {
  local folder=${2%/*}
  say "trusts the configured CA for the registry $1"
  if [ ! -d "$folder" ] && [ -d "${folder%/*}/_default" ]; then
    say "warning: ${folder%/*}/_default no longer applies to $1, which now has its own folder"
  elif [ -s "$folder/hosts.toml" ] && ! grep -qF "$registry_ca_name" "$folder/hosts.toml"; then
    say "warning: containerd ignores that CA until $folder/hosts.toml has the line: ca = \"$registry_ca_name\""
  fi
  { cat "$placed_registry_cas" 2>/dev/null || true; } | sort -u - <(echo "$2") >"$placed_registry_cas.tmp"
  put_marker "$placed_registry_cas"
  mkdir -p "$folder"
  registry_ca "$1" >"$2.tmp"
  put_marker "$2"
}

# remove_registry_cas [FOLDERS]: with FOLDERS, keeps those that the configuration has there.
remove_registry_cas() {
  local registry file
  [ -e "$placed_registry_cas" ] || return 0
  if [ -n "${1:-}" ]; then
    while read -r registry; do echo "$(folder_of_registry "$1" "$registry")/$registry_ca_name"; done < <(registries_with_ca)
  fi >"$placed_registry_cas.tmp"
  while read -r file; do
    say "removes the CA $file"
    if grep -qsF "$registry_ca_name" "${file%/*}/hosts.toml"; then say "warning: pulls fail until you remove it from ${file%/*}/hosts.toml"; fi
    rm -f "$file" "$file.tmp"
    rmdir "${file%/*}" 2>/dev/null || true # an empty folder would hide _default
  done < <(grep -vxFf "$placed_registry_cas.tmp" "$placed_registry_cas")
  put_marker "$placed_registry_cas"
  [ -s "$placed_registry_cas" ] || rm -f "$placed_registry_cas"
}
