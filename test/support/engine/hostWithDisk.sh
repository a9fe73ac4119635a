# hostWithDisk.sh FOLDER: stands for the steps of a host whose disk is the file FOLDER/ADDRESS. Only a join writes it.
read -r _ _ address _ <<<"$SSH_CONNECTION"
marker=/var/lib/kubeadm-ha/joined
case $SSH_ORIGINAL_COMMAND in
  *$marker*) exec sh -c "${SSH_ORIGINAL_COMMAND//$marker/$1/$address}" ;;
  *persistentvolumes*) exec cat "$1/volumes" ;;
esac
cat >/dev/null
[[ $SSH_ORIGINAL_COMMAND =~ /step\ ([a-z-]+) ]] || exit 0
step=${BASH_REMATCH[1]}
! grep -qx "${address##*.} $step" "$1/failing" || exit 1
echo "${address##*.} $step" >>"$1/ran"
[ "$step" != join ] || touch "$1/$address"
