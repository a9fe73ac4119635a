import type { Lab } from "../../../lab/lab";

export interface Patches {
    /** Whether they include a kernel, so that the host needs a reboot. Default: yes. */
    kernel?: boolean;
}

/** The versions of the packages of `offerPatches` after a round: the first two are the cluster's, and stay. */
export const patchedVersions = "containerd.io 1, kubelet 1, lab-settings 2";

/**
 * Installs version 1 of some made-up packages on a Debian host, and offers version 2 in a repository on that host. One has a
 * configuration file that the user has changed, and replaces nginx's program as an upgrade of nginx would.
 */
export async function offerPatches(lab: Lab, host: string, { kernel = true }: Patches = {}): Promise<void> {
    const script = `
        set -eu
        mkdir -p /srv/patches/{1,2} && cd /srv/patches
        build() { # NAME VERSION [FIELD]
            mkdir -p "$1-$2/DEBIAN"
            printf '%s\\n' "Package: $1" "Version: $2" 'Architecture: all' 'Maintainer: test' "Description: $1" "\${@:3}" >"$1-$2/DEBIAN/control"
            dpkg-deb --build -Znone "$1-$2" "$2/$1.deb"
        }
        for version in 1 2; do
            mkdir -p lab-settings-$version/{DEBIAN,etc}
            echo "of version $version" >lab-settings-$version/etc/lab-settings
            echo /etc/lab-settings >lab-settings-$version/DEBIAN/conffiles
        done
        printf '#!/bin/sh\\ncd /usr/sbin && cp nginx nginx.new && mv nginx.new nginx\\n' >lab-settings-2/DEBIAN/postinst
        chmod 755 lab-settings-2/DEBIAN/postinst
        for name in containerd.io kubelet lab-settings; do build $name 1 && build $name 2; done
        if ${kernel}; then
            build linux-image-lab 1
            build linux-image-lab 2 'Depends: linux-image-6.1.0-99-lab'
            build linux-image-6.1.0-99-lab 2
        fi
        dpkg --install 1/*.deb
        echo "the user's" >/etc/lab-settings
        for file in 2/*.deb; do
            dpkg-deb --field $file
            printf 'Filename: %s\\nSize: %s\\nSHA256: %s\\n\\n' $file "$(wc -c <$file)" "$(sha256sum <$file | cut -c -64)"
        done >Packages
        echo 'deb [trusted=yes] file:/srv/patches ./' >/etc/apt/sources.list.d/patches.list`;
    await lab.ssh(host, "bash -s", { stdin: script });
}

/** The installed versions of those packages, in the form of `patchedVersions`. */
export async function versionsOn(lab: Lab, host: string): Promise<string> {
    const { stdout } = await lab.ssh(host, "dpkg-query --show containerd.io kubelet lab-settings");
    return stdout.trim().replaceAll("\t", " ").replaceAll("\n", ", ");
}

/**
 * Makes a host of the tree with dnf (rockyHost.ts) call itself Rocky Linux. Installs version 1 of empty packages with these names,
 * and offers version 2.
 */
export async function offerRpmPatches(lab: Lab, host: string, names: string[]): Promise<void> {
    const script = `
        set -eu
        mkdir -p /srv/patches /etc/rpm /etc/dnf/vars /etc/yum.repos.d && cd /srv/patches
        rm /etc/os-release
        printf '%s\\n' ID=rocky 'ID_LIKE="rhel centos fedora"' VERSION_ID=9.6 >/etc/os-release
        echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros
        echo 9 >/etc/dnf/vars/releasever
        for name in ${names.join(" ")}; do
            for version in 1 2; do
                printf '%s\\n' "Name: $name" "Version: $version" 'Release: 1' 'Summary: test' 'License: MIT' 'BuildArch: noarch' \\
                    %description test %files >package.spec
                rpmbuild -bb --quiet --define "_rpmdir $PWD/$version" package.spec
            done
        done
        createrepo_c --quiet --no-database 2
        printf '%s\\n' '[patches]' name=patches baseurl=file:///srv/patches/2 gpgcheck=0 >/etc/yum.repos.d/patches.repo
        rpm --install 1/noarch/*.rpm`;
    await lab.ssh(host, "bash -s", { stdin: script });
}

/** Begins to count the boots of these hosts. Returns a function that tells how often each has rebooted since, by its name. */
export async function countReboots(lab: Lab, hosts: string[]): Promise<() => Promise<Record<string, number>>> {
    const unit = "[Service]\nExecStart=/bin/sh -c 'echo >>/var/log/boots'\n[Install]\nWantedBy=multi-user.target\n";
    const install = "cat >/etc/systemd/system/boots.service && touch /var/log/boots && systemctl enable boots";
    await Promise.all(hosts.map((host) => lab.ssh(host, install, { stdin: unit })));
    const count = async (host: string) => [host, Number((await lab.ssh(host, "wc -l </var/log/boots")).stdout)];
    return async () => Object.fromEntries(await Promise.all(hosts.map(count)));
}
