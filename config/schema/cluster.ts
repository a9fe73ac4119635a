import { z } from "zod";
import { addon } from "./addons";
import { adoptionField } from "./adoption";
import { clientAccess } from "./clientAccess";
import { containerd } from "./containerd";
import { drain } from "./drain";
import { encryption } from "./encryption";
import { etcd } from "./etcd";
import { hostAndPort, kubernetesVersion, nodeName, oneWord } from "./formats";
import { ssh } from "./host";
import { hostSystemFields } from "./hostSystem";
import { kubeadm } from "./kubeadm";
import { newestMinor, oldestMinor } from "./kubernetesVersions";
import { forward, loadBalancer, loadBalancerOfSeveral, virtualIp } from "./loadBalancer";
import { maintenance } from "./maintenance";
import { network } from "./network";
import { node } from "./node";
import { oidcIssuer } from "./oidc";
import { packages } from "./packages";
import { certificates, pki } from "./pki";
import { pool } from "./pool";
import { proxy } from "./proxy";
import { snapshots } from "./snapshots";
import { upgrade } from "./upgrade";
import { user } from "./users";

/**
 * Schema of a cluster's configuration. The types, the validation, the JSON Schema for editors and the table in
 * docs/configuration.md are derived from it.
 * It uses the terms of kubeadm and Pulumi; a "master" is a control-plane node.
 */

/** Schema of the setting `kubeadm-ha:cluster` in a stack file. */
export const clusterConfig = z.strictObject({
    kubernetesVersion: kubernetesVersion.describe(
        `Kubernetes version of the whole cluster, 1.x.y; x is ${oldestMinor} to ${newestMinor}.`,
    ),
    endpoint: hostAndPort
        .optional()
        .describe(
            "kubeadm's controlPlaneEndpoint, host:port. Default: `virtualIp` or the load balancer's address, with its port.",
        ),
    clientAccess: clientAccess
        .optional()
        .meta({ examples: [{ proxyUrl: "socks5://127.0.0.1:1080" }] })
        .describe(
            "How the exported kubeconfigs and Pulumi reach the cluster, if they cannot use the nodes' endpoint directly.",
        ),
    ssh: ssh
        .meta({ examples: [{ user: "ops", knownHosts: "./known_hosts" }] })
        .prefault({})
        .describe("SSH access to the hosts; each host can override it."),
    loadBalancers: z
        .array(loadBalancerOfSeveral)
        .min(1)
        .meta({ examples: [[{ name: "lb", host: "192.0.2.10" }]] })
        .optional()
        .describe("Hosts on which nginx is set up as the load balancer. Several need `virtualIp` or `endpoint`."),
    loadBalancer: loadBalancer
        .meta({ examples: [{ host: "192.0.2.10" }] })
        .optional()
        .describe("Short for `loadBalancers` with one entry."),
    virtualIp: virtualIp
        .meta({ examples: [{ address: "192.0.2.100" }] })
        .optional()
        .describe(
            "Address that moves to another load balancer if its host fails. Without `loadBalancers`, the masters are the load balancers.",
        ),
    forward: z
        .array(forward)
        .meta({ examples: [[{ port: 80, nodePort: 30080 }]] })
        .optional()
        .describe("Ports of applications, which the load balancers forward to NodePorts (docs/load-balancer.md)."),
    masters: z
        .array(node)
        .min(1)
        .describe(
            "Control-plane nodes. With `masterCount`, only the first ones are in use. Otherwise, their order does not matter once the cluster exists.",
        )
        .meta({ examples: [[{ name: "m1", host: "192.0.2.11" }]] }),
    adoption: adoptionField,
    initMaster: nodeName
        .meta({ examples: ["m2"] })
        .optional()
        .describe(
            "Master that runs `kubeadm init`. Default: the first of `masters` when the stack is created. Set it only to replace that host before the cluster exists, or if an error tells you to (docs/emergencies.md#the-first-master-fails).",
        ),
    workers: z
        .array(node)
        .default([])
        .describe("Worker nodes. An entry has the settings that are listed for `masters`, except for `adopt`.")
        .meta({ examples: [[{ name: "w1", host: "192.0.2.21" }]] }),
    pools: z
        .record(oneWord, pool)
        .optional()
        .describe(
            "Settings for groups of workers, by name: `labels`, `taints`, `paused`, `ssh`, `kubeletConfiguration`, `kubeletExtraArgs` and `containerd` (docs/nodes.md#pools).",
        )
        .meta({ examples: [{ gpu: { labels: { "example.com/gpu": "a100" } } }] }),
    etcd: etcd.prefault({ topology: "stacked" }).describe("etcd, which stores the state of the cluster."),
    network: network.prefault({}).describe("Cluster networks."),
    addons: z
        .array(addon)
        .default([])
        .describe(
            "Helm charts and manifests, installed in this order after the network. If you remove an entry, its add-on is uninstalled.",
        )
        .meta({ examples: [[{ name: "storage", manifest: "./storage.yaml" }]] }),
    cloudProvider: z
        .enum(["external"])
        .optional()
        .describe(
            "`external`: nodes accept ordinary pods only after a cloud controller, such as one in `addons`, has initialized them.",
        )
        .meta({ examples: ["external"] }),
    drain: drain.prefault({}).describe("How nodes are drained."),
    upgrade: upgrade.prefault({}).describe("How nodes are upgraded to a new `kubernetesVersion`."),
    maintenance: maintenance
        .optional()
        .describe(
            "Patches of the hosts' operating system, and reboots. The settings `drain` and `upgrade` also apply to them.",
        )
        .meta({ examples: [{ generation: 1 }] }),
    certificates: certificates.prefault({}).describe("Renewal of the masters' certificates."),
    pki: pki.prefault({}).describe("The CAs and the key that signs service-account tokens, and their rotation."),
    encryption: z
        .union([z.literal(false), encryption])
        .optional()
        .describe(
            "Encryption of Secrets in etcd. Default: on, which takes two runs in a cluster that has run without it. `false`: none.",
        )
        .meta({ examples: [{ resources: ["secrets"] }] }),
    snapshots: snapshots
        .prefault({})
        .describe("Regular snapshots of etcd, on the host of each member that this program sets up."),
    runner: z
        .enum(["command", "plugin"])
        .optional()
        .describe(
            "What runs the steps on hosts: `remote.Command`, or this project's plugin. Default: what the cluster has; in a new one, `plugin` if the project has it, otherwise `command`. A cluster cannot change from `plugin` to `command`.",
        )
        .meta({ examples: ["command"] }),
    protect: z
        .boolean()
        .default(true)
        .describe("Refuses to delete the whole cluster. To destroy it, first run `pulumi up` with `false`."),
    allowLossOf: z
        .array(nodeName)
        .optional()
        .meta({ examples: [["w1"]] })
        .describe(
            "Hosts whose loss you accept: nodes that are lost or leave with local volumes, whose claims are then deleted; nodes that leave with pods that fit nowhere else; workers that get a new disk; and load balancers that all get one at once. Remove the names after the run.",
        ),
    retainDataDays: z
        .int()
        .min(0)
        .max(365)
        .default(7)
        .describe(
            "Days for which the host of an etcd member keeps its data, keys and snapshots after a reset, unless the member was first removed from etcd. `0` deletes them at once.",
        ),
    drift: z
        .never({ error: "no longer exists: remove it; 'kubeadm-ha status' and 'kubeadm-ha repair' then do its job" })
        .optional(),
    profile: z
        .enum(["cis"])
        .optional()
        .describe(
            "Set of stricter defaults. `cis`: those of the CIS Kubernetes Benchmark 1.12. Your own settings override them. `kubeadm-ha config` shows them.",
        )
        .meta({ examples: ["cis"] }),
    anonymousRequests: z
        .enum(["all", "health"])
        .optional()
        .describe(
            "Anonymous requests that API servers answer: `all` that RBAC allows, or only `health` checks. Default: `all`.",
        )
        .meta({ examples: ["health"] }),
    users: z
        .array(user)
        .optional()
        .describe("People and jobs with their own kubeconfig. Deleting an entry revokes it (docs/team.md).")
        .meta({ examples: [[{ name: "on-call", role: "view" }]] }),
    oidc: z
        .array(oidcIssuer)
        .optional()
        .describe("Issuers of OpenID Connect whose tokens the API servers accept, so that people can log in.")
        .meta({ examples: [[{ issuer: "https://login.example.com", audiences: ["kubernetes"] }]] }),
    audit: z
        .enum(["metadata", "none"])
        .optional()
        .describe(
            "Audit log of the API servers: `metadata` logs who has requested what, without contents. Default: `metadata`, unless you pass arguments for a log of your own.",
        )
        .meta({ examples: ["metadata"] }),
    packages: packages.prefault({ source: "apt" }).describe("Source of containerd, kubeadm, kubelet and images."),
    swap: z
        .enum(["disable", "keep"])
        .optional()
        .describe(
            "Swap on nodes and etcd hosts. `disable` switches it off, now and at each boot. Default: `keep`, which refuses a new host with swap unless kubelet tolerates it.",
        )
        .meta({ examples: ["disable"] }),
    ...hostSystemFields,
    proxy: proxy
        .optional()
        .describe(
            "Proxy for downloads on hosts: packages, their signing keys and images. Default: the proxy settings of the host. Requests within the cluster never use a proxy.",
        ),
    containerd: containerd
        .prefault({})
        .describe("Settings of containerd, as in its config.toml (version 3). They override the host's settings."),
    kubeadm: kubeadm.prefault({}).describe("kubeadm configuration, passed to kubeadm."),
});

