# shellcheck shell=bash
# containerd's configuration. The settings of kubeadm-ha are in a separate file, which config.toml imports last. If the
# host already had a configuration, it is retained and imported before them.
# Source: containerd-config.toml(5), imports; containerd, cmd/containerd/server/config/config.go (LoadConfigWithPlugins)

[[ -v lib_containerd_config ]] && return
readonly lib_containerd_config=1
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/containerd-corrections.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/image-sync.sh"
. "$STEP_LIB/node/images.sh"
. "$STEP_LIB/node/registry-folders.sh"
. "$STEP_LIB/packages/manager.sh"

# Tests use other folders.
readonly containerd_folder=/etc/containerd containerd_check=/run/kubeadm-ha/containerd
readonly containerd_config=$containerd_folder/config.toml new_config_dump=$containerd_check/all.toml
# Settings from components/hostFiles/containerdConfiguration.ts.
readonly own_containerd_config=$containerd_folder/kubeadm-ha.toml
# The config.toml from before kubeadm-ha. It stays in the same folder, because its imports can be relative.
readonly found_containerd_config=$containerd_folder/config-before-kubeadm-ha.toml
# What a new host's own settings lacked. It is written once, so that the settings of a node do not change by themselves.
readonly containerd_corrections=$containerd_folder/kubeadm-ha-corrections.toml
# Exists on a node whose config.toml is still the one from before kubeadm-ha. On any other node, kubeadm-ha has
# written that file.
readonly found_config_marker=/var/lib/kubeadm-ha/containerd-config-found

containerd_is_configured() { cmp -s "$own_containerd_config.new" "$own_containerd_config" && imports_own_config "$containerd_config"; }

imports_own_config() { grep -v '^ *#' "$1" 2>/dev/null | grep -F "$own_containerd_config" >/dev/null; }

# Writes the new files next to the present ones. Only root may read them, because settings can contain passwords of
# registries.
make_containerd_config() {
  mkdir -p "$containerd_folder"
  chmod --silent 0600 "$found_containerd_config" "$own_containerd_config" "$containerd_config" || true
  umask 077
  drop_new_config
  wanted_containerd_config >"$own_containerd_config.new"
  imports_own_config "$containerd_config" || make_main_config
  add_image_sync
  add_registry_folders
  umask 022
}

drop_new_config() { rm -rf {"$found_containerd_config","$containerd_corrections","$own_containerd_config","$containerd_config"}.new "$containerd_check"; }

# An import that overrides it would be refused, although the node works.
add_image_sync() {
  local before
  dump_new_config && ! verifies_images "$new_config_dump" || return 0
  before=$(<"$own_containerd_config.new")
  with_image_sync "$before" >"$own_containerd_config.new"
  { dump_new_config && syncs_images "$new_config_dump"; } || echo "$before" >"$own_containerd_config.new"
}

# Sets config_path, unless the stack or the host has decided otherwise. Only the host knows whether it has mirrors.
add_registry_folders() {
  local before folders table='[plugins."io.containerd.cri.v1.images".registry]'
  ! grep -qxF "$table" "$own_containerd_config.new" && dump_new_config || return 0
  folders=$(missing_registry_folders "$new_config_dump")
  [ -n "$folders" ] || return 0
  before=$(<"$own_containerd_config.new")
  printf '%s\nconfig_path = "%s"\n' "$table" "$folders" >>"$own_containerd_config.new"
  # An import that overrides it would be refused, although the node works.
  { dump_new_config && [ "$(registry_folders "$new_config_dump")" = "$folders" ]; } || echo "$before" >"$own_containerd_config.new"
}

# The sandbox image is the one that this version of kubeadm expects.
wanted_containerd_config() {
  local pause
  pause=$(kubeadm_images | grep '/pause:')
  sed "s,@PAUSE_IMAGE@,$pause," /etc/kubeadm-ha/containerd.toml
}

# config.toml gets the newest configuration version that containerd knows, because containerd refuses an import with a
# newer version than config.toml has.
make_main_config() {
  local imports="\"$containerd_folder/conf.d/*.toml\"" version
  version=$(newest_config_version)
  if has_found_config; then
    without_disabled_cri "$containerd_config" >"$found_containerd_config.new"
    migrate_found_config
    imports="\"$found_containerd_config\", $imports"
  fi
  if has_joined || is_member_by_hand; then
    [ ! -e "$containerd_corrections" ] || imports+=", \"$containerd_corrections\""
  else
    make_corrections "$version" "$imports"
    [ ! -e "$containerd_corrections.new" ] || imports+=", \"$containerd_corrections\""
  fi
  cat >"$containerd_config.new" <<TOML
# Written by kubeadm-ha. Later files override earlier ones. Put your own settings into $containerd_folder/conf.d/.
version = $version
imports = [$imports, "$own_containerd_config"]
TOML
}

