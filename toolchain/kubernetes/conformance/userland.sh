#!/usr/bin/env bash
# userland.sh ROOT: turns extracted Debian packages into the layer under the images of Kubernetes' end-to-end tests.
# Like the originals (test/images in Kubernetes' source, mostly on Alpine), they get their shell tools from busybox.
set -euo pipefail

root=$1

link_programs() {
  local applet
  ln -sfn nc.openbsd "$root/bin/nc"
  ln -sfn busybox "$root/bin/sh"
  # Debian's busybox, unlike the original, drops variables such as data-1. The cases that expect them start `sh` by the PATH.
  ln -s /bin/bash "$root/usr/local/bin/sh"
  for applet in $(chroot "$root" /bin/busybox --list); do
    chroot "$root" /bin/bash -c "PATH=/usr/sbin:/usr/bin:/sbin:/bin type -P '$applet'" >/dev/null \
      || ln -s busybox "$root/bin/$applet"
  done
}

# agnhost's Dockerfile defines the last user and its two groups.
name_users() {
  cat >"$root/etc/passwd" <<'END'
root:x:0:0:root:/root:/bin/sh
nobody:x:65534:65534:nobody:/:/bin/false
user-defined-in-image:x:1000:1000::/home/user-defined-in-image:/bin/sh
END
  cat >"$root/etc/group" <<'END'
root:x:0:
nogroup:x:65534:
user-defined-in-image:x:1000:
group-defined-in-image:x:50000:user-defined-in-image
END
  echo 'hosts: files dns' >"$root/etc/nsswitch.conf"
}

# As in nginx's official image: port 80, and the log on the container's output.
configure_nginx() {
  mkdir -p "$root"/{etc/nginx,var/lib/nginx,var/log/nginx}
  cat >"$root/etc/nginx/nginx.conf" <<'END'
error_log stderr notice;
events {}
http {
  access_log /dev/stdout;
  server {
    listen 80;
    root /usr/share/nginx/html;
  }
}
END
}

mkdir -p "$root"/{proc,root,run,sys,tmp,uploads,usr/local/bin}
chmod 1777 "$root/tmp"
link_programs
name_users
configure_nginx
ln -s agnhost "$root/agnhost-2"
rm -rf "$root"/etc/{hostname,hosts,resolv.conf} "$root"/usr/share/{doc,info,locale,man}
