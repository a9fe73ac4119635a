import type { ClusterPlan } from "../../config/clusterPlan";
import { nodeAddress } from "../../config/schema/nodeAddress";
import type { HostReport } from "./checkReport";
import type { Finding } from "./finding";
import { wordsOf } from "./hostAnswer";
import { podNeedsOf } from "./podNeeds";

/** Seconds. etcd warns from one second on, and a host's time reaches this machine with a short delay. */
const clock = { yellow: 3, red: 300 };

/** The findings of a host that need no comparison with other hosts. */
export function ownFindings(report: HostReport, plan: ClusterPlan): Finding[] {
    return [
        ...report.findings,
        ...clockOf(report),
        ...addressOf(report, plan),
        ...kernelSettingsOf(report, plan),
        ...podNeedsOf(report, plan),
    ];
}

function clockOf({ ahead = 0 }: HostReport): Finding[] {
    const seconds = Math.abs(ahead);
    return seconds < clock.yellow
        ? []
        : [
              {
                  level: seconds < clock.red ? "yellow" : "red",
                  words: `its clock is ${seconds.toFixed(0)} s ${ahead > 0 ? "ahead of" : "behind"} this machine's`,
                  advice: "synchronize it with chrony or systemd-timesyncd: certificates and leases depend on it",
              },
          ];
}

function addressOf(
    { name, facts }: HostReport,
    { masters, workers, etcdHosts, loadBalancers }: ClusterPlan,
): Finding[] {
    const node = [...masters, ...workers, ...etcdHosts].find((host) => host.name === name);
    const host = node ?? loadBalancers.find((one) => one.name === name && !one.master);
    const address = (host && nodeAddress(host)) ?? "";
    if (wordsOf(facts.addresses).includes(`${address},leased`)) {
        const words = `its address ${address} is leased by DHCP, and the cluster cannot follow a change`;
        return [
            {
                level: "yellow",
                words,
                advice: "make it static, unless the DHCP server or the cloud reserves it for this host",
            },
        ];
    }
    return [];
}

function kernelSettingsOf({ facts }: HostReport, { kubeadm }: ClusterPlan): Finding[] {
    const differing = facts["kernel-settings"];
    const isProtected = kubeadm.kubeletConfiguration.protectKernelDefaults === true;
    const words = `with protectKernelDefaults, kubelet would not start without ${differing}`;
    return differing && isProtected
        ? [{ level: "red", words, advice: "set that in /etc/sysctl.d, and run 'sysctl --system'" }]
        : [];
}
