# shellcheck shell=bash
# Encryption of data in etcd. API servers write with the first key in their file, and read with all of them. So a change is
# safe only if each API server can read what the others write.
# Source: https://kubernetes.io/docs/tasks/administer-cluster/encrypt-data/#rotating-a-decryption-key

[[ -v lib_encryption ]] && return
readonly lib_encryption=1
. "$STEP_LIB/control-plane/encrypted-objects.sh"
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/annotations.sh"
. "$STEP_LIB/node/kubectl.sh"
. "$STEP_LIB/node/static-pods.sh"

# The file in use (components/hostFiles/encryptionConfiguration.ts), and the configured one.
readonly encryption=/etc/kubernetes/pki/kubeadm-ha-encryption.yaml wanted_encryption=/run/kubeadm-ha/encryption.yaml
# Annotations of the namespace kube-system: the digest of the last file that all API servers have used, and with which all data
# was written; and the names of the keys that data may need. Snapshots have them, too.
readonly completed_annotation=kubeadm-ha/encryption keys_annotation=kubeadm-ha/encryption-keys

# keys_in FILE: prints the names of its keys in their order. "identity" stands for plain text. No file means plain text, too.
keys_in() {
  if [ -s "$1" ]; then sed -n -e 's/"//g' -e 's/^ *- name: //p' -e 's/^ *- identity: .*/identity/p' "$1"; else echo identity; fi
}

first_key_in() { keys_in "$1" | sed -n 1p; }

# Other keys are those that an adopted cluster has brought. Its API servers write with them before they have this file.
is_generated_key() { [[ $1 =~ ^key[0-9]+-[0-9a-f]{8}$ ]]; }

resources_in() { sed -n '/^ *- resources:/,/^ *providers:/s/^ *- \([a-z0-9.-]*\)$/\1/p' "$1" 2>/dev/null || true; }

digest_of() { if [ -s "$1" ]; then sha256sum <"$1" | cut -d' ' -f1; else echo none; fi; }

completed_encryption() {
  kube --request-timeout=30s get namespace kube-system --output "jsonpath={.metadata.annotations.$completed_annotation}" 2>>"$STEP_LOG" \
    || die "the namespace kube-system cannot be read"
}

# is_safe_encryption COMPLETED: whether the configured file may follow the present one.
is_safe_encryption() {
  local writer former
  writer=$(first_key_in "$wanted_encryption") former=$(first_key_in "$encryption")
  [ "$(digest_of "$wanted_encryption")" = "$1" ] && return
  ! is_generated_key "$writer" && [ "$former" = identity ] && return
  [ "$(digest_of "$encryption")" = "$1" ] && [ "$(resources_in "$wanted_encryption")" = "$(resources_in "$encryption")" ] \
    && grep -qxF "$writer" <<<"$(keys_in "$encryption")" && grep -qxF "$former" <<<"$(keys_in "$wanted_encryption")"
}

# Refuses to drop a key that data in etcd needs.
refuse_lost_key() {
  local dropped kept resource objects used
  for resource in $(resources_in "$encryption"); do
    kept=identity # without an entry for the resource, API servers can only read plain text
    if grep -qxF "$resource" <<<"$(resources_in "$wanted_encryption")"; then kept=$(keys_in "$wanted_encryption"); fi
    dropped=$(grep -vxF "$kept" <<<"$(keys_in "$encryption")") || continue
    objects=$(objects_of "$resource") || die "etcd cannot be read"
    used=$(cut -d' ' -f2 <<<"$objects" | sort --unique)
    ! grep -qxF "$dropped" <<<"$used" || die "some $resource in etcd are encrypted with a key that the setting 'encryption' no longer has: ${dropped//$'\n'/, }" \
      "set 'encryption' to the phase that was interrupted, run 'pulumi up' until it succeeds, then continue from there"
  done
}

# Runs before the API server gets an argument that names the file. It reads a changed file again within a minute.
follow_encryption() {
  local completed writer former
  [ "$(digest_of "$wanted_encryption")" != "$(digest_of "$encryption")" ] || return 0
  completed=$(completed_encryption) || exit 1
  is_safe_encryption "$completed" || die "the setting 'encryption' skips a phase, or the previous one is not complete: API servers could not read all data" \
    "set 'encryption' back, run 'pulumi up', then change one phase after another (docs/security.md#encryption-at-rest); if Pulumi's state is older than the last phase, import a newer backup first"
  refuse_lost_key
  [ -e "$encryption" ] || refuse_second_manifests kube-apiserver # only the first keys need a new argument
  writer=$(first_key_in "$wanted_encryption") former=$(first_key_in "$encryption")
  [ "$writer" = "$former" ] || annotate "$keys_annotation=$former $writer"
  [ -e "$wanted_encryption" ] || return 0
  say "gets new keys for data in etcd; the first one is $writer"
  keep_copy "$wanted_encryption" "$encryption"
}

# Runs after the API server has lost the argument that names the file.
forget_unused_encryption() { [ -e "$wanted_encryption" ] || rm -f "$encryption"; }
