# shellcheck shell=bash
# Objects in the bucket for snapshots. Needs the S3_* settings, and those of the proxy. An object's NAME is its key without
# $S3_PREFIX.
# Source: https://docs.aws.amazon.com/AmazonS3/latest/API/API_Operations_Amazon_Simple_Storage_Service.html

[[ -v lib_s3 ]] && return
readonly lib_s3=1
. "$STEP_LIB/core/proxy.sh"
. "$STEP_LIB/core/say.sh"
. "$STEP_LIB/core/version.sh"

# curl signs requests for S3 correctly from this version on.
readonly oldest_curl=7.88.0
# Of the last request.
readonly s3_answer=/run/kubeadm-ha/s3-answer s3_headers=/run/kubeadm-ha/s3-headers s3_errors=/run/kubeadm-ha/s3-errors
# In bytes. AWS takes 5 GB at most in one request. A part is copied, and fits into the reserve of `needed_space`.
largest_upload=$((4096 * 1048576)) part_size=$((64 * 1048576))
# A transfer takes as long as the snapshot is large, so only a standstill ends it.
standstill_seconds=300

refuse_old_curl() {
  local version
  version=$(curl --version | sed -n '1s/^curl \([0-9.]*\).*/\1/p')
  is_at_least "$version" "$oldest_curl" || die "curl $version on this host cannot sign requests for S3" "install curl $oldest_curl or newer"
}

# s3 FAILURE METHOD PATH [FILE]: sends a signed request, and ends the step unless it was carried out. GET writes to FILE,
# other methods send it. The credentials are not in the command line. Older curl needs a sorted query, with "=" in each part.
s3() {
  local output=$s3_answer sent=/dev/null body=() http_status
  if [ "$2" = GET ]; then
    output=${4:-$output}
  elif [ -n "${4:-}" ]; then
    sent=$4 body=(--upload-file "$4" --header "Content-MD5: $(content_md5 "$4")") # Object Lock needs it
  fi
  mkdir -p "${s3_answer%/*}"
  : >"$output"
  : >"$s3_headers"
  # Only with --output does a retry discard what the failed attempt has written.
  http_status=$(with_proxy curl --silent --show-error --connect-timeout 10 --retry 3 --retry-all-errors \
    --speed-limit 1 --speed-time "$standstill_seconds" \
    --request "$2" "${body[@]}" --output "$output" --dump-header "$s3_headers" --write-out '%{http_code}' \
    --header "x-amz-content-sha256: $(sha256sum <"$sent" | cut -d' ' -f1)" \
    --config <(printf 'user = "%s:%s"\naws-sigv4 = "aws:amz:%s:s3"\n' "$S3_ACCESS_KEY" "$S3_SECRET_KEY" "$S3_REGION") \
    "$S3_ENDPOINT/$S3_BUCKET$3" 2>"$s3_errors") \
    || s3_die "$1" "$(tail -n 1 "$s3_errors")" "check snapshots.s3.endpoint, the proxy, and this host's network"
  # The end of an upload in parts can fail after its status was sent.
  if [[ $http_status != 2?? ]] || { [ "$2" = POST ] && grep -q '<Error>' "$output"; }; then s3_refused "$1" "$http_status" "$output"; fi
}

# s3_refused FAILURE STATUS ANSWER_FILE
s3_refused() {
  local code message region location advice='check snapshots.s3, the secret s3SecretAccessKey, and the rights of the access key'
  code=$(s3_element Code "$3") message=$(s3_element Message "$3")
  region=$(s3_header x-amz-bucket-region) location=$(s3_header location)
  region=${region:-$(s3_element Region "$3")}
  if [ -n "$region" ] && [[ $region != "$S3_REGION" || $2 == 3?? ]]; then
    advice="the bucket is in the region $region: set snapshots.s3.region and snapshots.s3.endpoint for it"
  elif [[ $2 == 3?? ]]; then
    advice="the server redirects${location:+ to $location}: set snapshots.s3.endpoint to the server that has the bucket"
  elif [[ $2 != 4?? ]]; then
    advice='check the S3 service'
  fi
  s3_die "$1" "${code:-HTTP status $2}${message:+: $message}" "$advice"
}

# s3_die FAILURE REASON ADVICE
s3_die() { die "$1 at $S3_ENDPOINT, bucket $S3_BUCKET: $2" "$3; then try again ('pulumi up' applies changed settings)"; }

# s3_element TAG FILE: prints the text of the last such element.
s3_element() { sed -n "s|.*<$1>\([^<]*\)</$1>.*|\1|p" "$2" | tail -n 1; }

