# machine.sh ROOT NAME KUBECTL: runs the sshd of a simulated machine, in namespaces of its own. It can write only below ROOT.
set -euo pipefail
hostname "$2"
cd "$1"
mount --bind -o ro /usr usr
mount --bind local usr/local
mount --bind -o ro "$3" usr/local/bin/kubectl
[ ! -d /etc/alternatives ] || mount --bind -o ro /etc/alternatives etc/alternatives
mount --bind /dev/null dev/null
mount -t proc proc proc
exec chroot . /usr/sbin/sshd -D -f /etc/sshd_config
