# shellcheck shell=bash
# The load balancer's nginx configuration. It is checked before use, and changed without closing a connection. Steps
# decide which backends are in it. hosts/health-check marks some as `down`: those get no new connections.

[[ -v lib_nginx ]] && return
readonly lib_nginx=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/wait.sh"

readonly nginx_conf=/etc/kubeadm-ha/nginx.conf
# The configuration that nginx runs with: the same, without the lines that this host cannot use.
readonly running_conf=/run/kubeadm-ha-load-balancer.conf
# Exists once the backends are masters that have joined.
readonly serves_joined_masters=/var/lib/kubeadm-ha/serves-joined-masters
# Exists until nginx has loaded the current configuration.
readonly reload_due=/run/kubeadm-ha/reload-due

use_nginx_conf() {
  local next=$nginx_conf.next missing
  lock_nginx_conf
  # shellcheck disable=SC2046  # one word for each
  with_down "$nginx_conf.new" $(back_ends_of "$nginx_conf" down) >"$next"
  run nginx_accepts "$next" || die "nginx does not accept the new configuration $next, and keeps the old one"
  rm -f "$nginx_conf.new"
  if cmp -s "$next" "$nginx_conf" && [ ! -e "$reload_due" ] && systemctl --quiet is-active kubeadm-ha-load-balancer; then
    rm -f "$next"
  else
    run switch_nginx_to "$next" || die "nginx did not load the new $nginx_conf" \
      "$(see_journal kubeadm-ha-load-balancer). If nginx was upgraded there, run 'systemctl restart kubeadm-ha-load-balancer'; this closes all connections once"
  fi
  unlock_nginx_conf
  missing=$(comm -23 <(back_ends_of "$nginx_conf" | sort) <(back_ends_of "$running_conf" | sort) | paste -sd ' ')
  if [ -n "$missing" ]; then say "cannot resolve the name in $missing, which gets no connections until the name resolves"; fi
}

nginx_accepts() {
  local status=0
  fit_to_host "$1" "$1.here" || status=1
  rm -f "$1.here"
  return "$status"
}

nginx_process() { systemctl show --property MainPID --value "${nginx_service:-kubeadm-ha-load-balancer}"; }

# fit_to_host FILE COPY: copies the file without the lines that would keep nginx from starting on this host now:
# backends whose names do not resolve, IPv6 if it is off in the kernel, and proxy_half_close before nginx 1.21.4. Fails
# if nginx does not accept the rest.
fit_to_host() {
  local words name
  cp "$1" "$2"
  until words=$(nginx -t -q -c "$2" 2>&1); do
    if [[ $words =~ 'host not found in upstream "'([^\"]+) ]]; then
      name=${BASH_REMATCH[1]}
      echo "$name does not resolve"
      sed -i "/^ *server ${name//./\\.} /d" "$2"
    elif [[ $words == *'Address family not supported'* ]] && grep -q '^ *listen \[::\]' "$2"; then
      sed -i '/^ *listen \[::\]/d' "$2"
    elif [[ $words == *'unknown directive "proxy_half_close"'* ]] && grep -q '^ *proxy_half_close ' "$2"; then
      sed -i '/^ *proxy_half_close /d' "$2"
    else
      echo "$words"
      return 1
    fi
  done
}

# Runs whenever nginx starts or reloads (hosts/steps/install-load-balancer.sh).
write_running_conf() { fit_to_host "$nginx_conf" "$running_conf.new" && mv -f "$running_conf.new" "$running_conf"; }

# Prevents a step and the health check from changing the file at the same time.
lock_nginx_conf() {
  install -d -m 0700 /run/kubeadm-ha-locks
  exec 8>>/run/kubeadm-ha-locks/nginx
  flock 8
}

unlock_nginx_conf() { exec 8>&-; }

switch_nginx_to() {
  mkdir -p "$(dirname "$reload_due")"
  touch "$reload_due"
  sync --data "$1" # after a power loss, some file systems have an empty file otherwise
  mv -f "$1" "$nginx_conf"
  reload_nginx
}

# Waits for new workers, because a reload returns at once. Each name that does not resolve takes nginx some seconds.
# nginx may still refuse the file, for example if its package was upgraded and nginx was not restarted. Then the old
# workers stay.
reload_nginx() {
  local workers
  workers=$(nginx_workers)
  systemctl reload-or-restart kubeadm-ha-load-balancer || return 1
  waiting_until "nginx has loaded its configuration" within 90 has_other_workers "$workers" || return 1
  rm -f "$reload_due"
}

# Prints process ids, with a space before and after each.
nginx_workers() {
  local main
  main=$(nginx_process)
  echo " $(cat "/proc/$main/task/$main/children" 2>/dev/null || true) "
}

# has_other_workers IDS: checks whether nginx has a worker that is not among these.
has_other_workers() {
  local id
  for id in $(nginx_workers); do
    [[ $1 == *" $id "* ]] || return 0
  done
  return 1
}

# Checks whether the backends are masters that have joined. `departures` adds such masters before the mark exists.
leads_to_joined_masters() {
  [ -e "$serves_joined_masters" ] || { [ "$(back_ends_of "$nginx_conf" | wc -l)" -gt 1 ] && ! grep -q '^ *server .* backup;' "$nginx_conf"; }
}

# Checks whether any backend answers, with whatever HTTP status.
leads_to_api_server() {
  local back_end
  for back_end in $(back_ends_of "$nginx_conf"); do
    ! curl --silent --insecure --noproxy '*' --max-time 3 --output /dev/null "https://$back_end/readyz" || return 0
  done
  return 1
}

own_port() { sed -n 's/^ *listen \([0-9]*\) .*/\1/p' "$nginx_conf"; }

# back_ends_of FILE [down]: prints host:port of each backend, or only of those marked `down`.
back_ends_of() {
  local word server rest
  [ -e "$1" ] || return 0
  while read -r word server rest; do
    [[ $word != server || $rest != max_fails*"${2:+ down;}"* ]] || printf '%s\n' "$server"
  done <"$1"
}

# with_down FILE BACK-END…: prints the file with these backends marked `down`, and no others. If these are all backends,
# marks none: one of them may still work.
with_down() {
  local file=$1 down=" ${*:2} " back_end line up=no
  for back_end in $(back_ends_of "$file"); do
    if [[ $down != *" $back_end "* ]]; then up=yes; fi
  done
  if [ "$up" != yes ]; then down=''; fi
  while IFS= read -r line; do
    if [[ $line =~ ^\ *server\ ([^ ]+)\ max_fails ]]; then
      line=${line/ down;/;}
      if [[ $down == *" ${BASH_REMATCH[1]} "* ]]; then line=${line/;/ down;}; fi
    fi
    printf '%s\n' "$line"
  done <"$file"
}
