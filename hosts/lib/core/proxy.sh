# shellcheck shell=bash
# The proxy for downloads: packages, keys and images. Requests within the cluster never use it (hosts/step).

[[ -v lib_proxy ]] && return
readonly lib_proxy=1
. "$STEP_LIB/core/say.sh"

containerd_proxy=/etc/systemd/system/containerd.service.d/30-kubeadm-ha-proxy.conf

# with_proxy COMMAND…: runs a command with the configuration's proxy, or else with the host's own.
with_proxy() {
  if [ -n "${PROXY_HTTP:-}${PROXY_HTTPS:-}" ]; then
    http_proxy=$PROXY_HTTP https_proxy=$PROXY_HTTPS no_proxy=$NO_PROXY "$@"
  else
    http_proxy=${LOGIN_PROXY_HTTP:-} https_proxy=${LOGIN_PROXY_HTTPS:-} no_proxy=${LOGIN_PROXY_EXCEPT:-} "$@"
  fi
}

# Prints nothing if the configuration has no proxy: then the host's own drop-ins apply.
wanted_containerd_proxy() {
  [ -z "${PROXY_HTTP:-}${PROXY_HTTPS:-}" ] \
    || printf '[Service]\nEnvironment="HTTP_PROXY=%s" "HTTPS_PROXY=%s" "NO_PROXY=%s"' \
      "$(unit_text "$PROXY_HTTP")" "$(unit_text "$PROXY_HTTPS")" "$(unit_text "$NO_PROXY")"
}

# unit_text TEXT: escapes it for double quotes in Environment=. Source: systemd.syntax(7), Quoting; systemd.unit(5), Specifiers
unit_text() { printf '%s\n' "$1" | sed 's/[\\"]/\\&/g; s/%/%%/g'; }

containerd_has_proxy() { [ "$(wanted_containerd_proxy)" = "$(cat "$containerd_proxy" 2>/dev/null)" ]; }

# Takes effect at the next start of containerd.
place_containerd_proxy() {
  local wanted
  wanted=$(wanted_containerd_proxy)
  if [ -n "$wanted" ]; then
    mkdir -p "$(dirname "$containerd_proxy")"
    printf '%s\n' "$wanted" >"$containerd_proxy"
  else
    rm -f "$containerd_proxy"
  fi
  run systemctl daemon-reload
}
