# shellcheck shell=bash
# The signing keys of apt's package sources.

[[ -v lib_apt_keys ]] && return
readonly lib_apt_keys=1
. "$STEP_LIB/core/proxy.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/packages/apt.sh"

# signed_entry KEY.new URL SUITE [COMPONENT…]: gives the key its final name, and prints the line for sources.list.
signed_entry() {
  local keyring=${1%.new}
  rm -f "$keyring".{asc,gpg}
  # apt recognizes armored and binary keys by the file extension.
  if grep -q 'BEGIN PGP' "$1"; then keyring=$keyring.asc; else keyring=$keyring.gpg; fi
  mv -f "$1" "$keyring"
  chmod 0644 "$keyring"
  echo "deb [signed-by=$keyring] ${*:2}"
}

key_of_list() { sed -En 's/^[^#]*signed-by(=|: *)(\/[^] ]*).*/\2/Ip' "$1" | sed -n 1p; }

# read_list LIST OPTION…: apt verifies the signatures. It reads no other list, because other repositories may be unreachable.
read_list() {
  apt_update -o Dir::Etc::sourcelist="$1" -o Dir::Etc::sourceparts=- -o APT::Get::List-Cleanup=0 -o APT::Update::Error-Mode=any "${@:2}"
}

# read_with_extended_key LIST OPTION…: repeats a read_list that has failed, for a list of kubeadm-ha. pkgs.k8s.io has one key, but a
# minor version publishes its extension only with its next release, if there ever is one. Source: kubernetes/release#3818
read_with_extended_key() {
  has_expired_key && [[ $1 == *-kubernetes.list && $KUBERNETES_KEY_URL =~ ^(.*/pkgs\.k8s\.io/core:/stable:/v1\.)([0-9]+)(/.*)$ ]] || return 1
  local front=${BASH_REMATCH[1]} minor=${BASH_REMATCH[2]} back=${BASH_REMATCH[3]} key fingerprint url
  key=$(key_of_list "$1")
  fingerprint=$(fingerprint_of "$key") || return 1
  while url=$front$((++minor))$back && try_download "$url" "$key.later" >>"$STEP_LOG"; do
    [ "$(fingerprint_of "$key.later")" = "$fingerprint" ] || continue
    log_line "takes the key $fingerprint from $url, because the copy for this minor version has expired"
    install -m 0644 "$key.later" "$key"
    if read_list "$@"; then
      rm "$key.later"
      return 0
    fi
  done
  return 1
}

# fingerprint_of FILE: of its first key, which must be armored and RSA. Hosts need not have gpg. Source: RFC 4880, 4.2.1 and 12.2
fingerprint_of() {
  local tag high low
  read -r tag high low < <(packets_of "$1" | od -An -tu1 -N3)
  [ "$tag" = 153 ] || return 1
  head -c $((3 + high * 256 + low)) < <(packets_of "$1") | sha1sum | cut -d' ' -f1
}

packets_of() { sed '/^-----END/,$d' "$1" | tr -d '\r' | grep -xE '[A-Za-z0-9+/]+=*' | base64 --decode; }

# try_download URL FILE: prints the URL and the reason if it fails.
try_download() {
  local said
  rm -f "$2"
  said=$(with_proxy timeout 30 /usr/lib/apt/apt-helper -o Acquire::Retries=0 -o Acquire::http::Timeout=15 download-file "$1" "$2" 2>&1) && return
  said=$(sed -n 's/^E: Failed to fetch [^ ]* *//p' <<<"$said")
  echo "$1 ${said:-no answer}"
  return 1
}
