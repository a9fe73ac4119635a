# shellcheck shell=bash
# The index of a bundle that has a folder for each architecture: a SHA256SUMS with a line for each ARCH/SHA256SUMS. The
# SHA256SUMS of a flat bundle lists the programs themselves.

[[ -v lib_bundle_index ]] && return
readonly lib_bundle_index=1
. "$STEP_LIB/core/finding.sh"

host_architecture() { uname -m | sed 's/^x86_64$/amd64/; s/^aarch64$/arm64/'; }

# index_in SUMS: prints the lines "ARCH DIGEST" for this text of a SHA256SUMS, or nothing for a flat bundle.
index_in() {
  grep -q '^[0-9a-f]\{64\} [ *]\(\./\)\?bin/' <<<"$1" \
    || sed -n 's,^\([0-9a-f]\{64\}\) [ *]\(\./\)\?\([a-z0-9]\+\)/SHA256SUMS$,\3 \1,p' <<<"$1"
}

# own_digest_in INDEX: prints the digest for this host's architecture, if there is one.
own_digest_in() { sed -n "s/^$(host_architecture) //p" <<<"$1"; }

# missing_architecture ARCHITECTURES: prints the finding for a bundle that has only these, one at the start of each line.
missing_architecture() {
  local own advice="use 'packages: { source: apt }'; bundles exist only for amd64 and arm64"
  own=$(host_architecture)
  if [[ $own == amd64 || $own == arm64 ]]; then
    advice="run 'npx kubeadm-ha bundle $KUBERNETES_VERSION' with '--arch $own' too, copy the result to $BUNDLE_URL, and set the new packages.sha256"
  fi
  finding red "the bundle is for $(cut -d' ' -f1 <<<"$1" | paste -sd ' ' | sed 's/ / and /g'), and this host is $own" "$advice"
}
