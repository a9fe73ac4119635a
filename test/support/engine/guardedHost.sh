# guardedHost.sh FOLDER: runs the step of an SSH command with the scripts in FOLDER/ADDRESS (guardedHosts.ts).
read -r _ _ address _ <<<"$SSH_CONNECTION"
input=$(cat)
[[ $SSH_ORIGINAL_COMMAND != *persistentvolumes* ]] || exec echo '{"apiVersion":"v1","items":[],"kind":"List"}'
[[ $SSH_ORIGINAL_COMMAND =~ /step\ ([^\']+) ]] || exit 0
read -ra words <<<"${BASH_REMATCH[1]}"

# Steps must not wait for this machine's disks, or leave files that a test cannot delete.
sync() { :; }
chattr() { :; }
export -f sync chattr
STEP_HOST_NAME=$(grep --max-count=1 '^NODE_NAME=' <<<"$input")
export STEP_HOST_NAME
grep '^#cluster ' <<<"$input" | bash "$1/$address/scripts/step" "${words[@]}"