/** Number of masters in use: the stack's setting `kubeadm-ha:masterCount`. */
export const masterCount = z
    .int()
    .min(1)
    .meta({ examples: [3] });

/** Cluster configuration as a user writes it, without defaults. */
export type ClusterConfig = z.input<typeof clusterConfig>;
/** Cluster configuration with all defaults. */
export type CompleteClusterConfig = z.output<typeof clusterConfig>;
export type NodeConfig = CompleteClusterConfig["masters"][number];
export type LoadBalancerConfig = NonNullable<CompleteClusterConfig["loadBalancers"]>[number] & {
    /** Name of the master that it runs on, if the masters are the load balancers. */
    master?: string;
};
export type VirtualIpConfig = NonNullable<CompleteClusterConfig["virtualIp"]>;
export type ForwardConfig = NonNullable<CompleteClusterConfig["forward"]>[number];
export type EtcdConfig = CompleteClusterConfig["etcd"];
export type ExternalEtcdConfig = Extract<EtcdConfig, { topology: "external" }>;
export type EtcdHostConfig = ExternalEtcdConfig["hosts"][number];
export type UpgradeConfig = CompleteClusterConfig["upgrade"];
export type PkiConfig = CompleteClusterConfig["pki"];
export type ExternalCaConfig = NonNullable<PkiConfig["external"]>;
export type DrainConfig = CompleteClusterConfig["drain"];
export type SshConfig = CompleteClusterConfig["ssh"];
export type BastionConfig = NonNullable<SshConfig["bastion"]>;
