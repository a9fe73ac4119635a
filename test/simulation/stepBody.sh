# The BASH_ENV of a simulated machine. When hosts/step has let a step begin, servers.ts does its work.

# The disk is in memory, and a test must be able to delete it.
sync() { :; }
chattr() { :; }

if [[ $0 == */status/status.sh ]]; then
  eval "$(curl --silent --show-error --header "Words: $ADDRESS" "$SIMULATION/status")"
  exit 0
fi
[[ $0 == */steps/*.sh ]] || return 0
set -euo pipefail
. "$STEP_LIB/core/cluster-id.sh"
answer=$(curl --silent --show-error --header Expect: --header "Words: $ADDRESS $STEP_NAME $*" --data-binary @- "$SIMULATION/step")
eval "$answer"
[[ $STEP_NAME == refuse-deletion ]] || exit 0
