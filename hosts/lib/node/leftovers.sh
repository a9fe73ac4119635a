# shellcheck shell=bash
# What a former cluster or another container engine has left on a new host.

[[ -v lib_leftovers ]] && return
readonly lib_leftovers=1
. "$STEP_LIB/core/finding.sh"
. "$STEP_LIB/node/foreign-files.sh"
. "$STEP_LIB/node/host-check.sh"
. "$STEP_LIB/node/identity.sh"
. "$STEP_LIB/node/network-addons.sh"
. "$STEP_LIB/node/swap.sh"

readonly or_reset="or set 'reset: true' on this host, which removes all that a former cluster left"

# What a reset removes. A node of another cluster has its own finding.
check_remains() {
  ! is_foreign || return 0
  check_former_files
  check_former_networks
  check_former_links
}

# kubeadm refuses most of these. With controller-manager.conf, a worker would count as a master.
# Source: Kubernetes 1.37.2, cmd/kubeadm/app: preflight/checks.go, phases/certs/certs.go, phases/kubeconfig/kubeconfig.go
check_former_files() {
  local file files=(bootstrap-kubelet.conf controller-manager.conf)
  if [ "$ROLE" = master ]; then files+=(manifests/kube-{controller-manager,scheduler}.yaml pki/apiserver.crt); else files+=(pki/ca.crt); fi
  for file in "${files[@]}"; do
    [ ! -e "/etc/kubernetes/$file" ] || is_ignored "fileavailable--etc-kubernetes-${file//\//-}" \
      || finding red "/etc/kubernetes/$file is left from another cluster" "remove it, $or_reset"
  done
}

# containerd uses only the first file. CNI_FILE is that of the add-on, and is not set with `cni: none`.
# Source: containerd/go-cni, opts.go (loadFromConfDir)
precedes_addon() { [[ -n ${CNI_FILE:-} && $1 =~ ^/etc/cni/net.d/([^/]+\.(conf|conflist|json))$ && ${BASH_REMATCH[1]} < $CNI_FILE ]]; }

# A reset puts back the files from before the host's last join. These would be refused again.
give_up_former_networks() {
  local file
  [ -e "$foreign_files" ] || return 0
  while read -r file; do precedes_addon "$file" || echo "$file"; done <"$foreign_files" >"$foreign_files.tmp"
  put_marker "$foreign_files"
}

check_former_networks() {
  local file first='' others=''
  while read -r file; do
    if precedes_addon "$file"; then first+=" $file"; else others+=" $file"; fi
  done < <(files_in /etc/cni/net.d | sort)
  [ -z "$first" ] || finding red "pods would get their network from$first instead of the add-on's $CNI_FILE" \
    "move that out of its folder, $or_reset"
  [ -z "$others" ] || finding yellow "there are networks of another container engine:$others" \
    "pods get the network whose file name sorts first${CNI_FILE:+, and that of the add-on is $CNI_FILE}; remove these files if nothing needs them"
}

# The plugin `bridge` refuses a cni0 with another address, and a tunnel holds its UDP port. The links of Calico's pods do no harm.
check_former_links() {
  local links color=yellow
  links=$(find /sys/class/net/ -mindepth 1 -maxdepth 1 -printf '%f\n' | grep -xf <(printf '%s\n' "${addon_links[@]}" 'cali.*')) || return 0
  if grep -qv '^cali' <<<"$links"; then color=red; fi
  finding "$color" "there are network interfaces of a former cluster: ${links//$'\n'/ }" "restart the host, $or_reset"
}

# systemd cannot be asked, because kubelet may not be installed yet. These arguments come after those of kubeadm.
check_former_services() {
  local unit file argument reason
  for unit in containerd kubelet; do
    ! is_masked "$unit.service" || finding red "$unit.service is masked, and would not start" "run 'systemctl unmask $unit'"
  done
  for file in /etc/default/kubelet /etc/sysconfig/kubelet /etc/systemd/system/kubelet.service.d/*.conf; do
    while read -r argument; do
      reason=$(conflict_of "${argument%%[= ]*}" "${argument#*[= ]}")
      [ -z "$reason" ] || finding red "$file sets $argument, but $reason" "remove the argument"
    done < <(grep -sv '^\s*[#;]' "$file" | grep -oE -- "--[a-z-]+[= ][^-\"' ][^\"' ]*" || true)
  done
}

# conflict_of ARGUMENT VALUE: prints why the node would not work with this argument of kubelet.
conflict_of() {
  case $1=$2 in
    --root-dir=/var/lib/kubelet | --root-dir=/var/lib/kubelet/) ;;
    --root-dir=*) echo "kubeadm-ha expects kubelet's data in /var/lib/kubelet" ;;
    *[\$%]*) ;; # only systemd knows the value
    --hostname-override=*) [ "${2,,}" = "$NODE_NAME" ] || echo "this node is called $NODE_NAME" ;;
    --container-runtime-endpoint=*) [[ $2 == */run/containerd/containerd.sock ]] || echo "this node uses containerd" ;;
    --node-ip=[1-9]*.*) [[ " $(hostname -I) " == *" ${2%%,*} "* ]] || echo "this host does not have that address" ;;
  esac
}

# A kubelet does not start if the former one had other policies. Source: pkg/kubelet/cm/cpumanager/state/state_checkpoint.go
forget_former_checkpoints() { rm -f /var/lib/kubelet/{cpu,memory}_manager_state; }
