# shellcheck shell=bash
# The keys that only restores need (components/hostFiles/restoreKeys.ts). They are in a master's PKI, so that the data which a
# reset retains has them, and `recover --state` finds them.

[[ -v lib_restore_keys ]] && return
readonly lib_restore_keys=1
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/receive.sh"

# shellcheck disable=SC2034  # for the steps
readonly snapshot_key=/etc/kubernetes/pki/kubeadm-ha-snapshot-key.txt retired_keys=/etc/kubernetes/pki/kubeadm-ha-retired-keys.yaml
readonly received_keys=/run/kubeadm-ha/restore-keys

keep_restore_keys() {
  local file new_key=$received_keys/${snapshot_key##*/}
  # A state that is older, or was lost, brings another key. This may be the last copy of the one that uploaded snapshots need.
  if [ -e "$new_key" ]; then spare_copy "$snapshot_key" "$new_key"; fi
  for file in "$snapshot_key" "$retired_keys"; do
    if [ -e "$received_keys/${file##*/}" ]; then keep_copy "$received_keys/${file##*/}" "$file"; fi
  done
}

# Takes only these from the rest of stdin: a master that has initialized the cluster, or is adopted, keeps its other files.
receive_restore_keys() {
  receive_files < <(sed -n -e '/^#last$/q' -e "\\|^#file [0-7]* $received_keys/|,/^#end\$/p" && echo '#last')
  keep_restore_keys
}
