import { rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import type { Lab } from "../../../lab/lab";
import { makeDisk } from "../../../lab/labFolder";
import { pieceFolder } from "../../../toolchain/locate";
import { distributionRpms, emptyRpm } from "../packages/rpmPackages";
import { makeRpmRepository, rpmLayouts } from "../packages/rpmRepository";

/** The Debian tree with dnf, rpm, firewalld, ufw and NetworkManager. */
export function dnfTree(): string {
    return join(pieceFolder("lab-rootfs-dnf"), "root");
}

/** Boots new hosts from that tree. They are still Debian, and run none of these services. */
export async function upFromDnfTree(lab: Lab, hosts: string[]): Promise<void> {
    await lab.up([]);
    for (const host of hosts) {
        makeDisk(lab.folder, { name: lab.name, subnet: lab.subnet }, host, 12);
        const link = join(lab.folder, "hosts", host, "rootfs");
        rmSync(link);
        symlinkSync(dnfTree(), link);
    }
    await lab.up(hosts);
}

/** Creates the repository `baseos` in this folder. */
export function makeDistributionRepository(files: string): void {
    // rpm's database is empty, so one package stands for all that the tree has.
    const base = {
        ...emptyRpm("minimal", "1-1"),
        provides: ["/bin/sh", "iptables = 1.8.9", "libseccomp", "systemd", "util-linux"],
    };
    const kernel = ["kernel-core", "kernel-modules-extra"].map((name) => emptyRpm(name, kernelVersion));
    makeRpmRepository(dnfTree(), files, "baseos", rpmLayouts.distribution, [
        base,
        ...kernel,
        ...distributionRpms(dnfTree()),
    ]);
}

/** Hosts run this machine's kernel. Their `uname` prints a release that a package can have. */
export const kernelVersion = "6.12.0-211.26.1.el10_2";

/**
 * Makes a host of that tree look like a minimal installation of Rocky Linux, with firewalld and NetworkManager running.
 * The kernel has no SELinux, so its programs are stand-ins. The sources are in ../packages/rpm.md.
 * @param baseos URL of the distribution's repository
 */
export async function becomeRocky(lab: Lab, host: string, version: "9.6" | "10.2", baseos: string): Promise<void> {
    const major = Number.parseInt(version, 10);
    const lacking = distributionRpms("/").flatMap(({ programs }) => Object.values(programs));
    const script = `
        set -eu
        write() { mkdir -p "$(dirname "$1")" && rm -f "$1" && printf '%s\\n' "\${@:2}" >"$1"; }
        program() { write "$1" '#!/bin/sh' "$2" && chmod 755 "$1"; }

        write /etc/os-release 'NAME="Rocky Linux"' 'ID="rocky"' 'ID_LIKE="rhel centos fedora"' 'VERSION_ID="${version}"' \\
            'PLATFORM_ID="platform:el${major}"' 'PRETTY_NAME="Rocky Linux ${version}"'
        write /etc/rpm/macros '%_dbpath /var/lib/rpm'
        write /etc/dnf/vars/releasever ${major}
        write /etc/dnf/dnf.conf '[main]' gpgcheck=1 installonly_limit=3 clean_requirements_on_remove=True best=True skip_if_unavailable=False
        write /etc/yum.repos.d/rocky.repo '[baseos]' name=BaseOS baseurl=${baseos} gpgcheck=1 gpgkey=${baseos}/key
        install -D /etc/ssl/certs/ca-certificates.crt /etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem
        write /usr/lib/systemd/system-preset/99-default-disable.preset 'disable *'
        sed -i 's#^Defaults.*secure_path.*#Defaults secure_path = /sbin:/bin:/usr/sbin:/usr/bin#' /etc/sudoers
        program /usr/local/bin/uname 'if [ "$*" = -r ]; then echo ${kernelVersion}.$(/usr/bin/uname -m); else exec /usr/bin/uname "$@"; fi'
        dnf install --quiet --assumeyes minimal kernel-core

        systemctl disable --now --quiet keepalived
        rm -rf ${lacking.join(" ")} /etc/nginx/modules-enabled /usr/lib/systemd/system/nginx.service /etc/init.d/nginx \\
            /usr/bin/apt* /usr/bin/dpkg* /usr/sbin/ufw /etc/apt /etc/ssl/certs/ca-certificates.crt

        write /etc/selinux/config SELINUX=enforcing SELINUXTYPE=targeted
        write /run/selinux-mode Enforcing
        program /usr/sbin/getenforce 'cat /run/selinux-mode 2>/dev/null || sed -n "s/^SELINUX=\\(.\\)/\\u\\1/p" /etc/selinux/config'
        program /usr/sbin/setenforce '[ "$1" = 0 ] && echo Permissive >/run/selinux-mode'
        program /usr/sbin/restorecon :

        # The lab has set up eth0.
        write /etc/NetworkManager/conf.d/lab.conf '[keyfile]' unmanaged-devices=interface-name:eth0 '[main]' dns=none no-auto-default=*
        systemctl enable --now --quiet firewalld NetworkManager
        systemctl disable --quiet NetworkManager-wait-online`;
    await lab.ssh(host, "bash -s", { stdin: script });
}