# make_corrections VERSION IMPORTS: writes the file only if the host needs it.
make_corrections() {
  local imports=${2/"$found_containerd_config"/$found_containerd_config.new} needed
  needed=$(corrections_for "$1" "$imports")
  [ -n "$needed" ] || return 0
  cat >"$containerd_corrections.new" <<TOML
# Written by kubeadm-ha, because pods would not run with the settings that this host had.
version = 3
[plugins."io.containerd.cri.v1.runtime"]
$needed
TOML
  needed=$(corrections_for "$1" "$imports, \"$containerd_corrections.new\"")
  [ -z "$needed" ] || die "a file that containerd's configuration imports overrides what pods need: ${needed//$'\n'/, }" \
    "set that in the files under 'imports' of $containerd_config and of $containerd_folder/conf.d on this host, then run 'pulumi up' again"
}

# corrections_for VERSION IMPORTS: check_containerd_config explains a configuration that cannot be read.
corrections_for() {
  local folder=$containerd_check
  install -d -m 0700 "$folder"
  printf 'version = %s\nimports = [%s]\n' "$1" "$2" >"$folder/host.toml"
  effective_config "$folder/host.toml" "$folder/host-all.toml" || return 0
  runtime_corrections "$folder/host-all.toml" "$own_containerd_config.new"
}

newest_config_version() { containerd config default 2>>"$STEP_LOG" | sed -n 's/^version = //p'; }

# containerd 2.0 to 2.2 ignore the settings of an import of version 2.
migrate_found_config() {
  local old=$found_containerd_config.new
  [ "$(config_version "$old")" -lt 3 ] || return 0
  containerd --config "$old" config migrate >"$old.3" 2>>"$STEP_LOG" || die "containerd cannot read its configuration: $(tail -n 1 "$STEP_LOG")" \
    "fix $containerd_config on this host, then run 'pulumi up' again"
  mv -f "$old.3" "$old"
}

# Checks whether the user has configured containerd. On a new host, an unchanged file from a package does not count:
# Docker's disables the plugin that Kubernetes needs, and Debian's expects network plugins in a folder that kubeadm's
# packages do not use.
has_found_config() {
  [ -s "$containerd_config" ] || return 1
  if has_joined; then [ -e "$found_config_marker" ]; else is_member_by_hand || ! is_as_packaged "$containerd_config"; fi
}

config_version() { sed -n 's/^ *version *= *\([0-9]\+\).*/\1/p' "$1" | grep . || echo 1; }

