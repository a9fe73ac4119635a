# shellcheck shell=bash
# The folders in which containerd looks for the settings and CAs of registries: its `config_path`.
# DUMP is a file with the output of `containerd config dump`.
# Source: containerd 2.3.7, plugins/cri/images/plugin.go; internal/cri/config/config.go (ValidateImageConfig,
# CheckLocalImagePullConfigs); core/transfer/registry/registry.go

[[ -v lib_registry_folders ]] && return
readonly lib_registry_folders=1

readonly usual_registry_folder=/etc/containerd/certs.d
# containerd's default since version 2.2.
readonly default_registry_folders=$usual_registry_folder:/etc/docker/certs.d

# image_settings DUMP: prints the tables of the plugin that pulls images for kubelet, without indentation.
image_settings() { awk '{ sub(/^ +/, "") } /^\[/ { inside = /^\[+plugins\..io\.containerd\.cri\.v1\.images./ } inside' "$1"; }

# registry_folders DUMP: prints them, separated by colons.
registry_folders() { image_settings "$1" | sed -n "s/^config_path = ['\"]\(.*\)['\"]$/\1/p"; }

# has_mirrors DUMP: containerd does not serve kubelet if it has both `mirrors` and `config_path`.
has_mirrors() { grep -q '^ *\[.*\.registry\.mirrors\.' "$1"; }

# uses_transfer_service DUMP: since version 2.1, that service pulls images, unless there is a setting that it does not
# support. It takes a list of folders for the name of one folder, and so finds nothing with containerd's own default.
uses_transfer_service() {
  image_settings "$1" | awk '
    /^use_local_image_pull = false/ { uses = 1 }
    /^\[.*\.registry\.(auths|configs|mirrors)\./ || /^(discard_unpacked_layers|image_pull_with_sync_fs) = true/ { unsupported = 1 }
    /^disable_snapshot_annotations = false/ || (/^max_concurrent_downloads = / && $3 != 3) { unsupported = 1 }
    END { exit !uses || unsupported }'
}

# missing_registry_folders DUMP: prints the `config_path` with which the usual folder works. Prints nothing if the user
# has chosen other folders, or mirrors. Docker's folder stays wherever containerd can use it.
missing_registry_folders() {
  ! has_mirrors "$1" || return 0
  case $(registry_folders "$1") in
    '' | "$default_registry_folders") if uses_transfer_service "$1"; then echo "$usual_registry_folder"; else echo "$default_registry_folders"; fi ;;
  esac
}

# folder_of_registry FOLDERS REGISTRY: prints the one folder that containerd reads for it, once that exists.
# Source: containerd 2.3.7, core/remotes/docker/config/config_unix.go (hostPaths)
folder_of_registry() {
  local roots root folder names=("$2")
  IFS=: read -ra roots <<<"$1"
  if [[ $2 == *:* ]]; then names=("${2%:*}_${2##*:}_" "$2"); fi
  for root in "${roots[@]}"; do
    for folder in "${names[@]}"; do
      if [ -d "$root/$folder" ]; then echo "$root/$folder" && return; fi
    done
    [ ! -d "$root/_default" ] || break
  done
  echo "${roots[0]}/$2"
}
