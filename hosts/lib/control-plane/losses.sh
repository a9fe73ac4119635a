# shellcheck shell=bash
# What the control plane would lose with other files: etcd's data, etcd's version, or keys of the API server. FOLDER has these
# files: the manifests, and in FOLDER/files those of /etc/kubernetes/files. They are compared with the container that has run
# last, because neither the record nor the present manifest proves what that uses.

[[ -v lib_losses ]] && return
readonly lib_losses=1
. "$STEP_LIB/control-plane/files.sh"
. "$STEP_LIB/core/comparison.sh"
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/version.sh"
. "$STEP_LIB/node/manifests.sh"

readonly about_edits="'Changes that are not reverted' in docs/status.md"

# check_losses FOLDER [ALLOWED]: prints a finding for each loss. ALLOWED has the words "version" and "keys" if the user has asked
# for that loss.
check_losses() {
  local running
  if is_replaced "$1" etcd; then
    if running=$(running_container etcd); then
      check_etcd_folder "$(present_data_folder "$running")" "$(data_folder "$(container_in "$1/etcd.yaml" etcd)")"
      [[ ${2:-} == *version* ]] || check_etcd_version "$running" "$1/etcd.yaml"
    else
      cannot_compare etcd
    fi
  fi
  if [[ ${2:-} != *keys* ]] && { is_replaced "$1" kube-apiserver || control_plane_files_differ "$1/files"; }; then
    if running=$(running_container kube-apiserver); then check_keys "$running" "$1"; else cannot_compare kube-apiserver; fi
  fi
}

is_replaced() { [ -e "$1/$2.yaml" ] && ! cmp -s "$1/$2.yaml" "$manifests/$2.yaml"; }

cannot_compare() { finding red "containerd does not tell how $1 runs, so its files are not replaced" "$(see_journal containerd)"; }

# running_container COMPONENT: describes its newest container, also one that has ended, in lines with tabs: "image IMAGE",
# "argument ARGUMENT" and "mount PATH PATH-ON-THE-HOST". Without any container, it describes the manifest.
# Source: cri-api, runtime/v1/api.proto (ContainerStatus); containerd's CRI plugin, container_status.go (ContainerInfo)
running_container() {
  local containers described
  if ! systemctl --quiet is-active containerd; then
    container_in "$manifests/$1.yaml" "$1"
    return
  fi
  containers=$(crictl --timeout=20s ps --all --label io.kubernetes.pod.namespace=kube-system --name "^$1\$" --quiet 2>>"$STEP_LOG") || return 1
  if [ -z "$containers" ]; then
    described=$(container_in "$manifests/$1.yaml" "$1")
    # An image that the host lacks, as after a typo in its tag, has not run.
    if crictl --timeout=20s inspecti "$(sed -n 's/^image\t//p' <<<"$described")" >/dev/null 2>&1; then echo "$described"; else sed '/^image\t/d' <<<"$described"; fi
  else
    crictl --timeout=20s inspect --output go-template --template \
      '{{printf "image\t%s\n" .status.image.image}}{{range .info.runtimeSpec.process.args}}{{printf "argument\t%s\n" .}}{{end}}{{range .status.mounts}}{{printf "mount\t%s\t%s\n" .containerPath .hostPath}}{{end}}' \
      "${containers%%$'\n'*}" 2>>"$STEP_LOG"
  fi
}

# container_in MANIFEST COMPONENT: prints the same lines. kubelet starts nothing from a file that is missing or malformed.
container_in() {
  # shellcheck disable=SC2016  # variables of the template
  local mounts='{{range $mount := .volumeMounts}}{{range $.spec.volumes}}{{if and .hostPath (eq .name $mount.name)}}{{printf "mount\t%s\t%s" $mount.mountPath .hostPath.path}}{{with $mount.subPath}}/{{.}}{{end}}{{"\n"}}{{end}}{{end}}{{end}}'
  local arguments='{{range .command}}{{printf "argument\t%s\n" .}}{{end}}{{range .args}}{{printf "argument\t%s\n" .}}{{end}}'
  [ ! -e "$1" ] || with_template "$1" "{{range .spec.containers}}{{if eq .name \"$2\"}}{{printf \"image\\t%s\\n\" .image}}$arguments$mounts{{end}}{{end}}" || true
}

