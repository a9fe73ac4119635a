# shellcheck shell=bash
# Whether a certificate has expired. Without openssl, a sound one would seem expired or damaged, and be replaced.

[[ -v lib_expiry ]] && return
readonly lib_expiry=1
. "$STEP_LIB/core/say.sh"

require_openssl() {
  command -v openssl >/dev/null || die "openssl is missing on this host, so its certificates cannot be read" "install it, $then_repeat"
}

# is_unexpired FILE: fails also if the file has no certificate.
is_unexpired() { require_openssl && openssl x509 -in "$1" -noout -checkend 0 >/dev/null 2>&1; }
