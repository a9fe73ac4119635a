# shellcheck shell=bash
# The arguments with which systemd starts kubelet, from its unit, drop-ins and environment files, and whether a kubelet accepts them.
# Source: systemd.service(5), Command lines; systemd.exec(5), Environment

[[ -v lib_kubelet_service ]] && return
readonly lib_kubelet_service=1
. "$STEP_LIB/core/environment-file.sh"
. "$STEP_LIB/core/record.sh"

# Prints lines "PROPERTY=VALUE".
kubelet_unit() { timeout 10 systemctl show --property ExecStart,Environment,EnvironmentFiles,FragmentPath,DropInPaths kubelet 2>>"$STEP_LOG"; }

# environment_files_of UNIT: a name may be a pattern.
environment_files_of() {
  local pattern
  sed -n 's/^EnvironmentFiles=\(.*\) (ignore_errors=[a-z]*)$/\1/p' <<<"$1" | while read -r pattern; do
    compgen -G "$pattern" | sort || true
  done
}

# arguments_of UNIT [SED-SCRIPT]: prints one argument in each line. The script changes the lines "NAME=VALUE" of the environment
# files, whose variables replace those of the unit.
arguments_of() {
  local file
  environment_files_of "$1" | while read -r file; do variables_in "$file"; done | sed "${2:-}" | awk -v single="'" '
    function unquote(text, words,    count, i, c, quote, is_open) {
      for (i = 1; i <= length(text); i++) {
        c = substr(text, i, 1)
        if (quote == "" && c ~ /[ \t\r]/) { is_open = 0; continue }
        if (!is_open) { words[++count] = ""; is_open = 1 }
        if (c == "\\") words[count] = words[count] substr(text, ++i, 1)
        else if (c == quote) quote = ""
        else if (quote == "" && (c == "\"" || c == single)) quote = c
        else words[count] = words[count] c
      }
      return count
    }
    function assign(text) { variable[substr(text, 1, index(text, "=") - 1)] = substr(text, index(text, "=") + 1) }
    function print_expanded(word,    words, count, i, done) {
      if (word ~ /^[$][A-Za-z_]/) {
        count = unquote(variable[substr(word, 2)], words)
        for (i = 1; i <= count; i++) print words[i]
        return
      }
      while (match(word, /[$][{][A-Za-z0-9_]+[}]/)) {
        done = done substr(word, 1, RSTART - 1) variable[substr(word, RSTART + 2, RLENGTH - 3)]
        word = substr(word, RSTART + RLENGTH)
      }
      print done word
    }
    FILENAME != ARGV[1] { assign($0); next }
    sub(/^Environment=/, "") { gsub(/\\[nt]/, " "); count = unquote($0, words); for (i = 1; i <= count; i++) assign(words[i]); next }
    sub(/^ExecStart=.* ; argv\[\]=/, "") { sub(/ ; ignore_errors=.*/, ""); command = $0 }
    END {
      count = split(command, words, " ")
      for (i = 1; i <= count && words[i] !~ /(^|\/)kubelet$/; i++) continue
      while (++i <= count) {
        word = words[i]
        # systemctl shows a value with spaces without its quotes.
        while (word ~ /^-.*=/ && i < count && words[i + 1] !~ /^[-$]/) word = word " " words[++i]
        print_expanded(word)
      }
    }' <(echo "$1") -
}

# rejection_by PROGRAM ARGUMENTS: prints the error of this kubelet if it would not start with them. Neither call runs a kubelet:
# it checks feature gates after --version, but before it reads its configuration file, which cannot exist.
# Source: Kubernetes, cmd/kubelet/app/server.go (NewKubeletCommand), 1.31 to 1.37
rejection_by() {
  local words no_file=/dev/null/kubeadm-ha all=() gates=()
  [ -z "$2" ] || mapfile -t all <<<"$2"
  if words=$("$1" --version "${all[@]}" 2>&1); then
    mapfile -t gates < <(values_of feature-gates "$2")
    [ "${#gates[@]}" != 0 ] || return 0
    words=$("$1" --config="$no_file" "${gates[@]/#/--feature-gates=}" 2>&1) || true
    [[ $words != *"$no_file"* ]] || return 0
  fi
  tail -n 1 <<<"${words:-it ends without a message}" | sed -E 's/.* err="(.*)"$/\1/; s/\\"/"/g; s/\t/ /g' | cut -c 1-300
}

# values_of NAME ARGUMENTS
values_of() { sed -n -e "s/^--$1=//p" -e "/^--$1\$/{n;p}" <<<"$2"; }

# argument_in ERROR: prints the argument or feature gate that kubelet's error names, if there is one.
argument_in() { grep -oE -- '--[a-z][a-z0-9_-]+|\b([A-Z]+[a-z0-9]+){2,}[A-Z]*\b' <<<"$1" | sed -n 1p || true; }

# files_with_argument UNIT ERROR: prints the files that have it.
files_with_argument() {
  local name file
  name=$(argument_in "$2")
  [ -n "$name" ] || return 0
  while read -r file; do
    if grep -qsE -- "^[^#;]*$name([^a-zA-Z0-9-]|\$)" "$file"; then echo "$file"; fi
  done < <(environment_files_of "$1" && sed -En 's/^(FragmentPath|DropInPaths)=//p' <<<"$1" | tr ' ' '\n')
}

# how_to_remove_argument UNIT ERROR
how_to_remove_argument() {
  local name file files accept=''
  name=$(argument_in "$2")
  mapfile -t files < <(files_with_argument "$1" "$2")
  for file in "${files[@]}"; do
    # Otherwise, a repair would bring it back.
    if grep -qsF -- "$name" "$recorded_files$file"; then accept=" and '/usr/local/lib/kubeadm-ha/step accept-changes </dev/null'"; fi
  done
  if [ "${#files[@]}" = 0 ]; then
    echo "remove it from the file that 'systemctl cat kubelet' on this host shows, and run 'systemctl daemon-reload' there"
  else
    echo "remove $name from ${files[*]} on this host, and run 'systemctl daemon-reload'$accept there"
  fi
}

# allows_swap ARGUMENTS: an argument outranks the configuration files.
allows_swap() {
  local argument files=()
  argument=$(grep -E -- '^--fail-swap-on(=|$)' <<<"$1" | tail -n 1) || true
  if [ -n "$argument" ]; then
    [[ ${argument,,} =~ =(false|f|0)$ ]]
    return
  fi
  mapfile -t files < <(values_of config "$1" && values_of config-dir "$1")
  grep -rqsE '^[^#]*failSwapOn"?: *false' "${files[@]}" /dev/null
}
