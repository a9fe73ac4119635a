import type { CompleteClusterConfig } from "../schema/cluster";
import { nodeAddress } from "../schema/nodeAddress";
import type { Mistake } from "./configError";
import { quotaMistakes } from "./etcdQuota";

/** Finds settings that are invalid with the configured etcd. */
export function etcdMistakes(config: CompleteClusterConfig): Mistake[] {
    const { etcd, kubeadm, snapshots } = config;
    return [
        ...settingsOfMasters(etcd.topology, kubeadm),
        ...topologyMistakes(etcd),
        ...quotaMistakes(config),
        ...snapshotMistakes(etcd.topology, snapshots),
    ];
}

function snapshotMistakes(topology: string, { s3 }: CompleteClusterConfig["snapshots"]): Mistake[] {
    const words = 'has no effect, because cluster.etcd.topology is "existing": save snapshots of your etcd yourself';
    return s3 && topology === "existing"
        ? [{ path: "cluster.snapshots.s3", words, comparedWith: ["cluster.etcd"] }]
        : [];
}

/** kubeadm also refuses `local` together with `external`, but only when it runs on a host. */
function settingsOfMasters(topology: string, { clusterConfiguration }: CompleteClusterConfig["kubeadm"]): Mistake[] {
    return topology !== "stacked" && clusterConfiguration.etcd?.local
        ? [
              {
                  path: "cluster.kubeadm.clusterConfiguration.etcd.local",
                  words: `is only for etcd on the masters, but cluster.etcd.topology is "${topology}"; ${topology === "external" ? "use cluster.etcd.version and cluster.etcd.extraArgs" : "remove it"}`,
                  comparedWith: ["cluster.etcd"],
              },
          ]
        : [];
}

function topologyMistakes(etcd: CompleteClusterConfig["etcd"]): Mistake[] {
    if (etcd.topology === "external") {
        const addresses = etcd.hosts.flatMap((host, index) =>
            nodeAddress(host)
                ? []
                : [
                      {
                          path: `cluster.etcd.hosts[${index}].nodeIp`,
                          words: `is missing; a member announces an IP address, but host is the name ${host.host}`,
                          example: "192.0.2.31",
                      },
                  ],
        );
        const { renewalDays, validityDays } = etcd.certificates;
        const renewal =
            renewalDays < validityDays
                ? []
                : [
                      {
                          path: "cluster.etcd.certificates.renewalDays",
                          words: `${renewalDays} must be less than validityDays (${validityDays}); otherwise every 'pulumi up' renews the certificates`,
                          example: String(Math.max(1, Math.floor(validityDays / 6))),
                      },
                  ];
        const withoutVersion =
            etcd.extraArgs && !etcd.version
                ? [{ path: "cluster.etcd.version", words: "is missing, and extraArgs needs it", example: "3.6.11-0" }]
                : [];
        const allLost = etcd.hosts.every(({ lost }) => lost)
            ? [
                  {
                      path: "cluster.etcd.hosts",
                      words: "are all marked lost; at least one must be running to remove the others",
                  },
              ]
            : [];
        return [...addresses, ...renewal, ...withoutVersion, ...allLost];
    }
    return [];
}

/** Warns about an even number of members: one member fewer tolerates the same losses. */
export function etcdWarnings({ etcd }: CompleteClusterConfig): string[] {
    const count = etcd.topology === "external" ? etcd.hosts.filter(({ lost }) => !lost).length : 1;
    return count % 2 === 0
        ? [
              `${count} etcd members tolerate the loss of ${count / 2 - 1}, the same as ${count - 1}. Use ${count - 1} or ${count + 1}`,
          ]
        : [];
}
