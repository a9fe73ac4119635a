#!/usr/bin/env bash
# share-versions.sh KUBERNETES_VERSION: gives the engine, the plugins, CoreDNS, flannel, crictl, and the programs that tests
# deploy the dependency versions of that Kubernetes release and of each other, so that Go compiles their common packages
# once. A person runs it after changing a version, a build never does.
set -euo pipefail

# These stay as new as the engine asks for. Kubernetes' API types and clients, which cost most, do not import them.
not_from_kubernetes='^(golang.org/x/(crypto|exp|mod|tools)|google.golang.org/(grpc|genproto)|go.opentelemetry.io|cel.dev|github.com/grpc-ecosystem)'
# The providers do not compile with the engine's versions of these.
not_from_engine='^github.com/(pulumi/|olekukonko/tablewriter)'
# CoreDNS's own server. kubeadm has an old one, only to read a Corefile.
not_for_bundle='^github.com/coredns/'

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

# require_imports PACKAGE...: go.mod names only the modules that the source of its own module needs, so it gets some for a moment.
require_imports() (
  trap 'rm -f imports.go' EXIT
  imports=$(go list -mod=mod -f 'import _ "{{.ImportPath}}"' "$@")
  printf 'package wrapper\n%s\n' "$imports" >imports.go
  go list -mod=mod -e -deps . >/dev/null # a program is no importable package
)

# Go selects the highest version that any dependency asks for, so higher ones are excluded. A replace line would not do:
# the key of a compiled package contains the selected version, not its replacement.
# follow FOLDER VERSIONS [PACKAGE...]: a wrapper module has no source to tidy by, so its packages are named.
follow() (
  local leading=$2 edits wanted differing
  cd "$1"
  shift 2
  mapfile -t edits < <(go mod edit -json | jq -r '.Exclude[]? | "-dropexclude=\(.Path)@\(.Version)"')
  while :; do
    wanted=$(common "$leading" "$(required .)")
    { staging_replacements <<<"$wanted" && xargs printf -- '-require=%s\n' <<<"$wanted"; } | xargs go mod edit "${edits[@]}"
    if (($# > 0)); then
      require_imports "$@"
    else
      go mod tidy -e # tests of a dependency import API versions that Kubernetes has removed
    fi
    differing=$(common "$(required .)" "$leading" | grep -Fxv "$(common "$leading" "$leading")") || break
    mapfile -t edits < <(common "$differing" "$wanted" | sed 's/^/-exclude=/')
  done
  (($# > 0)) || go list -e -deps ./... tool >/dev/null # fails if tidying has not finished
)

newest() { printf '%s\n' "$wrappers/$1"-* | sort --version-sort | tail -n 1; }

version=${1:?name the Kubernetes version, for example 1.37.2}
cd "$(dirname "$0")"
wrappers=../kubernetes/modules
shared=$(required "$wrappers/kubernetes-$version" "$not_from_kubernetes")
follow ../database/module "$shared" github.com/cloudnative-pg/cloudnative-pg/cmd/manager github.com/rancher/local-path-provisioner
follow engine "$shared"
shared+=$'\n'$(required engine "$not_from_engine")
follow bridge "$shared"
follow kubernetes-plugin "$shared"
follow ../velero/module "$shared" \
  github.com/vmware-tanzu/velero{/cmd/velero{,-restore-helper},-plugin-for-aws/{velero-plugin-for-aws,hack/cp-plugin}}
follow ../command-plugin "$(required kubernetes-plugin)"

shared=$(required "$wrappers/kubernetes-$version" "$not_for_bundle")
follow "$wrappers/coredns-$(jq -r .coredns "../kubernetes/releases/$version.json")" "$shared" github.com/coredns/coredns
follow ../cloudController "$shared" .
follow "$(newest cri-tools)" "$shared" sigs.k8s.io/cri-tools/cmd/crictl
follow "$(newest flannel)" "$shared" \
  github.com/flannel-io/flannel/pkg/{ipmatch,subnet/...,trafficmngr/...,backend/{vxlan,wireguard}}
