# shellcheck shell=bash
# Settings of containerd on a used host with which its Node would be Ready, but its pods would not run.
# FILE is the output of `containerd config dump`, or the settings of kubeadm-ha.
# Source: containerd 2.3.7, internal/cri/config/config.go (ValidateRuntimeConfig); internal/cri/server/runtime_config_linux.go

[[ -v lib_containerd_corrections ]] && return
readonly lib_containerd_corrections=1

# Where the packages, the bundle and the network add-ons put their files.
readonly cni_programs=/opt/cni/bin cni_settings=/etc/cni/net.d

# runtime_corrections HOST-FILE OWN-FILE: prints the settings that the host needs, in the form of runtime_settings.
runtime_corrections() {
  local of_host own
  of_host=$(runtime_settings "$1") own=$(runtime_settings "$2")
  cni_corrections "$of_host" "$own"
  cgroup_corrections "$of_host" "$own"
}

# runtime_settings FILE: prints the tables of the plugin that runs pods as dotted keys, such as "cni.conf_dir = '…'".
runtime_settings() {
  awk '{ sub(/^ +/, "") }
    /^\[/ { table = substr($0, 1, length($0) - 1); inside = sub(/^\[plugins\..io\.containerd\.cri\.v1\.runtime.\./, "", table); next }
    inside && NF { print table "." $0 }' "$1"
}

# runtime_value SETTINGS KEY
runtime_value() { key="$2 = " awk 'index($0, ENVIRON["key"]) == 1 { print substr($0, length(ENVIRON["key"]) + 1) }' <<<"$1"; }

cni_corrections() {
  local one list folders
  one=$(runtime_value "$1" cni.bin_dir) list=$(runtime_value "$1" cni.bin_dirs)
  if [ "$one" = "''" ]; then folders=${list//[][]/}; else folders=$one; fi
  if [[ -n $one && ! $folders =~ \'$cni_programs/?\' ]]; then
    if [ -z "$list" ]; then # containerd 2.0 has a single folder
      echo "cni.bin_dir = '$cni_programs'"
    else
      # The host's folders stay, for its other plugins. Beside a bin_dir of the stack, containerd accepts only the default list.
      [ -z "$(runtime_value "$2" cni.bin_dir)" ] || folders=''
      printf '%s\n' "cni.bin_dir = ''" "cni.bin_dirs = ['$cni_programs'${folders:+, $folders}]"
    fi
  fi
  [[ $(runtime_value "$1" cni.conf_dir) =~ ^(\'$cni_settings/?\')?$ ]] || echo "cni.conf_dir = '$cni_settings'"
}

# kubelet has one cgroup driver, that of the default runtime, and NVIDIA's and others are runc under another name. With its type, a
# runtime stays valid if the file that defined it is removed.
cgroup_corrections() {
  local runtime type="runtime_type = 'io.containerd.runc.v2'"
  [ "$(runtime_value "$2" containerd.runtimes.runc.options.SystemdCgroup)" = true ] || return 0
  sed -n "s/\.$type$//p" <<<"$1" | while read -r runtime; do
    [[ $runtime == containerd.runtimes.runc || $(runtime_value "$1" "$runtime.options.SystemdCgroup") == true ]] \
      || printf '%s\n' "$runtime.$type" "$runtime.options.SystemdCgroup = true"
  done
}