without_disabled_cri() { sed '/^ *disabled_plugins *=/s/["'\''][a-z0-9.]*\bcri["'\''] *,\? *//' "$1"; }

# Checks the new files before they replace the present ones. containerd reads the imports of an imported file last, so
# they could override the settings of kubeadm-ha.
check_containerd_config() {
  local folder=$containerd_check
  dump_new_config || refuse_unreadable_config
  refuse_disabled_cri "$folder/all.toml"
  refuse_mirrors_with_folders "$folder/all.toml"
  refuse_moved_containers "$folder"
  refuse_overriding_imports "$folder"
  say_what_is_ignored
  if [ -e "$found_containerd_config.new" ]; then say_what_is_kept "$folder"; fi
  if [ -e "$containerd_corrections.new" ]; then say "adds settings that pods need in $containerd_corrections"; fi
  rm -rf "$folder"
}

# Writes the effective configuration of the new files to new_config_dump.
dump_new_config() {
  local folder=$containerd_check main=$containerd_config.new file
  if [ ! -e "$main" ]; then main=$containerd_config; fi
  install -d -m 0700 "$folder"
  sed "s#$own_containerd_config#&.new#" "$main" >"$folder/main.toml"
  for file in "$found_containerd_config" "$containerd_corrections"; do
    if [ -e "$file.new" ]; then sed -i "s#$file#&.new#" "$folder/main.toml"; fi
  done
  effective_config "$folder/main.toml" "$new_config_dump"
}

# effective_config FILE TO: writes the configuration to TO, with its imports and containerd's defaults.
effective_config() { containerd --config "$1" config dump >"$2" 2>>"$STEP_LOG"; }

refuse_unreadable_config() {
  local reason
  reason=$(tail -n 1 "$STEP_LOG")
  effective_config "$own_containerd_config.new" /dev/null || refuse_own_settings
  die "containerd cannot read its configuration: $reason" "fix $containerd_config on this host, then run 'pulumi up' again"
}

refuse_own_settings() {
  die "containerd cannot read the settings under 'containerd': $(tail -n 1 "$STEP_LOG")" "correct them, then run 'pulumi up' again"
}

refuse_disabled_cri() {
  local disabled
  disabled=$(grep -E '^disabled_plugins = .*\bcri\b' "$1") || return 0
  die "the configuration of containerd on this host disables the plugin that Kubernetes needs: $disabled" \
    "remove it from disabled_plugins in $containerd_config and in the files that it imports, then run 'pulumi up' again"
}

# containerd would start, but without the plugin that Kubernetes needs.
# Source: containerd 2.2.1, internal/cri/config: config.go (ValidateImageConfig), config_unix.go (DefaultImageConfig)
refuse_mirrors_with_folders() {
  has_mirrors "$1" && [ -n "$(registry_folders "$1")" ] || return 0
  die "containerd would not serve kubelet, because its configuration on this host has both 'mirrors' and a 'config_path' ($(registry_folders "$1"))" \
    "remove one of them from the settings under 'containerd' or the files in $containerd_folder. containerd 2.2.0 and 2.2.1 set that 'config_path' by default: use 2.2.2 or newer ('packages.containerdVersion'), or hosts.toml files instead of 'mirrors' (docs/hosts.md#private-registries); then run 'pulumi up' again"
}

# In a different folder, containerd would find none of the running containers, and kubelet would start all pods again
# beside them.
refuse_moved_containers() {
  local key has wants
  { has_joined || is_member_by_hand; } && effective_config "$containerd_config" "$1/present.toml" || return 0
  for key in root state; do
    has=$(grep --max-count=1 "^$key = " "$1/present.toml") wants=$(grep --max-count=1 "^$key = " "$1/all.toml")
    [ "$has" = "$wants" ] || die "containerd's folder cannot be changed on a node: it has $has, and the configuration says $wants" \
      "set the previous folder under 'containerd'; to change it, remove the node from the configuration, run 'pulumi up', and add it again"
  done
}

# Applies the settings of kubeadm-ha a second time, over the whole configuration. If nothing overrides them, the result
# is the same.
refuse_overriding_imports() {
  local folder=$1 overridden key files=()
  sed '/^imports = /d' "$folder/all.toml" >"$folder/flat.toml"
  printf 'version = %s\nimports = ["%s", "%s"]\n' "$(config_version "$folder/flat.toml")" "$folder/flat.toml" "$own_containerd_config.new" >"$folder/again.toml"
  effective_config "$folder/again.toml" "$folder/again-all.toml" || refuse_own_settings
  overridden=$(changed_settings "$folder/all.toml" "$folder/again-all.toml")
  [ -n "$overridden" ] || return 0
  while read -r key _; do
    mapfile -t -O "${#files[@]}" files < <(imported_files "$folder/all.toml" | xargs --no-run-if-empty grep -lw -- "$key" 2>/dev/null)
  done <<<"$overridden"
  die "a file that containerd's configuration imports overrides this program's settings: ${overridden//$'\n'/, } (in $(printf '%s\n' "${files[@]}" | sort -u | paste -sd ' '))" \
    "remove the setting from that file; to keep its value, set it under 'containerd'; then run 'pulumi up' again"
}

# changed_settings OLD NEW: prints the lines of OLD that are not in NEW, without indentation and credentials.
changed_settings() {
  diff <(sed '/^imports = /d' "$1") <(sed '/^imports = /d' "$2") | sed -n 's/^< *//p' | grep ' = ' \
    | sed -E 's/^([^=]*(password|auth|token|secret)[^=]* = ).*/\1[secret]/I; s#://[^/ ]*@#://[secret]@#g' || true
}

imported_files() {
  local pattern file
  sed -n "s/^imports = \[\(.*\)\]$/\1/p" "$1" | tr ',' '\n' | tr -d "'\" " | while read -r pattern; do
    if [[ $pattern != /* ]]; then pattern=$containerd_folder/$pattern; fi
    for file in $pattern; do
      [[ $file == "$own_containerd_config"* || ! -e $file ]] || echo "$file"
    done
  done
}

# containerd only warns about a setting that it does not know, such as tls.ca_file of a registry.
say_what_is_ignored() {
  local ignored
  ignored=$(containerd --config "$own_containerd_config.new" config dump 2>&1 >/dev/null \
    | sed -En 's/.*Ignoring unknown key.* key=("([^"]*)"|([^ ]*)).*/\2\3/p') || true
  [ -z "$ignored" ] || say "warning: containerd ignores these settings under 'containerd': ${ignored//$'\n'/, }"
}

say_what_is_kept() {
  local folder=$1 replaced=''
  if effective_config "$found_containerd_config.new" "$folder/found.toml"; then replaced=$(changed_settings "$folder/found.toml" "$folder/all.toml"); fi
  say "keeps the previous containerd configuration in $found_containerd_config${replaced:+; replaced settings: ${replaced//$'\n'/, }}"
}

# Replaces config.toml last, after its imports are on the disk.
place_containerd_config() {
  local file
  [ ! -e "$found_containerd_config.new" ] || spare_copy "$found_containerd_config" "$found_containerd_config.new"
  for file in "$found_containerd_config" "$containerd_corrections" "$own_containerd_config" "$containerd_config"; do
    [ -e "$file.new" ] || continue
    sync --data "$file.new"
    mv -f "$file.new" "$file"
  done
}
