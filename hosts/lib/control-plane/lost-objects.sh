# shellcheck shell=bash
# Reads all objects from the temporary API server, and finds the objects and fields that another version does not serve.
# Only names are kept: no value of a field is written to a file.

[[ -v lib_lost_objects ]] && return
readonly lib_lost_objects=1
. "$STEP_LIB/control-plane/temporary-api-server.sh"

# The field managers of Kubernetes' own programs. Any other one counts as a user.
readonly own_managers='^(kube-(apiserver|controller-manager|scheduler|proxy)|kubelet|kubeadm|clusterrole-aggregation-controller|api-priority-and-fairness-config-.*)$'

# Prints "RESOURCE[.GROUP] PATH" for each version of each stored resource, the preferred version first. Others cannot be watched.
# Source: https://kubernetes.io/docs/concepts/overview/kubernetes-api/#aggregated-discovery
served_resources() {
  local root
  for root in /api /apis; do
    # shellcheck disable=SC2016  # variables of the template
    query_temporary_api "$root" '{{range .items}}{{$group := .metadata.name}}{{range .versions}}{{$version := .version}}{{range .resources}}{{$name := .resource}}
      {{- range .verbs}}{{if eq . "watch"}}{{$name}}{{with $group}}.{{.}}{{end}} '"$root"'{{with $group}}/{{.}}{{end}}/{{$version}}/{{$name}}{{"\n"}}{{end}}{{end}}{{end}}{{end}}{{end}}' \
      --header 'Accept: application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList' || return 1
  done
}

# read_objects RESOURCE PATH: prints the lines of describe_objects. Returns 4 if the path is not served, and 1 after another failure.
read_objects() {
  local next='' version=${2#/api*/}
  while true; do
    : >"$test_folder/headers"
    if ! ask_temporary_api "$2?pretty=true&limit=250&continue=$next" --dump-header "$test_folder/headers" 2>>"$STEP_LOG" | describe_objects "$1" "${version%/*}"; then
      if grep -q '^HTTP/[0-9.]* 404' "$test_folder/headers"; then return 4; else return 1; fi
    fi
    next=$(<"$test_folder/continue")
    [ -n "$next" ] || return 0
  done
}

# describe_objects RESOURCE API-VERSION: reads a list as indented JSON, and prints "FIELDS<tab>OWNED<tab>NAME" for each object.
# FIELDS are its paths, without the indices of lists. OWNED are those that users have written, or "*" if that could be any.
# Events count as those of Kubernetes, because they expire anyway.
# Source: https://kubernetes.io/docs/reference/using-api/server-side-apply/#field-management
describe_objects() {
  awk -v resource="$1" -v version="$2" -v own="$own_managers" -v next_page="$test_folder/continue" -v errors="$STEP_LOG" '
    function plain(text) { gsub(/[\\" ]/, "_", text); return text }
    function end_entry() {
      if (entry["manager"] !~ own && entry["subresource"] != "status") owned = owned (entry["apiVersion"] == version ? leaves : " *")
      leaves = ""; entries++; split("", entry)
    }
    function end_object() {
      if (!entries) owned = " *"
      if (resource ~ /^events(\.events\.k8s\.io)?$/) owned = ""
      print "\t" owned "\t" resource "/" (namespace == "" ? "" : namespace "/") plain(name)
      owned = namespace = ""; entries = 0; split("", seen)
    }
    {
      line = $0; key = ""
      sub(/^ +/, "", line); sub(/,$/, "", line)
      if (line ~ /^[]}]$/) {
        if (--depth == 2 && in_items) end_object()
        else if (depth == 5 && at[6] == ".metadata.managedFields") end_entry()
        next
      }
      if (match(line, /^"([^"\\]|\\.)*": /)) { key = substr(line, 2, RLENGTH - 4); line = substr(line, RLENGTH + 1) }
      path = at[depth]
      if (depth == 1) {
        in_items = key == "items"; has_items += in_items
        if (key == "message") print resource ": " substr(line, 1, 300) >>errors
      } else if (!in_items) {
        if (key == "continue") token = substr(line, 2, length(line) - 2)
      } else if (depth > 6 && at[6] == ".metadata.managedFields") {
        if (key ~ /^f:/) path = path "." plain(substr(key, 3))
        if (line == "{}") leaves = leaves " " substr(path, 2) (key == "." ? ".." : "")
      } else if (depth == 6 && path == ".metadata.managedFields") {
        entry[key] = substr(line, 2, length(line) - 2); path = ""
      } else if (key != "") {
        path = path "." plain(key)
        if (path == ".metadata.name") name = substr(line, 2, length(line) - 2)
        if (path == ".metadata.namespace") namespace = substr(line, 2, length(line) - 2)
        if (line != "null" && !(path in seen)) { seen[path]; printf " %s", substr(path, 2) }
      }
      if (line ~ /^[[{]$/) at[++depth] = path
    }
    END { print token >next_page; exit !has_items || depth }'
}

sort_by_name() { sort --field-separator=$'\t' --key=3 --buffer-size=64M --temporary-directory="$test_folder"; }

# lost_between NEWER OLDER: compares two sorted files of describe_objects. Prints "user NAME" or "other NAME" for each object
# and each outermost field that only the first one has.
lost_between() {
  join -t $'\t' -j 3 -a 1 -o 0,1.1,1.2,2.1 "$1" "$2" | awk -F '\t' '
    function is_below(path, set) { while (sub(/\.[^.]*$/, "", path)) if (path in set) return 1; return 0 }
    function fill(set, words,   list, i) { split("", set); for (i = split(words, list, " "); i; i--) set[list[i]] }
    $4 == "" { print ($3 == "" ? "other" : "user"), $1; next }
    $2 != $4 {
      fill(lost, $2); fill(kept, $4); fill(owned, $3)
      for (field in kept) delete lost[field]
      for (field in lost) {
        if (is_below(field, lost)) continue
        is_owned = "*" in owned || field in owned || is_below(field, owned) || index($3, " " field ".")
        print (is_owned && field !~ /^(status|metadata\.managedFields)(\.|$)/ ? "user" : "other"), $1 ":" field
      }
    }'
}

# unreadable_objects FILE PATH: asks for each object of the file by itself, and prints the names of those that give an error.
unreadable_objects() {
  cut -f 3 "$1" | awk -F / -v base="$temporary_api_url${2%/*}" -v resource="${2##*/}" \
    '{ printf "url = \"%s%s/%s/%s\"\noutput = /dev/null\n", base, NF == 3 ? "/namespaces/" $2 : "", resource, $NF }' \
    | temporary_curl --config - --write-out '%{http_code}\n' 2>>"$STEP_LOG" | paste - <(cut -f 3 "$1") | sed -n 's/^5..\t//p'
}
