# guardedHost.sh FOLDER: runs the step of an SSH command with the scripts in FOLDER/ADDRESS (guardedHosts.ts).
read -r _ _ address _ <<<"$SSH_CONNECTION"
input=$(cat)
[[ $SSH_ORIGINAL_COMMAND != *persistentvolumes* ]] || exec echo '{"apiVersion":"v1","items":[],"kind":"List"}'
# A Command's delete begins with a filter for its stdin.
[[ $SSH_ORIGINAL_COMMAND != tail* ]] || input=$(sh -c "${SSH_ORIGINAL_COMMAND%|*}" <<<"$input")
[[ $SSH_ORIGINAL_COMMAND =~ kubeadm-ha/step\ ([^\']+) ]] || exit 0
read -ra words <<<"${BASH_REMATCH[1]}"

# Steps must not wait for this machine's disks, or leave files that a test cannot delete.
sync() { :; }
chattr() { :; }
export -f sync chattr
grep '^#cluster ' <<<"$input" | bash "$1/$address/scripts/step" "${words[@]}"
