import type { Cluster } from "./cluster";

const bootId = "proc/sys/kernel/random/boot_id";

/** Offers upgrades of these packages to a host (standIns/apt-get.sh). */
export function offer(cluster: Cluster, host: string, ...packages: string[]): void {
    cluster.shell(host, `printf '%s\\n' ${packages.join(" ")} >upgradable`);
}

/** The packages that a host has upgraded. */
export function upgradedOn(cluster: Cluster, host: string): string[] {
    return cluster.host(host).has("upgraded") ? cluster.host(host).read("upgraded").trim().split("\n") : [];
}

export function rebootsOf(cluster: Cluster, host: string): number {
    return Number(cluster.host(host).read(bootId).replace("boot-", ""));
}

export function isAboutToReboot(cluster: Cluster, host: string): boolean {
    return cluster.list("services").includes(`${host}.kubeadm-ha-reboot`);
}

/** Simulates the reboot that a step has requested, if it has. */
export function rebootIfRequested(cluster: Cluster, host: string): void {
    if (isAboutToReboot(cluster, host)) {
        cluster.switchOff(host);
        cluster.shell(
            host,
            `systemctl stop kubeadm-ha-reboot; rm -f /run/reboot-required*
            echo boot-${rebootsOf(cluster, host) + 1} >/${bootId}
            systemctl start kubelet`,
        );
    }
}
