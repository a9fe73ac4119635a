# shellcheck shell=bash
# Checks that this host reaches the sources of its downloads, through the proxy if there is one.
# Needs lib/core/finding.sh, lib/core/proxy.sh, lib/node/registry-cas.sh, and `repository_urls` of the package manager.

check_sources() {
  local url registry needed=''
  if ! command -v curl >/dev/null; then
    finding yellow "curl is not installed, so the sources of downloads were not checked"
    return
  fi
  for url in $(package_sources); do
    check_source red "$url" "if a private CA has issued it, add that CA to this host's CAs; also check the host's clock"
  done
  if [ "$PACKAGES" != bundle ] && [ "$ROLE" != etcd ]; then
    needed=${IMAGE_REPOSITORY:-registry.k8s.io}
    needed=${needed%%/*}
    check_registry red "$needed"
  fi
  while read -r registry; do
    [ "$registry" = "$needed" ] || check_registry yellow "$registry"
  done < <(registries_with_ca)
}

package_sources() { if [ "$PACKAGES" = bundle ]; then echo "$BUNDLE_URL/SHA256SUMS"; else repository_urls; fi; }

# check_registry COLOR REGISTRY: trusts the CAs that containerd will have after the next `pulumi up`.
check_registry() {
  local file cas=${STEP_LOG%/*}/registry-cas.crt advice="if a private CA has issued it, set that CA for '$2' under 'containerd.registryCas'"
  registry_ca "$2" >"$cas"
  if [ -s "$cas" ]; then advice="check that the certificate is for this name, and that 'containerd.registryCas' has its CA"; fi
  for file in "$(folder_of_registry "$usual_registry_folder" "$2")"/*.crt; do
    [[ ! -f $file || $file == */"$registry_ca_name" ]] || awk 1 "$file" >>"$cas"
  done
  check_source "$1" "https://$2/v2/" "$advice; also check the host's clock" "$cas"
}

# check_source COLOR URL ADVICE_FOR_CERTIFICATE [CAS]: the CAs in that file are trusted in addition to the host's.
check_source() {
  local said status=0
  said=$(ask_source "$2") || status=$?
  if is_certificate_error "$status" && [ -s "${4:-}" ]; then
    status=0
    said=$(ask_source "$2" --cacert "$4") || status=$?
  fi
  if is_certificate_error "$status"; then
    finding "$1" "the certificate of $2 is not accepted: $(sed -n 's/^curl: ([0-9]*) //p' <<<"$said" | head -n 1)" "$3"
  elif [ "$status" != 0 ]; then
    finding "$1" "$2 does not answer" "check the name resolution, the firewall and the proxy ('proxy' in the configuration) of this host"
  fi
}

ask_source() { with_proxy curl --silent --show-error --location --max-time 15 --output /dev/null "$@" 2>&1; }

# Source: curl(1), EXIT CODES. Before version 7.62, a certificate for another name was 51.
is_certificate_error() { [[ $1 == 60 || $1 == 51 ]]; }