# Its errors quote the file, which may have keys.
with_template() { kubectl patch --local --filename "$1" --type merge --patch '{}' --output "go-template=$2" 2>/dev/null; }

# path_on_host CONTAINER ARGUMENT: prints where the host has the file that the argument names; nothing if no volume has it.
path_on_host() {
  awk -F '\t' -v name="--$2" '
    $1 == "argument" {
      if (last == name) path = $2
      else if (index($2, name "=") == 1) path = substr($2, length(name) + 2)
      last = $2
    }
    $1 == "mount" { sub(/\/$/, "", $2); sub(/\/$/, "", $3); mounts[$2] = $3 }
    END {
      sub(/\/$/, "", path)
      for (mount in mounts) if (index(path "/", mount "/") == 1 && length(mount) > length(nearest)) nearest = mount
      if (nearest != "") print mounts[nearest] substr(path, length(nearest) + 1)
    }' <<<"$1"
}

data_folder() { path_on_host "$1" data-dir; }

# present_data_folder CONTAINER: a typo in the manifest removes the container. Any folder with data that its text names then counts.
present_data_folder() {
  local folder
  data_folder "$1" | grep . && return
  while read -r folder; do
    if has_other_data "$folder" /var/lib/etcd; then echo "$folder" && return; fi
  done < <(grep -soE '/[[:alnum:]/._-]+' "$manifests/etcd.yaml")
}

# has_other_data PRESENT WANTED: a bind mount gives one folder two names.
has_other_data() { [[ -n $1 && -d $1/member/wal && ! $1/member -ef $2/member ]]; }

# Prints the folder of this host in which etcd has its data, or nothing. The manifest tells it if containerd does not.
running_data_folder() {
  [ ! -e "$manifests/etcd.yaml" ] || present_data_folder "$(running_container etcd || container_in "$manifests/etcd.yaml" etcd)"
}

has_moved_data() { has_other_data "$(running_data_folder)" /var/lib/etcd; }

# has_other_data_than MANIFEST
has_other_data_than() { has_other_data "$(running_data_folder)" "$(data_folder "$(container_in "$1" etcd)")"; }

# check_moved_data red|yellow: snapshots and restores work in kubeadm's folder. With other data there, they would take that for etcd's.
check_moved_data() {
  local folder
  folder=$(running_data_folder)
  has_other_data "$folder" /var/lib/etcd || return 0
  finding "$1" "etcd has its data in $folder, but snapshots and restores need it in /var/lib/etcd" "$(how_to_keep_folder "$folder" /var/lib/etcd)"
}

refuse_moved_data() { refuse_red "$(check_moved_data red)"; }

# check_etcd_folder PRESENT WANTED
check_etcd_folder() {
  ! has_other_data "$1" "$2" \
    || finding red "etcd has its data in $1, and would be started on ${2:-no folder of this host}, which lacks all that was written after the move" "$(how_to_keep_folder "$1" "$2")"
}

# how_to_keep_folder PRESENT WANTED: snapshots, restores and resets use the wanted folder, too, so a patch would not do.
how_to_keep_folder() {
  local keep="run '/usr/local/lib/kubeadm-ha/step keep-etcd-folder </dev/null' on this host, as root: it mounts $1 at $2 for good, and restarts nothing"
  if ! can_mount_folder "$1" "$2"; then
    keep="stop kubelet and etcd on this host, move that data to ${2:-/var/lib/etcd}, and run $(repair_command "$(host_name)")"
  elif [ ! -e /usr/local/lib/kubeadm-ha/steps/keep-etcd-folder.sh ]; then
    keep="run 'pulumi up', which brings new scripts; then $keep"
  fi
  echo "$keep. If that folder does not have the right data, see $about_edits"
}

