# shellcheck shell=bash
# The way back from an upgrade that has stopped. Kubernetes does not support the downgrade of a cluster, but API servers
# of two minor versions can run beside each other. So a master can return to the version that another one still runs.
# Source: https://kubernetes.io/releases/version-skew-policy/

[[ -v lib_way_back ]] && return
readonly lib_way_back=1
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/version.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/packages/node-upgrade.sh"

can_go_back() { has_joined && { is_taken_back || { goes_back && another_master_is_older; }; }; }

# Checks whether an upgrade has stopped before it replaced anything, and the configuration has the previous version again.
is_taken_back() {
  upgrade_begun && [ "$(begun_version)" != "$KUBERNETES_VERSION" ] && [ "$(installed_version)" = "$KUBERNETES_VERSION" ] \
    && grep -qs "image: .*:v$KUBERNETES_VERSION\$" /etc/kubernetes/manifests/kube-apiserver.yaml
}

# Prints a line if the upgrade to another version has begun on this master and has not ended. If the engine was killed
# meanwhile, Pulumi's state has the previous inputs of its step `maintain`, which would not run again. So this line is
# passed to that step (components/nodes/joiningMaster.ts). The time makes it differ from that of an earlier way back.
report_reversal() {
  if upgrade_begun && [ "$(begun_version)" != "$KUBERNETES_VERSION" ]; then echo "reversed=$(date --utc +%FT%TZ)"; fi
}

# Checks whether the configured version is older than this master's, or than that of an interrupted upgrade.
goes_back() {
  local newest
  newest=$({
    installed_version
    if upgrade_begun; then cut -d' ' -f1,2 "$upgrade_marker" | tr ' ' '\n'; fi
  } | newest_version)
  is_way_back "$newest" "$KUBERNETES_VERSION"
}

# Called before a step receives an identity, so it uses the administrator's kubeconfig on this host.
another_master_is_older() {
  local masters
  masters=$(kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=30s get nodes --selector node-role.kubernetes.io/control-plane \
    --output 'jsonpath={range .items[*]}{.metadata.name} {.status.nodeInfo.kubeletVersion}{"\n"}{end}' 2>>"$STEP_LOG") || return 1
  grep -v "^$NODE_NAME " <<<"$masters" | grep -q " v$KUBERNETES_VERSION\$"
}
