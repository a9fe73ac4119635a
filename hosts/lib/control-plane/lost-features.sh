# shellcheck shell=bash
# Finds the features of users' workloads that the temporary API server has switched off. It still serves their stored fields, and
# drops or refuses them only in new objects, such as the next pod.
# Source: kubernetes/kubernetes, dropDisabledFields in pkg/api/pod/util.go

[[ -v lib_lost_features ]] && return
readonly lib_lost_features=1
. "$STEP_LIB/control-plane/lost-objects.sh"

is_workload() { [[ $1 == @(pods|@(daemonsets|deployments|replicasets|statefulsets).apps|?(cron)jobs.batch|horizontalpodautoscalers.autoscaling) ]]; }

# lost_features FILE PATH: prints lines like those of lost_between, for a sorted file of describe_objects.
lost_features() {
  local object
  awk -F '\t' '$2 != ""' "$1" >"$test_folder/stored"
  while IFS= read -r object; do
    describe_created "$object" "$2" || return 1
  done <"$test_folder/stored" >"$test_folder/created"
  lost_between "$test_folder"/{stored,created} | sed -n '/^[^:]*$/p; /^[^:]*:spec\./p'
}

# describe_created LINE PATH: creates a copy of that object with dryRun, and prints its line. Prints nothing if it is invalid.
# A Job's copy can keep its selector only as a manual one.
describe_created() {
  local name=${1##*$'\t'} namespace collection copy answer code defaults=''
  namespace=${name#*/}
  collection=${2%/*}/namespaces/${namespace%/*}/${2##*/}
  copy=$(ask_temporary_api "$collection/${name##*/}?pretty=true" --fail 2>>"$STEP_LOG" \
    | sed -e '/^  "metadata": {$/,/^  },$/c "metadata": {"name": "kubeadm-ha-rehearsal"},' -e 's/^\(    "manualSelector": \)false/\1true/') || return 1
  # A pod or Job that has ended needs no feature. No pod can be created with the containers of `kubectl debug`.
  if [[ $copy =~ $'\n'\ {4}\"(phase\":\ \"(Succeeded|Failed)|ephemeralContainers)\" || ($name == jobs.* && $copy =~ $'\n'\ {8}\"type\":\ \"(Complete|Failed)\") ]]; then
    printf '%s\n' "$1"
    return
  fi
  answer=$(printf %s "$copy" | ask_temporary_api "$collection?dryRun=All&pretty=true" --header 'Content-Type: application/json' \
    --data-binary @- --write-out '\n%{http_code}' 2>>"$STEP_LOG") || return 1
  code=${answer##*$'\n'}
  # Since 1.37, each StatefulSet gets this value, which is also how the versions without the field behave.
  if [[ $name == statefulsets.* && $copy =~ \"maxUnavailable\":\ 1,?$'\n' ]]; then defaults=' spec.updateStrategy.rollingUpdate.maxUnavailable'; fi
  [ "$code" = 201 ] || log_line "a copy of $name gets the status $code$(printf %s "$answer" | sed -n 's/^ *"field": "\(.*\)",\?$/, for \1/p' | tr -d '\n')"
  case $code in
    201)
      printf '{\n"items": [\n%s\n]\n}\n' "${answer%$'\n'*}" | grep . | describe_objects '' '' \
        | awk -F '\t' -v rest="$defaults\t\t$name" '{ print $1 rest }'
      ;;
    422) ;;
    403 | 404) printf '%s\n' "$1" ;; # a full quota, or a namespace that goes or has gone, says nothing of features
    *) return 1 ;;
  esac
}