# can_mount_folder PRESENT WANTED: the mount would hide a folder below it, and its path goes into a systemd unit.
can_mount_folder() { [[ $2 == /var/lib/etcd && $1 != "$2"/* && $1 != *[^[:alnum:]/._-]* ]]; }

# check_etcd_version CONTAINER MANIFEST
check_etcd_version() {
  local present wanted
  present=$(sed -n 's/^image\t/image: /p' <<<"$1" | etcd_version_in -) wanted=$(etcd_version_in "$2")
  [[ -n $present && -n $wanted ]] && is_way_back "$present" "$wanted" || return 0
  finding red "etcd $present has run on its data, and would be replaced by the older $wanted" \
    "$(how_to_accept), which keeps $present$([ "${ROLE:-}" != etcd ] || echo ", and set etcd.version to it"). To go back all the same, see $about_edits"
}

how_to_accept() { echo "run '/usr/local/lib/kubeadm-ha/step accept-changes </dev/null' on this host"; }

key_file() { path_on_host "$1" encryption-provider-config; }

wanted_key_file() { key_file "$(container_in "$1/kube-apiserver.yaml" kube-apiserver)"; }

# present_key_file CONTAINER FOLDER: with no container and no usable manifest, this is the file that the manifest's text names, or
# else the one that the API server is going to use.
present_key_file() {
  local named
  [ -z "$1" ] || { key_file "$1" && return; }
  named=$(grep -soE -m 1 'encryption-provider-config=[[:alnum:]/._-]+' "$manifests/kube-apiserver.yaml" | cut -d= -f2) || true
  if [ -s "$named" ]; then echo "$named"; else wanted_key_file "$2"; fi
}

# check_keys CONTAINER FOLDER
check_keys() {
  local present lost keep
  present=$(present_key_file "$@")
  keep="put $present and its argument into the stack file, and run 'pulumi up', which keeps them"
  if [ "${ADOPTED:-no}" = yes ]; then keep="$(how_to_accept), which keeps them"; fi
  if lost=$(lost_keys "$1" "$2"); then
    [ -z "$lost" ] || finding red "the API server would lose encryption keys that it has in $present: $lost" "$keep. If no data needs them, see $about_edits"
  else
    finding red "the API server's encryption keys in $present cannot be read, so it might lose some" "correct that file. To replace it all the same, see $about_edits"
  fi
}

# lost_keys CONTAINER FOLDER: prints their names. A key also counts as lost if its secret differs, or if a resource no longer has it.
lost_keys() {
  local present wanted has gets
  present=$(present_key_file "$@")
  [ -s "$present" ] || return 0
  has=$(keys_by_resource "$present") || return 1
  wanted=$(wanted_key_file "$2")
  gets=$(keys_by_resource "${wanted/#"$control_plane_files"\//$2/files/}") || gets=''
  awk -F '\t' '
    FILENAME == ARGV[1] { kept[$0]; next }
    NF && !($0 in kept) && !(("*.*" substr($0, length($1) + 1)) in kept) { print $3 }' <(echo "$gets") - <<<"$has" | sort --unique | paste -sd ' '
}

# keys_by_resource FILE: prints "RESOURCE PROVIDER NAME SECRET", with tabs. A KMS provider is one key.
# Source: https://kubernetes.io/docs/reference/config-api/apiserver-config.v1/#apiserver-config-k8s-io-v1-EncryptionConfiguration
keys_by_resource() {
  # shellcheck disable=SC2016  # variables of the template
  [ -s "$1" ] && with_template "$1" '{{range $entry := .resources}}{{range $resource := .resources}}{{range $entry.providers}}{{range $type, $provider := .}}{{with $provider}}{{range .keys}}{{printf "%s\t%s\t%v\t%s\n" $resource $type .name .secret}}{{end}}{{with .name}}{{printf "%s\t%s\t%v\n" $resource $type .}}{{end}}{{end}}{{end}}{{end}}{{end}}{{end}}'
}
