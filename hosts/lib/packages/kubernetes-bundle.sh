# shellcheck shell=bash
# Packages and images from the bundle: a folder with SHA256SUMS, bin/, cni/ and images/, local (file://) or served
# (http). It is at packages.url, or below it if there is an index of architectures. A host records the digest of that
# folder, not of the index: it does not fetch the same files again when another architecture is added.

[[ -v lib_kubernetes_bundle ]] && return
readonly lib_kubernetes_bundle=1
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/core/proxy.sh"
. "$STEP_LIB/core/edits.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/containerd-version.sh"
. "$STEP_LIB/packages/bundle-index.sh"
. "$STEP_LIB/packages/manager.sh"
. "$STEP_LIB/packages/tools.sh"
. "$STEP_LIB/system/selinux.sh"

readonly bundle_cache=/var/cache/kubeadm-ha/bundle
readonly installed_stamp=/var/lib/kubeadm-ha/bundle-installed
readonly imported_stamp=/var/lib/kubeadm-ha/bundle-imported
# Images of the bundle cannot be pulled again, so kubelet must not remove them when the disk is full.
readonly pin=io.cri-containerd.pinned=pinned
readonly bundle_label=kubeadm-ha.bundle

# The URL of the files for this host, and their folder on this host. fetch_sums sets both.
files_url=''
bundle=''

bundle_digest() { sha256sum "$bundle_cache/SHA256SUMS" | cut -d' ' -f1; }

fetch_sums() {
  local index
  mkdir -p "$bundle_cache"
  run with_proxy curl --fail --silent --show-error --retry 3 --output "$bundle_cache/SHA256SUMS" "$BUNDLE_URL/SHA256SUMS" \
    || die "$BUNDLE_URL/SHA256SUMS cannot be read from this host" "check packages.url; it is the bundle's folder as seen from the hosts"
  [ -z "$BUNDLE_SHA256" ] || [ "$(bundle_digest)" = "$BUNDLE_SHA256" ] \
    || die "the SHA256SUMS of $BUNDLE_URL has digest $(bundle_digest), not packages.sha256" "find out who changed the bundle before you trust it; then copy the right one again, or set packages.sha256 to what 'npx kubeadm-ha bundle' has printed"
  files_url=$BUNDLE_URL
  index=$(index_in "$(cat "$bundle_cache/SHA256SUMS")")
  [ -z "$index" ] || follow_index "$index"
  case $files_url in
    file://*) bundle=${files_url#file://} ;;
    *) bundle=$bundle_cache ;;
  esac
}

# follow_index INDEX: replaces the fetched SHA256SUMS by that of this host's architecture.
follow_index() {
  local listed
  listed=$(own_digest_in "$1")
  [ -n "$listed" ] || refuse_red "$(missing_architecture "$1")"
  files_url=$BUNDLE_URL/$(host_architecture)
  run with_proxy curl --fail --silent --show-error --retry 3 --output "$bundle_cache/SHA256SUMS" "$files_url/SHA256SUMS" \
    || die "$files_url/SHA256SUMS cannot be read from this host" "copy the bundle again, with that folder"
  [ "$(bundle_digest)" = "$listed" ] \
    || die "the SHA256SUMS of $files_url has digest $(bundle_digest), not the one in $BUNDLE_URL/SHA256SUMS" "find out who changed the bundle before you trust it; then copy the right one again, or set packages.sha256 to what 'npx kubeadm-ha bundle' has printed"
}

# sums_below FOLDER: prints the bundle's files in it as lines "SUM  NAME".
sums_below() { sed -n "s,^\([0-9a-f]\{64\}\) [ *]\(\./\)\?\($1/.*\),\1  \3,p" "$bundle_cache/SHA256SUMS"; }

only_names() { cut -c 67-; }

# have_files: downloads the files of the bundle that stdin lists ("SUM  NAME" per line), unless the bundle is local, and
# checks their sums.
have_files() {
  local sums wrong
  sums=$(cat)
  [ -n "$sums" ] || die "SHA256SUMS of $files_url lacks files that this host needs" "build or copy the bundle again"
  wrong=$(only_names <<<"$sums")
  for _ in resumed anew; do # an interrupted step may have left files of another bundle
    if [ "$bundle" = "$bundle_cache" ]; then download "$wrong"; fi
    wrong=$(comm -23 <(sort <<<"$sums") <(only_names <<<"$sums" | sums_of | sort) | only_names)
    [ -n "$wrong" ] || return 0
    [ "$bundle" = "$bundle_cache" ] || break
    (cd "$bundle" && xargs rm -f <<<"$wrong")
  done
  die "these files do not match SHA256SUMS of $files_url: ${wrong//$'\n'/, }" "build or copy the bundle again"
}

