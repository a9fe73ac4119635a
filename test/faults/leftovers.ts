import type { FaultCluster } from "./faultCluster";

/** Files of each host, by its name, in the folders that steps and kubeadm write to. */
export type HostFiles = Record<string, string[]>;

export type FileMatcher = (host: string, file: string) => boolean;

const folders =
    "/etc/kubeadm-ha /var/lib/kubeadm-ha /run/kubeadm-ha /run/kubeadm-ha-locks /etc/kubernetes /etc/systemd/system /etc/containerd " +
    "/etc/cni /usr/local/lib/kubeadm-ha /usr/local/bin /opt/cni/bin";

/** Files that a host has or lacks for reasons other than an interruption. */
const unrelatedToCuts = [
    // Only the host that initialized the cluster has this file, whatever its role is now.
    "/etc/kubernetes/super-admin.conf",
    // Only some steps leave this file. The last step on a master depends on which master runs the cluster's steps.
];

/** Lists the files on running hosts. */
export async function filesOn(cluster: FaultCluster, hosts: string[]): Promise<HostFiles> {
    const entries = hosts.map(async (host) => {
        const { stdout } = await cluster.lab.ssh(host, `find ${folders} ! -type d 2>/dev/null | sort`, {
            check: false,
        });
        const files = stdout.trim().split("\n");
        return [host, files.filter((file) => !unrelatedToCuts.includes(file))] as const;
    });
    return Object.fromEntries(await Promise.all(entries));
}

/** Lists processes of running steps, and reports if the steps' lock is held. */
export async function stepsAtWork(cluster: FaultCluster, hosts: string[]): Promise<string[]> {
    const found = hosts.map(async (host) => {
        const { stdout } = await cluster.lab.ssh(
            host,
            "pgrep -af '[k]ubeadm-ha/step|/run/tmp[.][^/]+/step|^[k]ubeadm |^[k]ubectl |^[/]usr/local/bin/kubeadm'; " +
                "[ ! -e /run/kubeadm-ha-locks/step ] || flock --nonblock /run/kubeadm-ha-locks/step true || echo 'the lock of the steps is held'",
            { check: false },
        );
        return stdout
            .split("\n")
            .filter(Boolean)
            .map((line) => `${host}: ${line}`);
    });
    return (await Promise.all(found)).flat();
}

/** Lists containers that still run on hosts that are no longer nodes. */
export async function containersOn(cluster: FaultCluster, hosts: string[]): Promise<string[]> {
    const found = hosts.map(async (host) => {
        const { stdout } = await cluster.lab.ssh(host, "crictl ps --quiet", { check: false });
        return stdout.trim() ? [`${host}: containers go on: ${stdout.trim().replaceAll("\n", ", ")}`] : [];
    });
    return (await Promise.all(found)).flat();
}

/**
 * Compares the files with those after a run without faults, in both directions. Files in /run may be missing: a reboot
 * deletes them, and the next step creates them again.
 * @param ignored files that either side may have or lack
 */
export function differences(undisturbed: HostFiles, now: HostFiles, ignored: FileMatcher): string[] {
    return Object.entries(now).flatMap(([host, all]) => {
        const counts = (file: string): boolean => !ignored(host, file);
        const files = all.filter(counts);
        const expected = new Set(undisturbed[host]?.filter(counts) ?? files);
        const there = new Set(files);
        return [
            ...files.filter((file) => !expected.has(file)).map((file) => `${host}: ${file} is left over`),
            ...[...expected]
                .filter((file) => !there.has(file) && !file.startsWith("/run/"))
                .map((file) => `${host}: ${file} is missing`),
        ];
    });
}
