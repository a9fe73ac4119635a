import * as pulumi from "@pulumi/pulumi";
import { rolledOutArguments } from "../../config/kubeletArguments";
import { planOfNode } from "../../config/pools";
import type { NodeConfig } from "../../config/schema/cluster";
import { containerdConfiguration } from "../hostFiles/containerdConfiguration";
import type { DeliveredFile } from "../hostFiles/delivery";
import { drainSettings } from "../hostFiles/drainSettings";
import { hostSettings, proxySettings } from "../hostFiles/hostSettings";
import { discoveryKubeconfigPath, upgradeConfiguration } from "../hostFiles/kubeadmConfiguration";
import { maintain } from "../hostFiles/maintainCommand";
import { withGeneration } from "../hostFiles/maintenanceSettings";
import { packagesDigest } from "../hostFiles/packagesDigest";
import { patchFiles } from "../hostFiles/patches";
import { registryCasDigest } from "../hostFiles/registryCas";
import { shortDigest } from "../hostFiles/shortDigest";
import { formerIdentity } from "../pulumi/nodeTypes";
import { type Kind, resourceName } from "../pulumi/resourceNames";
import { Host } from "../ssh/host";
import type { HostStep } from "../ssh/hostStep";
import type { ClusterContext } from "./clusterContext";
import { NodeComponent } from "./nodeComponent";

export interface ClusterNodeArgs extends ClusterContext {
    host: NodeConfig;
    /** Removes the Node of a host that has got a new disk. Without it, the host does not join again. */
    forgetFormer?(resource: string, parent: pulumi.Resource): HostStep;
}

/** Differences between masters and workers. */
export interface NodeKind {
    role: "master" | "worker";
    /** Certificates and kubeconfigs for `kubeadm init`. Default: kubeadm makes them. */
    given?: pulumi.Output<DeliveredFile[]>;
    /** Scripts that the host needs. Default: all. */
    scripts?: string[];
    /** The configuration file for `kubeadm join`. */
    joinConfiguration: string;
    /** When this changes, `maintain` applies the new settings to an existing node. */
    settings: string;
    /** Files for `prepare`, in addition to those that all nodes get. */
    files?: pulumi.Input<DeliveredFile[]>;
    /** Kubeconfig for the join, a secret. With it the host can act as this node and as nothing else. */
    identity: pulumi.Output<string>;
    /** Kubeconfig with which later steps use the API server, a secret. */
    actsAs: pulumi.Output<DeliveredFile[]>;
    /** Files for `maintain` on an existing node, in addition to those that all nodes get. */
    maintainFiles?: pulumi.Input<DeliveredFile[]>;
    /** Files for the join, in addition to its kubeconfig. */
    joinFiles?: pulumi.Input<DeliveredFile[]>;
}

/**
 * A host that is a node, or becomes one. All hosts are prepared at once, and join after the cluster is initialized.
 * Existing nodes are changed one after another, workers in batches.
 * When a host is removed from the configuration, it first leaves the cluster (`leave`), then it is cleaned (`reset`).
 */
export abstract class ClusterNode extends NodeComponent {
    readonly host: Host;
    /** The host as the configuration describes it. */
    readonly config: NodeConfig;
    /** Installs packages, container runtime and kubelet. When this resource is deleted, the host is reset. */
    readonly prepared: HostStep;
    protected readonly kind: NodeKind;

