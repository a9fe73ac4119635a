#!/usr/bin/env bash
# share-versions.sh KUBERNETES_VERSION: gives the engine and the plugins the dependency versions of that Kubernetes
# release and of each other, so that Go compiles their common packages once. A person runs it after changing a version,
# a build never does.
set -euo pipefail

# These stay as new as the engine asks for. Kubernetes' API types and clients, which cost most, do not import them.
not_from_kubernetes='^(golang.org/x/(crypto|exp|mod|tools)|google.golang.org/(grpc|genproto)|go.opentelemetry.io|cel.dev|github.com/grpc-ecosystem)'
# The providers do not compile with the engine's versions of these.
not_from_engine='^github.com/(pulumi/|olekukonko/tablewriter)'

# Prints MODULE@VERSION for each requirement of a folder, unless it matches the exception.
required() {
  go mod edit -json "$1/go.mod" | jq -r '.Require[] | "\(.Path)@\(.Version)"' | grep -Ev "${2:-^$}"
}

# Prints the lines of the first list whose module is in the second. A module's first line counts.
common() {
  awk -F @ 'NR == FNR { known[$1]; next } $1 in known && !seen[$1]++' <(echo "$2") <(echo "$1")
}

# Kubernetes requires its staging modules as v0.0.0, which exists only through a replace line.
staging_replacements() {
  sed -n "s|^\(k8s.io/[^/]*\)@v0.0.0$|-replace=\1=\1@v0.${version#1.}|p"
}

# Go selects the highest version that any dependency asks for, so higher ones are excluded. A replace line would not do:
# the key of a compiled package contains the selected version, not its replacement.
follow() (
  local leading=$2 edits wanted differing
  cd "$1"
  mapfile -t edits < <(go mod edit -json | jq -r '.Exclude[]? | "-dropexclude=\(.Path)@\(.Version)"')
  while :; do
    wanted=$(common "$leading" "$(required .)")
    { staging_replacements <<<"$wanted" && xargs printf -- '-require=%s\n' <<<"$wanted"; } | xargs go mod edit "${edits[@]}"
    go mod tidy -e # tests of a dependency import API versions that Kubernetes has removed
    differing=$(common "$(required .)" "$leading" | grep -Fxv "$(common "$leading" "$leading")") || break
    mapfile -t edits < <(common "$differing" "$wanted" | sed 's/^/-exclude=/')
  done
  go list -e -deps ./... tool >/dev/null # fails if tidying has not finished
)

version=${1:?name the Kubernetes version, for example 1.37.2}
cd "$(dirname "$0")"
shared=$(required "../kubernetes/modules/kubernetes-$version" "$not_from_kubernetes")
follow engine "$shared"
shared+=$'\n'$(required engine "$not_from_engine")
follow bridge "$shared"
follow kubernetes-plugin "$shared"
follow ../command-plugin "$(required kubernetes-plugin)"
