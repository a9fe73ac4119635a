# shellcheck shell=bash
# Restores data that is encrypted with a key which the cluster has retired. That key may have leaked, so the cluster's API servers
# never get it. A temporary one writes the data again with the present key.

[[ -v lib_retired_keys ]] && return
readonly lib_retired_keys=1
. "$STEP_LIB/control-plane/encrypted-objects.sh"
. "$STEP_LIB/control-plane/encryption.sh"
. "$STEP_LIB/control-plane/losses.sh"
. "$STEP_LIB/control-plane/restore-keys.sh"
. "$STEP_LIB/control-plane/temporary-api-server.sh"
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/etcd/alone.sh"
. "$STEP_LIB/packages/manager.sh"

# Exists during a restore that needs a key which only the snapshot from S3 has, as after the import of an older state.
readonly uploaded_keys=/etc/kubernetes/pki/kubeadm-ha-uploaded-keys.yaml
# Of the temporary API server. Only root can listen on this port.
readonly all_keys=/run/kubeadm-ha/all-keys.yaml rewriting_kubeconfig=/run/kubeadm-ha/rewriting.conf rewriting_port=643

# Prints the files with such keys. None counts if the API server has the user's own file, whose present key is not known.
spare_key_files() {
  local file named
  for file in "$retired_keys" "$uploaded_keys"; do
    [ -s "$file" ] || continue
    named=$(wanted_key_file "$manifests")
    if [ "${named:-$encryption}" = "$encryption" ]; then echo "$file"; fi
  done
}

# missing_keys NAMES: prints those that this master does not have.
missing_keys() {
  local file name known
  known=$(for file in "$encryption" $(spare_key_files); do keys_in "$file"; done)
  for name in $1; do grep -qxF "$name" <<<"$known" || echo "$name"; done
}

# require_keys SNAPSHOT NAMES SEALED: SEALED are the keys that an upload contains (steps/store-snapshots.sh), or is empty.
require_keys() {
  local missing
  if [[ -n $(missing_keys "$2") && -n $3 && -s $snapshot_key ]]; then
    command -v age >/dev/null || install_distribution_packages age
    if (umask 077 && base64 --decode <<<"$3" | age --decrypt --identity "$snapshot_key" >"$uploaded_keys.tmp") 2>>"$STEP_LOG"; then put_marker "$uploaded_keys"; fi
  fi
  missing=$(missing_keys "$2" | paste -sd ' ')
  [ -z "$missing" ] || die "the snapshot $1 is encrypted with $missing, which the cluster no longer has" "choose a newer one: $see_snapshots"
}

forget_uploaded_keys() { rm -f "$uploaded_keys"{,.tmp}; }

# Prints the resources with an object that the cluster's API servers cannot decrypt.
unreadable_resources() {
  objects_below "$(etcd_root)/" | awk -v resources=" $(resources_in "$encryption" | paste -sd ' ') " -v keys=" $(keys_in "$encryption" | paste -sd ' ') " '
    NF > 1 && $NF != "identity" {
      split($1, part, "/")
      resource = part[1] ~ /\./ ? part[2] "." part[1] : part[1]
      if (!(index(resources, " " resource " ") && index(keys, " " $NF " ")) && !seen[resource]++) print resource
    }'
}

providers_in() { sed '1,/^ *providers:$/d' "$@"; }

# with_spare_keys FILE…: prints an EncryptionConfiguration that writes as the cluster's does, and also reads with these keys.
with_spare_keys() {
  if [ -s "$encryption" ]; then
    cat "$encryption"
    providers_in --separate "$@"
    sed '1,/^resources:$/d; /^ *providers:$/q' "$1"
  else
    sed '/^ *providers:$/q' "$1"
  fi
  providers_in --separate "$@"
}

# It must not appear among the endpoints of the Service kubernetes.
rewriting_arguments() {
  temporary_arguments "$rewriting_port"
  printf '%s\n' "--encryption-provider-config=$all_keys" --encryption-provider-config-automatic-reload=false --endpoint-reconciler-type=none
}

# write_with_present_key RESOURCES FILE…: goes on after a failure. A custom resource may need a webhook, which needs the Secrets.
write_with_present_key() {
  local kubeconfig_override=$rewriting_kubeconfig resource key failed=''
  (umask 077 && mkdir -p "$test_folder" "${all_keys%/*}" && with_spare_keys "${@:2}" >"$all_keys" \
    && sed -E "s|^( *)server: .*|\1server: https://127.0.0.1:$rewriting_port\n\1tls-server-name: kubernetes|" /etc/kubernetes/admin.conf >"$rewriting_kubeconfig")
  temporary_network=/proc/$$/ns/net temporary_api_url=https://127.0.0.1:$rewriting_port
  run_temporary_api_server "$(api_server_container | sed -n 's/^image\t//p')" "$(rewriting_arguments)" \
    --net-host --mount "type=bind,src=$all_keys,dst=$all_keys,options=rbind:ro" \
    || die "the temporary API server, which reads the restored data with retired keys, does not start${last_error:+: $last_error}" "$again"
  for resource in $1; do
    key=identity
    if grep -qxF "$resource" <<<"$(resources_in "$encryption")"; then key=$(first_key_in "$encryption"); fi
    write_all_with "$key" "$resource" || failed+=" $resource"
  done
  [ -z "$failed" ] || die "some restored objects could not be written with the present key:$failed" "$again"
}

# Makes restored data readable. The cluster's API server is not ready before that, and needs no restart afterwards.
leave_retired_keys() {
  local files resources
  mapfile -t files < <(spare_key_files)
  [ "${#files[@]}" -gt 0 ] || return 0
  end_temporary_etcd # also ends the API server of an attempt that was killed
  note_activity "looks for restored objects that a retired key has encrypted"
  resources=$(unreadable_resources) || die "etcd cannot be read" "$again"
  end_activity
  [ -n "$resources" ] || return 0
  (
    trap end_temporary_etcd EXIT
    write_with_present_key "$resources" "${files[@]}"
  )
}

# Later snapshots would name the keys of the restored one as those that they need.
note_present_keys() {
  [ -n "$(spare_key_files)" ] || return 0
  await 60 "the API server has stored the names of its keys" on_this_api_server annotate namespace kube-system --overwrite \
    "$keys_annotation=$(keys_in "$encryption" | paste -sd ' ')"
}
