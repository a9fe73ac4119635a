# missing-volumes [new]: prints "missing=NAME" for each local volume whose data this host lacks. The list on stdin has lines
# "NAME CREATED kept|given-up PATH". Before the host joins, or with "new", it blocks the paths of the kept ones with a link that leads
# nowhere: containerd creates a missing folder, but fails at such a link.
set -euo pipefail
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/state.sh"
. /etc/kubeadm-ha/host.conf

readonly nowhere=/kubeadm-ha/data-was-on-a-former-disk

is_new() { [ "${1:-}" = new ] || ! { has_joined || is_to_be_adopted; }; }

# lacks_data CREATED PATH: a volume that was made on this installation may be empty. The folder of the logs survives a reset, so it is
# as old as the installation.
lacks_data() {
  local installed
  installed=$(stat --format %W "${STEP_LOG%/*}")
  ((installed == 0 || installed > $(date --date "$1" +%s))) && [ ! -L "$2" ] || return 1
  [ ! -e "$2" ] || { [ -d "$2" ] && [ -z "$(find "$2" -mindepth 1 -maxdepth 1 ! -name lost+found -print -quit)" ]; }
}

# block NAME PATH
block() {
  { { [ ! -e "$2" ] || run rmdir "$2"; } && run mkdir -p "$(dirname "$2")" && run ln -s "$nowhere" "$2"; } \
    || die "the volume $1 had its data in $2, which is empty here and cannot be blocked" \
      "put the data back, or unmount that folder, or give the claim up with allowLossOf: [$NODE_NAME]; then run 'pulumi up' again"
  say "lacks the data of the volume $1, so no pod can mount $2"
}

receive_files
while read -r name created consent path; do
  path=${path%/}
  if is_new "$@" && lacks_data "$created" "$path"; then
    [ "$consent" = given-up ] || block "$name" "$path"
    echo "missing=$name"
  elif [ "$(readlink "$path")" = "$nowhere" ]; then
    echo "missing=$name"
  fi
done </run/kubeadm-ha/volumes
