# check-join: fails if 'reset: true' has wiped this host, and Pulumi has not run its join again.
set -euo pipefail
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/node/state.sh"

receive_files
has_joined || die "this host is wiped or reinstalled, but Pulumi's state still has its earlier join" \
  "let it join again: pulumi up --replace '**::$(head -n 1 /run/kubeadm-ha/join-resource)'"
