# shellcheck shell=bash
# Makes crictl, ctr and kubectl those of this node, with its containerd and without the settings of the host or the login. k3s
# puts links of these names into /usr/local/bin, where they hide the programs of packages. So do copies that a user has downloaded.
# Also keeps the login's settings from curl.

[[ -v lib_own_tools ]] && return
readonly lib_own_tools=1

# use_own_tools FOLDER: for this script and all that it starts. The folder is for settings and links, and only root may write to it.
# Sources: the options in `crictl --help` and `ctr --help`; https://kubernetes.io/docs/reference/kubectl/kuberc/
use_own_tools() {
  unset "${!KUBECTL_@}" CONTAINERD_{NAMESPACE,SNAPSHOTTER} CRI_CONFIG_FILE
  export CONTAINERD_ADDRESS=/run/containerd/containerd.sock
  export CONTAINER_RUNTIME_ENDPOINT=unix://$CONTAINERD_ADDRESS IMAGE_SERVICE_ENDPOINT=unix://$CONTAINERD_ADDRESS
  # That file does not exist. Without the variable, even `kubectl --local` would read ~/.kube/config.
  export KUBECONFIG=$1/no-kubeconfig KUBERC=off
  export OWN_TOOLS=$1 PATH=$1:$PATH
  # By default, crictl gives a busy containerd only 2 s. On a full disk, the host's file has to do.
  if { mkdir -p "$1" && echo 'timeout: 30' >"$1/crictl.yaml"; } 2>/dev/null; then export CRI_CONFIG_FILE=$1/crictl.yaml; fi
  # curl reads only the first .curlrc that it finds. Source: curl(1), --config
  if touch "$1/.curlrc" 2>/dev/null; then export CURL_HOME=$1; fi
  link_own_tools
}

# Links the programs that others hide. Call it again after an installation.
link_own_tools() {
  local name own
  for name in ${OWN_TOOLS:+crictl ctr kubectl}; do
    if own=$(own_tool "$name") && [ "$own" != "$(first_on_path "$name")" ]; then
      ln -sfT "$own" "$OWN_TOOLS/$name" || true
    elif [ -L "$OWN_TOOLS/$name" ]; then
      rm -f "$OWN_TOOLS/$name"
    fi
  done
  hash -r
}

# own_tool NAME: prints the path of the program that was installed with containerd or kubelet, or else of any that does not belong
# to another distribution. Fails if there is none.
own_tool() {
  local service=kubelet path folder
  if [ "$1" = ctr ]; then service=containerd; fi
  path=$(first_on_path "$service") || true
  for folder in ${path%/*} ${PATH//:/ }; do
    [[ $folder != "${OWN_TOOLS:-}" && -x $folder/$1 ]] || continue
    [[ -L $folder/$1 && $(readlink -f "$folder/$1") == @(*/k3s|*/k0s|*/rancher/*) ]] || {
      echo "$folder/$1"
      return
    }
  done
  return 1
}

# first_on_path NAME: prints the program that the host would run without our links.
first_on_path() { PATH=${PATH#"${OWN_TOOLS:-}":} type -P "$1"; }
