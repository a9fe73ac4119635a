# standby [NODE…]: these nodes, and no others, get connections to the application ports only if no other node answers. The
# program runs it on each load balancer before and after a node's turn (components/workloads/standby.ts).
set -euo pipefail
. "$STEP_LIB/load-balancer/forward.sh"

forwards_ports || exit 0
(lock_forwarding && write_state standby "$*")
require_forwarding
