# back-ends [PORT…]: makes the load balancer forward to the masters that have joined, and these application ports to their
# nodes. A new master must be ready first.
set -euo pipefail
. "$STEP_LIB/core/receive.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"
. "$STEP_LIB/load-balancer/forward-service.sh"
. "$STEP_LIB/load-balancer/nginx.sh"
. "$STEP_LIB/system/firewall.sh"

ready() { curl -sk --max-time 2 -o /dev/null --fail "https://$1/readyz"; }

# Prints the backends that only the new file has.
new_back_ends() { comm -23 <(back_ends_of "$nginx_conf.new" | sort) <(back_ends_of "$nginx_conf" | sort); }

receive_files
for back_end in $(new_back_ends); do
  condition="the new master at $back_end answers /readyz"
  waiting_until "$condition" within_or_log 120 ready "$back_end" || die "timed out after 120 s while waiting until $condition" \
    "run 'npx kubeadm-ha status', which says why; a master that was marked as lost returns with 'npx kubeadm-ha repair NAME'"
done
use_nginx_conf
follow_load_balancer_firewall
mkdir -p "$(dirname "$serves_joined_masters")"
touch "$serves_joined_masters"
say "forwards to $(back_ends_of "$nginx_conf" | paste -sd ' ')"
if [ $# = 0 ]; then
  stop_forwarding
else
  FORWARDED_PORTS=$* start_forwarding /run/kubeadm-ha/forward.conf
  say "forwards these application ports: $*"
fi
