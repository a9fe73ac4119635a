# standInHost.sh FOLDER ADOPTED: runs in place of each command on the hosts of standInHosts.ts. ADOPTED is the root of an adopted master.
folder=$1
address=${SSH_CONNECTION% *}
address=${address##* }

# Reads a host's settings from stdin. No join runs, so a host counts as a Ready node once it has got them.
note_node() {
  eval "$(grep --text -E "^(NODE_NAME|ROLE|KUBERNETES_VERSION|ENDPOINT|LOG_BYTES)='[^']*'\$")"
  case ${ROLE:-} in
    master) marks='node-role.kubernetes.io/control-plane= \tnode-role.kubernetes.io/control-plane:NoSchedule ' ;;
    worker) marks='\t' ;;
    *) return ;;
  esac
  printf '%s node\t%s\tv%s\t\t%b\tReady\n' "$ENDPOINT" "$NODE_NAME" "$KUBERNETES_VERSION" "$marks" >"$folder/node.$$"
  mv "$folder/node.$$" "$folder/nodes/$address"
}

# Source: hosts/status/status.sh and nodes.template
report() {
  printf 'fact\tmembership\tjoined\n'
  [ "$ROLE" = master ] || return 0
  printf 'fact\tapi-server\t200\nfact\tendpoint\t200\n'
  grep --no-filename -F "$ENDPOINT " "$folder"/nodes/* | cut -d' ' -f2-
  printf 'fact\tnodes\tlisted\n'
}

# Source: hosts/status/support.sh
logs() {
  [ ! -e "$folder/journal" ] || printf 'file\tjournal-kubelet.log\t%s\n' "$(tail -c "$LOG_BYTES" "$folder/journal" | base64 -w 0)"
}

# Source: 'kubectl get persistentvolumes --output json' in a cluster without any
no_volumes() {
  cat >/dev/null
  record
  echo '{"apiVersion":"v1","items":[],"kind":"List"}'
  [ ! -e "$folder/$address.fails" ]
  exit
}

answer() { cat "$folder/$address" 2>/dev/null; }

record() { echo "$address $SSH_ORIGINAL_COMMAND" >>"$folder/commands"; }

case $SSH_ORIGINAL_COMMAND in
  */status/status.sh* | */status/support.sh*)
    note_node
    record
    [ -z "${LOG_BYTES:-}" ] || logs
    if answer | grep -q '^fact.membership'; then answer; else report; fi
    ;;
  *)
    [ ! -e "$folder/instead" ] || exec sh "$folder/instead"
    case $SSH_ORIGINAL_COMMAND in
      *persistentvolumes*) no_volumes ;;
      *read-pki) exec bash "${0%/*}/standInPki.sh" "$2" ;;
      */step\ prepare*) note_node ;;
      *) cat >/dev/null ;;
    esac
    record
    answer
    ;;
esac
[ ! -e "$folder/$address.fails" ]