s3_header() { tr -d '\r' <"$s3_headers" | sed -n "s/^$1: *//Ip" | tail -n 1; }

content_md5() { printf '%b' "$(md5sum <"$1" | sed -e 's/ .*//' -e 's/../\\x&/g')" | base64; }

# Encodes a value for a URL, in the one way that signatures allow.
url_encoded() {
  local index byte
  for ((index = 0; index < ${#1}; index++)); do
    byte=${1:index:1}
    if [[ $byte == [A-Za-z0-9._~-] ]]; then printf %s "$byte"; else printf %%%02X "'$byte"; fi
  done
}

object_path() { url_encoded "/$S3_PREFIX$1" | sed 's|%2F|/|g'; }

# list_objects FAILURE: prints "TIME SIZE NAME" of each object with the prefix.
list_objects() {
  local last='' previous
  while true; do
    s3 "$1" GET "?list-type=2&prefix=$(url_encoded "$S3_PREFIX")${last:+&start-after=$(url_encoded "$last")}"
    grep -q '<ListBucket' "$s3_answer" || s3_die "$1" "the answer is no list of objects" "check snapshots.s3.endpoint and the proxy"
    parse_object_list <"$s3_answer"
    grep -q '<IsTruncated>true' "$s3_answer" || return 0
    previous=$last last=$(s3_element Key "$s3_answer")
    [[ -n $last && $last != "$previous" ]] || s3_die "$1" "the list does not continue" "check the S3 service"
  done
}

# Servers differ in the order of the elements.
parse_object_list() {
  awk -v RS='<Contents>' -v prefix="$S3_PREFIX" '
    function value(tag, text) {
      text = $0
      sub(".*<" tag ">", "", text)
      sub("</" tag ">.*", "", text)
      return text
    }
    NR > 1 && index(value("Key"), prefix) == 1 {
      print value("LastModified"), value("Size"), substr(value("Key"), length(prefix) + 1)
    }'
}

# store_object WHAT NAME FILE: succeeds only if the bucket lists the object and returns the same bytes. Reads them back
# into FILE, so that the disk needs no room for a second copy.
store_object() {
  local path digest objects
  path=$(object_path "$2") digest=$(sha256sum <"$3")
  if [ "$(stat --format %s "$3")" -le "$largest_upload" ]; then
    s3 "$1 cannot be stored" PUT "$path" "$3"
  else
    upload_in_parts "$1 cannot be stored" "$path" "$3"
  fi
  objects=$(list_objects "$1 cannot be listed" | cut -d' ' -f3-) || exit
  grep -qxF -e "$2" <<<"$objects" || s3_die "$1 cannot be stored" "the server has accepted $S3_PREFIX$2, but does not list it" \
    "check snapshots.s3.endpoint, and use a snapshots.s3.prefix without '//', './' or a leading '/'"
  s3 "$1 cannot be read back" GET "$path" "$3"
  if [ "$(sha256sum <"$3")" != "$digest" ]; then
    (s3 "$1 cannot be deleted" DELETE "$path") || true
    s3_die "$1 cannot be stored" "what was read back differs from what was sent" "check the S3 service and the proxy"
  fi
}

# upload_in_parts FAILURE PATH FILE
upload_in_parts() {
  local part=$3.part.tmp upload reason
  : >"$part"
  s3 "$1" POST "$2?uploads=" "$part"
  upload=uploadId=$(url_encoded "$(s3_element UploadId "$s3_answer")")
  if ! (send_parts "$@" "$upload" "$part"); then
    mapfile -t reason <"$STEP_REASON"
    (s3 "the parts cannot be deleted" DELETE "$2?$upload") || true
    die "${reason[@]}"
  fi
  rm -f "$part"
}

# send_parts FAILURE PATH FILE UPLOAD TEMPORARY_FILE
send_parts() {
  local size number parts=''
  size=$(stat --format %s "$3")
  for ((number = 1; (number - 1) * part_size < size; number++)); do
    run dd if="$3" of="$5" bs="$part_size" skip=$((number - 1)) count=1 iflag=fullblock status=none \
      || die "$1: $5 cannot be written" "free disk space on this host"
    s3 "$1" PUT "$2?partNumber=$number&$4" "$5"
    parts+="<Part><PartNumber>$number</PartNumber><ETag>$(s3_header etag)</ETag></Part>"
  done
  echo "<CompleteMultipartUpload>$parts</CompleteMultipartUpload>" >"$5"
  s3 "$1" POST "$2?$4" "$5"
}
