import { join } from "node:path";
import { packages as debianPackages } from "./aptPackages";

/** Package with the same fields as the official one. The source of each field is in rpm.md in this folder. */
export interface RpmPackage {
    name: string;
    /** VERSION-RELEASE */
    version: string;
    requires: string[];
    provides: string[];
    conflicts: string[];
    obsoletes: string[];
    /** Files of this machine by their path on the host. */
    programs: Record<string, string>;
    /** File contents by path on the host. */
    files: Record<string, string>;
    /** Files that an upgrade of the package keeps. */
    configs: string[];
    /** Command after the first installation. */
    installed?: string;
    /** Command after an upgrade. */
    upgraded?: string;
}

/** A package without files and relations. */
export function emptyRpm(name: string, version: string): RpmPackage {
    const relations = { requires: [], provides: [], conflicts: [], obsoletes: [] };
    return { name, version, ...relations, programs: {}, files: {}, configs: [] };
}

/** The packages of pkgs.k8s.io, with the programs of a bundle. The same spec files make the Debian packages. */
export function kubernetesRpms(bundle: string, kubernetesVersion: string): RpmPackage[] {
    const own: Record<string, Partial<RpmPackage>> = {
        kubelet: {
            requires: ["iptables >= 1.4.21", "kubernetes-cni >= 1.2.0", "util-linux"],
            configs: ["etc/sysconfig/kubelet"],
            installed: "systemctl --no-reload preset kubelet.service",
        },
    };
    return likeDebian(bundle, kubernetesVersion, "2.3.3")
        .filter(({ name }) => name !== "containerd.io")
        .map((each) => ({ ...each, version: each.version.replace("-", "-150500."), ...own[each.name] }));
}

/** Docker's package, with the programs of a bundle. */
export function containerdRpm(bundle: string, version: string): RpmPackage {
    return {
        ...(likeDebian(bundle, "1.0.0", version).find(({ name }) => name === "containerd.io") as RpmPackage),
        version: `${version}-1.el9`,
        requires: ["container-selinux", "libseccomp", "systemd"],
        provides: ["containerd"],
        conflicts: ["containerd", "runc"],
        obsoletes: ["containerd", "runc"],
        configs: ["etc/containerd/config.toml"],
        installed: "systemctl --no-reload preset containerd.service",
        upgraded: "systemctl try-restart containerd.service",
    };
}

function likeDebian(bundle: string, kubernetesVersion: string, containerdVersion: string): RpmPackage[] {
    const moved = (text: string) => text.replace(/^lib\//, "usr/lib/").replace("etc/default/", "etc/sysconfig/");
    return debianPackages(bundle, kubernetesVersion, containerdVersion).map(({ name, version, programs, files }) => ({
        ...emptyRpm(name, version),
        programs: Object.fromEntries(Object.entries(programs).map(([from, path]) => [path, join(bundle, from)])),
        files: Object.fromEntries(
            Object.entries(files)
                .filter(([path]) => !path.endsWith("-keep"))
                .map(([path, content]) => [moved(path), moved(content)]),
        ),
    }));
}

/**
 * Packages of the distribution that a minimal installation lacks, with Debian's programs.
 * @param root a Debian tree
 */
export function distributionRpms(root: string): RpmPackage[] {
    const withProgram = (name: string, version: string, path: string): RpmPackage => ({
        ...emptyRpm(name, version),
        programs: { [path]: join(root, path) },
    });
    const streamModule = "usr/lib64/nginx/modules/ngx_stream_module.so";
    return [
        withProgram("nginx-core", "1.22.1-5.el9", "usr/sbin/nginx"),
        {
            ...emptyRpm("nginx", "1.22.1-5.el9"),
            requires: ["nginx-core"],
            provides: ["nginx(abi) = 1.22.1"],
            files: { "usr/lib/systemd/system/nginx.service": "[Service]\nExecStart=/usr/sbin/nginx\n" },
        },
        {
            ...emptyRpm("nginx-mod-stream", "1.22.1-5.el9"),
            requires: ["nginx(abi) = 1.22.1"],
            programs: { [streamModule]: join(root, "usr/lib/nginx/modules/ngx_stream_module.so") },
            files: { "usr/share/nginx/modules/mod-stream.conf": `load_module "/${streamModule}";\n` },
        },
        withProgram("keepalived", "2.2.8-3.el9", "usr/sbin/keepalived"),
        withProgram("conntrack-tools", "1-1", "usr/sbin/conntrack"),
        withProgram("perl-interpreter", "1-1", "usr/bin/perl"),
        withProgram("socat", "1-1", "usr/bin/socat"),
        withProgram("tar", "1-1", "usr/bin/tar"),
        ...["container-selinux", "perl-IO", "perl-IO-Socket-IP", "runc"].map((name) => emptyRpm(name, "1-1")),
    ];
}
