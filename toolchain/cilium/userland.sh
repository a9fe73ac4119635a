#!/usr/bin/env bash
# userland.sh ROOT: turns extracted Debian packages into the layer under Cilium's agent.
set -euo pipefail
cd "$1"

mkdir -p proc root run sys tmp usr/local/bin
chmod 1777 tmp
# The chart mounts the host's /var/run/cilium, and the agent looks for its cgroup tree in /run/cilium.
rm -rf var/run
ln -s /run var/run
ln -s /usr/bin/clang-19 usr/local/bin/clang
for tool in ip{,6}tables{,-save,-restore}; do
  ln -sfn xtables-nft-multi "usr/sbin/$tool"
done
echo 'root:x:0:0:root:/root:/bin/sh' >etc/passwd
echo 'root:x:0:' >etc/group
echo 'hosts: files dns' >etc/nsswitch.conf

# The agent compiles without the C library's headers and links nothing. Each node imports this layer.
rm -rf etc/{hostname,hosts,resolv.conf} usr/include usr/lib/gcc usr/lib/llvm-19/lib/clang usr/share/{doc,info,locale,man,perl*} \
  usr/lib/*/{gconv,perl*,*.a,libclang-19.so*,lib{a,hwa,l,t,ub}san.so*}