    /** @param kindOf gets this component, as the parent of the node's certificates */
    constructor(
        type: string,
        protected readonly args: ClusterNodeArgs,
        kindOf: (parent: pulumi.Resource) => NodeKind,
        opts: pulumi.ComponentResourceOptions,
    ) {
        super(type, `${args.cluster}-${args.host.name}`, opts);
        const kind = kindOf(this);
        this.kind = kind;
        const { cluster, clusterId, plan, host, access, runner, pki, repairs } = args;
        const recorded = args.machines?.get(host.name)?.record(this);
        // If that is refused, the host's resources keep the connection to the former machine, whose node can still leave.
        const forgotten = this.onNewDisk("forget-former", (name) => args.forgetFormer?.(name, this));
        this.host = new Host(host.name, {
            cluster,
            clusterId,
            access,
            runner,
            repairs: repairs[host.name],
            rebuilds:
                recorded && pulumi.all([recorded, forgotten?.apply((step) => step?.urn)]).apply(([count]) => count),
            brief: kind.role === "worker", // there may be hundreds
        });
        this.config = host;
        this.prepared = this.host.firstStep(
            "prepare",
            pulumi
                .all([pki.clusterFile, pki.tokenKeyFiles, kind.files ?? []])
                .apply(([clusterFile, tokenKey, files]) => [
                    clusterFile,
                    hostSettings(host.name, kind.role, plan, host),
                    {
                        path: "/etc/kubeadm-ha/containerd.toml",
                        mode: "0600", // it can contain passwords of registries
                        content: containerdConfiguration(planOfNode(plan, host).containerd),
                    },
                    { path: "/etc/kubeadm-ha/join.yaml", mode: "0644", content: kind.joinConfiguration },
                    ...tokenKey,
                    ...files,
                    ...patchFiles(plan, host, kind.role),
                ]),
            { ...this.optionsOf("host"), delete: "reset", resource: "host", scripts: kind.scripts },
        );
        this.host.hold("reset", { parent: this, dependsOn: this.prepared });
    }

    /**
     * Brings an existing node to the configured version and settings, and renews certificates that expire soon. When
     * the resource is deleted, the node leaves the cluster. Creating the resource does nothing, so it can exist before
     * the node does. So a new node waits for the masters that are being changed, but not for those that join.
     * @param initialized the initialization of the cluster
     * @param after steps before this node is changed; if their nodes leave too, they leave after this one
     * @param more files for `maintain`, in addition to those that the node always gets
     */
    reconcile(
        initialized: pulumi.Resource,
        after: pulumi.Resource[],
        more: pulumi.Input<DeliveredFile[]> = [],
    ): HostStep {
        const { gates, waits } = this.args;
        const files = pulumi.all([this.maintainFiles(), more]).apply((all) => all.flat());
        const earlier = [initialized, this.prepared, ...gates.behind(after)];
        const maintained = waits.around("upgrade", this.config.name, earlier, (dependsOn) =>
            this.host.lastStep("leave", files, {
                ...this.optionsOf("node"),
                resource: "node",
                lastFiles: [drainSettings(this.args.plan.drain)],
                update: maintain(this.args.plan.kubernetesVersion, this.settingsDigest()),
                dependsOn,
                deletedWith: this.args.wholeCluster,
                // The host refuses this delete. A replacement would record pending changes as done, and not apply them.
                deleteBeforeReplace: true,
            }),
        );
        this.host.holdMembership(maintained, this.args.wholeCluster, this);
        gates.after(this.config.name, maintained);
        return maintained;
    }

    /**
     * Runs `maintain` once on an adopted node with containerd 1.x, which the node keeps until then.
     * @param after all nodes have joined, and the earlier nodes are upgraded
     */
    upgradeContainerd(after: pulumi.Resource[]): HostStep {
        return this.args.waits.around("containerd", this.config.name, after, (dependsOn) =>
            this.host.stepOnce(this.host.resourceName("containerd"), "maintain", this.maintainFiles(), {
                parent: this,
                dependsOn,
            }),
        );
    }

    private maintainFiles(): pulumi.Output<DeliveredFile[]> {
        const { plan, host, pki } = this.args;
        const upgrade = {
            path: "/run/kubeadm-ha/upgrade.yaml",
            mode: "0644",
            content: upgradeConfiguration(plan, host, this.kind.role),
        };
        const files = pulumi
            .all([
                pki.clusterFile,
                pki.renewalClock.until,
                pki.identities.servingFiles(host),
                this.kind.maintainFiles ?? [],
            ])
            .apply(([cluster, until, serving, more]) => [
                cluster,
                upgrade,
                certificatesUntilFile(until),
                registryCasDigest(plan),
                ...serving,
                ...more,
            ]);
        return this.withIdentity(files);
    }

