#!/usr/bin/env bash
# rpmRepository.sh TOOLS WORK FOLDER PACKAGES KEY: builds and signs what WORK/rpm-build has. rpmRepository.ts runs it in
# namespaces of its own, which end its mounts and gpg's agent.
set -euo pipefail
tools=$1

mount --bind --read-only "$tools" "$tools"
mount --bind "$2" "$tools/mnt"
mount --rbind /dev "$tools/dev"
mount -t proc proc "$tools/proc"
for folder in root tmp var/tmp; do mount -t tmpfs tmpfs "$tools/$folder"; done

env -i HOME=/root PATH=/usr/sbin:/usr/bin chroot "$tools" bash -euo pipefail -s "/mnt/$3" "$4" "$5" <<'SCRIPT'
mkdir -p "$1/$2"
for package in /mnt/rpm-build/*; do
  mkdir -p "$package/root"
  rpmbuild -bb --quiet --buildroot "$package/root" --define "_rpmdir $1/$2" --define '_binary_payload w0.ufdio' \
    --define '_build_name_fmt %%{NAME}-%%{VERSION}-%%{RELEASE}.%%{ARCH}.rpm' --define '_build_id_links none' "$package/package.spec"
done
gpg --batch --quiet --passphrase '' --quick-generate-key 'test <test@example.com>' rsa2048 sign never
rpmsign --define '_gpg_name test@example.com' --define '__gpg /usr/bin/gpg' --addsign "$1/$2"/*.rpm </dev/null
createrepo_c --quiet --no-database "$1"
gpg --armor --export >"$1/$3"
SCRIPT
