#!/usr/bin/env bash
# cis: prints what `npm run cis` needs to know about this host. Changes nothing.
# Reads settings from stdin, as shell variables: those of hosts/steps/prepare.sh.
# Prints lines with fields separated by tabs:
#   file PATH MODE OWNER:GROUP
#   argument COMPONENT NAME VALUE         of the control plane, etcd and kubelet
#   kubelet BASE64                        kubelet's settings
#   fact KEY VALUE
set -uo pipefail
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
. /dev/stdin

readonly kubernetes=/etc/kubernetes

print_files() { find "$@" -printf 'file\t%p\t%m\t%u:%g\n' 2>/dev/null; }

# kubeadm writes one argument per line.
print_arguments() {
  local component
  for component in kube-apiserver kube-controller-manager kube-scheduler etcd; do
    sed -nE "s/^    - --([^=]+)=?(.*)/argument\t$component\t\1\t\2/p" "$kubernetes/manifests/$component.yaml" 2>/dev/null
  done
  tr '\0' '\n' <"/proc/$(systemctl show --property MainPID --value kubelet)/cmdline" 2>/dev/null \
    | sed -nE 's/^--([^=]+)=?(.*)/argument\tkubelet\t\1\t\2/p'
}

# Prints the first provider, which encrypts. The others only decrypt.
encryption_provider() {
  local file
  file=$(sed -n 's/^    - --encryption-provider-config=//p' $kubernetes/manifests/kube-apiserver.yaml 2>/dev/null)
  [ -z "$file" ] || sed -n '/providers:/,$p' "$file" | sed -nE 's/^ *- *([a-z]+):.*/\1/p' | sed -n 1p
}

printf 'fact\trole\t%s\n' "$ROLE"
if [ "$ROLE" = load-balancer ]; then exit 0; fi
print_files $kubernetes/{manifests/*.yaml,*.conf,pki} /etc/cni/net.d -type f
print_files $kubernetes/pki -maxdepth 0
if [ -e $kubernetes/manifests/etcd.yaml ]; then print_files /var/lib/etcd -maxdepth 0; fi
units=$(systemctl show --property FragmentPath,DropInPaths --value kubelet | grep -o '[^ ]*/kubelet\.service[^ ]*')
# shellcheck disable=SC2086  # one word for each path
print_files $units /var/lib/kubelet/config.yaml
print_arguments
printf 'kubelet\t%s\n' "$(base64 --wrap 0 /var/lib/kubelet/config.yaml 2>/dev/null)"
printf 'fact\tencryption\t%s\n' "$(encryption_provider)"
printf 'fact\tkube-proxy-metrics\t%s\n' "$(ss --no-header --listening --tcp --numeric 'sport = :10249' | awk '{ print $4 }' | paste -sd ' ')"
printf 'fact\tsame-ca\t%s\n' "$(if cmp --silent $kubernetes/pki/ca.crt $kubernetes/pki/etcd/ca.crt; then echo yes; else echo no; fi)"