    private settingsDigest(): string {
        const { plan, host } = this.args;
        const patches = patchFiles(plan, host, this.kind.role);
        const settings = JSON.stringify([
            this.kind.settings,
            patches,
            planOfNode(plan, host).containerd,
            ...packagesDigest(plan),
            ...(plan.proxy ? [proxySettings(plan)] : []),
            ...(plan.adoption ? [plan.adoption] : []),
            ...(plan.adopted ? [] : rolledOutArguments(plan, host)),
        ]);
        return shortDigest(settings);
    }

    /**
     * Makes the host a node of the cluster.
     * @param after the initialization of the cluster, and other steps before a new node joins
     */
    join(after: pulumi.Resource[]): HostStep {
        const { host, pki } = this.args;
        const files = pulumi
            .all([pki.clusterFile, this.kind.identity, this.kind.joinFiles ?? [], pki.identities.servingFiles(host)])
            .apply(([clusterFile, content, joinFiles, serving]) => [
                clusterFile,
                { path: discoveryKubeconfigPath, mode: "0600", content },
                ...joinFiles,
                ...serving,
            ]);
        const step = withGeneration("join", this.args.plan);
        const dependsOn = [this.prepared, ...after];
        const rejoined = this.onNewDisk("rejoin", (name) =>
            this.host.stepOnce(name, step, pulumi.secret(files), { parent: this, dependsOn }),
        );
        const joined = this.host.stepOnce(this.host.resourceName("join"), step, pulumi.secret(files), {
            ...this.optionsOf("join"),
            dependsOn: rejoined?.apply((step) => (step ? [...dependsOn, step] : dependsOn)) ?? dependsOn,
            joins: true,
        });
        this.args.machines?.get(host.name)?.check(this.host, joined, this);
        if (host.reset) {
            this.host.checkJoin(joined, this.prepared, this);
        }
        if (host.drained) {
            this.host.step("drain", this.withIdentity(), {
                ...this.optionsOf("drain"),
                dependsOn: joined,
                delete: "uncordon",
                deletesFailed: true, // a drain that fails cordons the node, too
                deletedWith: joined,
            });
        }
        return joined;
    }

    /** Registers a step once for each new disk. It has no delete, so nothing of the former machine reaches the new one. */
    private onNewDisk(
        kind: Kind,
        register: (resource: string) => HostStep | undefined,
    ): pulumi.Output<HostStep | undefined> | undefined {
        const { cluster, host, machines, forgetFormer } = this.args;
        const machine = forgetFormer && machines?.get(host.name);
        return machine?.rebuilds.apply((count) =>
            count > 0 ? register(resourceName(cluster, host.name, `${kind}-${count}`)) : undefined,
        );
    }

    /** Adds the step's identity and the settings for draining to these files. */
    withIdentity(files: pulumi.Input<DeliveredFile[]> = []): pulumi.Output<DeliveredFile[]> {
        const { drain } = this.args.plan;
        return pulumi
            .all([this.kind.actsAs, files])
            .apply(([identity, more]) => [...identity, drainSettings(drain), ...more]);
    }

    private optionsOf(resource: string): pulumi.CustomResourceOptions {
        const { kind, args } = this;
        return {
            parent: this,
            aliases: formerIdentity(kind.role, `${args.cluster}-${args.host.name}`, resource),
        };
    }
}

/**
 * Time until which a master's certificates must be valid. No other host reads the file, but a change of it makes the
 * step run there, too.
 */
export function certificatesUntilFile(until: string): DeliveredFile {
    return { path: "/etc/kubeadm-ha/certificates-until", mode: "0644", content: `${until}\n` };
}
