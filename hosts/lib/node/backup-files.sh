# shellcheck shell=bash
# Backup of the files that kubeadm rewrites on an existing node. kubeadm does not wait for the disk, so the backup stays
# until the new files are on the disk.

[[ -v lib_backup_files ]] && return
readonly lib_backup_files=1
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/rollback.sh"
. "$STEP_LIB/core/say.sh"

readonly kept_files=$before_change/files

# Prints kubeadm's files as paths below /, each followed by a null byte. The files of the CAs and of the service
# accounts do not change.
files_of_kubeadm() {
  find etc/kubernetes/{manifests,pki,*.conf} var/lib/kubelet/{config.yaml,kubeadm-flags.env} -type f \
    ! -name '.*' ! -name 'ca.*' ! -name '*-ca.*' ! -name 'sa.*' -print0 2>/dev/null || true
}

# Replaces an earlier backup: by now, files that were lost have been restored from it.
keep_files() {
  rm -rf "$kept_files" "$kept_files.new"
  (umask 077 && mkdir -p "$kept_files.new")
  (cd / && files_of_kubeadm | xargs --null cp --archive --parents --target-directory "$kept_files.new")
  write_out
  mv -T "$kept_files.new" "$kept_files"
}

# Removes the backup after kubeadm has succeeded.
forget_kept_files() {
  write_out
  rm -rf "$kept_files"
}

# Restores files that are missing or empty after a power loss. A certificate and its key are restored together.
put_back_lost_files() {
  local file lost=()
  [ -d "$kept_files" ] || return 0
  while read -r file; do
    if [ ! -s "/$file" ]; then lost+=("$file"); fi
  done < <(cd "$kept_files" && find . -type f -size +0 -printf '%P\n')
  [ "${#lost[@]}" -gt 0 ] || return 0
  say "power was lost before these files were on the disk; restores the previous ones: ${lost[*]}"
  for file in "${lost[@]}"; do
    case $file in
      *.crt | *.key) put_back_file "${file%.*}.key" && put_back_file "${file%.*}.crt" ;;
      *) put_back_file "$file" ;;
    esac
  done
  run systemctl restart kubelet || true # otherwise it waits longer and longer before it restarts failed containers
}

# kubelet would read a new file next to a manifest as a second manifest, unless its name begins with a dot.
put_back_file() {
  local new="/${1%/*}/.${1##*/}.new"
  cp --archive "$kept_files/$1" "$new"
  mv -f "$new" "/$1"
}