# sums_of: prints "SUM  NAME" for each file of the bundle that stdin names. openssl uses the CPU's instructions for
# SHA-256, and is five times as fast as Debian 12's sha256sum.
sums_of() { (cd "$bundle" && xargs openssl dgst -sha256 -r 2>/dev/null | sed 's/ \*/  /'); }

# download NAMES: downloads these files, one name per line. Resumes an interrupted download. If the server cannot send
# the rest of a file (curl's status 33), files stay incomplete.
download() {
  local name
  while read -r name; do printf 'url = "%s"\noutput = "%s"\n' "$files_url/$name" "$bundle/$name"; done <<<"$1" \
    | run with_proxy curl --fail --fail-early --silent --show-error --retry 3 --continue-at - --create-dirs --config - \
    || [ $? = 33 ] || die "not all of these files can be downloaded from $files_url: ${1//$'\n'/, }"
}

# install_all FOLDER DESTINATION: writes new files and then renames them, so that a running program keeps its old file.
install_all() {
  local sums new=$2/.new
  sums=$(sums_below "$1")
  have_files <<<"$sums"
  mkdir -p "$new"
  (cd "$bundle" && only_names <<<"$sums" | xargs install -m 0755 -t "$new")
  mv -f "$new"/* "$2/"
  rmdir "$new"
}

write_units() {
  cat >/etc/systemd/system/containerd.service <<'UNIT'
[Unit]
Description=containerd container runtime
Documentation=https://containerd.io
After=network.target dbus.service

[Service]
ExecStartPre=-/sbin/modprobe overlay
ExecStart=/usr/local/bin/containerd
Type=notify
Delegate=yes
KillMode=process
Restart=always
RestartSec=5
LimitNPROC=infinity
LimitCORE=infinity
TasksMax=infinity
OOMScoreAdjust=-999

[Install]
WantedBy=multi-user.target
UNIT
  cat >/etc/systemd/system/kubelet.service <<'UNIT'
[Unit]
Description=kubelet: The Kubernetes Node Agent
Documentation=https://kubernetes.io/docs/
Wants=network-online.target
After=network-online.target

[Service]
ExecStart=/usr/local/bin/kubelet
Restart=always
StartLimitInterval=0
RestartSec=10

[Install]
WantedBy=multi-user.target
UNIT
  mkdir -p /etc/systemd/system/kubelet.service.d
  write_unless_edited /etc/systemd/system/kubelet.service.d/10-kubeadm.conf <<UNIT
# As in Kubernetes' own packages.
[Service]
Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf"
Environment="KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml"
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
$(printf 'EnvironmentFile=-%s\n' "${kubelet_environments[@]}")
ExecStart=
ExecStart=/usr/local/bin/kubelet \$KUBELET_KUBECONFIG_ARGS \$KUBELET_CONFIG_ARGS \$KUBELET_KUBEADM_ARGS \$KUBELET_EXTRA_ARGS
UNIT
  write_crictl_settings
}

packages_differ() {
  fetch_sums
  ! is_installed
}

is_installed() { [ "$(cat "$installed_stamp" 2>/dev/null)" = "$(bundle_digest)" ] && [ "$(version_in /usr/local/bin)" = "$KUBERNETES_VERSION" ]; }

version_in() { "$1/kubelet" --version 2>>"$STEP_LOG" | sed 's/^Kubernetes v//'; }

# refuse_other_bundle FOLDER: only the programs tell a bundle's version. After an interrupted upgrade, kubelet may have left the folder.
refuse_other_bundle() {
  local version
  [ -e "$1/kubelet" ] || return 0
  version=$(version_in "$1") || die "kubelet of the bundle $BUNDLE_URL does not run on this host"
  [ "$version" = "$KUBERNETES_VERSION" ] || die "the bundle $BUNDLE_URL has Kubernetes $version, but kubernetesVersion is $KUBERNETES_VERSION" \
    "correct kubernetesVersion, or set the packages that 'npx kubeadm-ha bundle $KUBERNETES_VERSION' prints"
}

# The bundle has no packages of the distribution.
install_tools() {
  local missing
  missing=$(missing_tool_packages | paste -sd ' ')
  [ -z "$missing" ] || die "this host lacks packages that a node needs: $missing" \
    "install them ('$package_tool install $missing'), then run 'pulumi up' again"
}

# Process that writes the installed programs to the disk, and then their stamp, while containerd starts and imports the images.
programs_process=''

install_packages() {
  fetch_sums
  begin_with_images
  ! is_installed || return 0
  say "installs Kubernetes $KUBERNETES_VERSION and containerd from the bundle"
  install_all bin /usr/local/bin
  refuse_other_bundle /usr/local/bin
  install_all cni /opt/cni/bin
  restore_labels /usr/local/bin /opt/cni/bin
  link_own_tools
  write_units
  mkdir -p "$(dirname "$installed_stamp")"
  { write_out_files /usr/local/bin /opt/cni/bin && bundle_digest >"$installed_stamp"; } &
  programs_process=$!
}

finish_installation() { [ -z "$programs_process" ] || wait "$programs_process" || die "the installed programs could not be written to the disk"; }

# stage_packages FOLDER: puts the new programs next to the running ones, for the later upgrade of this host.
stage_packages() {
  local folder=$1
  fetch_sums
  begin_with_images
  if [ "$(cat "$folder/digest" 2>/dev/null)" != "$(bundle_digest)" ]; then
    say "gets Kubernetes $KUBERNETES_VERSION from the bundle"
    rm -rf "$folder"
    install_all bin "$folder/bin"
    refuse_other_bundle "$folder/bin"
    install_all cni "$folder/cni"
    write_out_files "$folder"
    bundle_digest >"$folder/digest"
  else
    refuse_other_bundle "$folder/bin"
  fi
  import_images
}

wait_for_other_installations() { :; }

# install_staged FOLDER: installs the staged programs. If an interrupted step has installed them already, nothing is
# left to do.
install_staged() {
  local folder=$1
  [ -e "$folder/digest" ] || return 0
  put_in_place "$folder/bin" /usr/local/bin
  put_in_place "$folder/cni" /opt/cni/bin
  restore_labels /usr/local/bin /opt/cni/bin
  link_own_tools
  write_units
  mv -f "$folder/digest" "$installed_stamp"
  rm -rf "$folder"
}

# put_in_place FOLDER DESTINATION: moves the files. An interrupted step may have moved some of them already.
put_in_place() {
  mkdir -p "$2/.new"
  find "$1" -type f -exec mv -f -t "$2/.new" {} +
  find "$2/.new" -type f -exec mv -f -t "$2" {} +
  rmdir "$2/.new"
}

# Workers need fewer images than hosts that run a part of the control plane.
sums_of_images() {
  if [ "$ROLE" = worker ]; then sums_below images | grep -v ' images/master.tar$'; else sums_below images; fi
}

imported() { echo "$(bundle_digest) $([ "$ROLE" = worker ] && echo node || echo all)"; }

# Process that downloads and checks the images while the programs are installed, because images are large. Empty if
# there is nothing to import.
images_process=''

begin_with_images() {
  [ "$(cat "$imported_stamp" 2>/dev/null)" != "$(imported)" ] || return 0
  sums_of_images | have_files &
  images_process=$!
}

import_archive() { run ctr --namespace k8s.io images import --local --sync-fs --label "$pin" --label "$bundle_label=$(bundle_digest)" "$bundle/$1"; }

import_images() {
  local name failed=()
  local -A imports=()
  [ -n "$images_process" ] || return 0
  note_activity "waits for the images of the bundle"
  [ "$images_process" = fetched ] || wait "$images_process" || exit 1
  images_process=fetched
  ! containerd_is_old || return 0 # it is replaced first (lib/packages/containerd-upgrade.sh)
  # At the same time, because each import uses one core and often waits for the disk.
  for name in $(sums_of_images | only_names); do
    say "imports the images of $name"
    import_archive "$name" &
    imports[$name]=$!
  done
  for name in "${!imports[@]}"; do wait "${imports[$name]}" || failed+=("$name"); done
  # Archives share layers, so one import may have got in the way of another.
  for name in "${failed[@]}"; do import_archive "$name" || die "containerd could not import $bundle/$name"; done
  if [ "$bundle" = "$bundle_cache" ]; then rm -rf "${bundle_cache:?}"/{bin,cni,images}; fi
  imported >"$imported_stamp"
  images_process=''
}

# Unpins the images of previous bundles: kubelet may remove them when it needs disk space.
unpin_former_images() {
  local of_former image images
  of_former="labels.\"$bundle_label\",labels.\"$bundle_label\"!=$(cat "$installed_stamp"),labels.\"${pin%=*}\"==${pin#*=}"
  images=$(ctr --namespace k8s.io images ls --quiet "$of_former" 2>>"$STEP_LOG") || die "containerd cannot list its images"
  for image in $images; do
    run ctr --namespace k8s.io images label "$image" "${pin%=*}=" || die "containerd could not unpin the image $image"
  done
}
