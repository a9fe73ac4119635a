import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { rolledOutArguments } from "../../config/kubeletArguments";
import { planOfNode } from "../../config/planOfNode";
import type { NodeConfig } from "../../config/schema/cluster";
import { checkpointDigest } from "../hostFiles/checkpointSettings";
import { containerdConfiguration } from "../hostFiles/containerdConfiguration";
import { type DeliveredFile, listFile } from "../hostFiles/delivery";
import { drainSettings } from "../hostFiles/drainSettings";
import { hostSettings, proxySettings } from "../hostFiles/hostSettings";
import { discoveryKubeconfigPath, upgradeConfiguration } from "../hostFiles/kubeadmConfiguration";
import { packagesDigest } from "../hostFiles/packagesDigest";
import { patchFiles } from "../hostFiles/patches";
import { registryCasDigest } from "../hostFiles/registryCas";
import { shortDigest } from "../hostFiles/shortDigest";
import { componentTypes } from "../pulumi/nodeTypes";
import type { Host, StepInputs } from "../ssh/host";
import type { HostStep } from "../ssh/hostStep";
import type { ClusterContext } from "./clusterContext";
import { checkStillJoined } from "./joinChecks";
import { NodeComponent } from "./nodeComponent";

export interface ClusterNodeArgs extends ClusterContext {
    host: NodeConfig;
}

type Files = pulumi.Input<DeliveredFile[]>;

/** Names settings that the scripts add by themselves. No script reads it, but with a new line, `maintain` brings one to running nodes. */
const hostDefaults = listFile("host-defaults", ["image-sync"]);

/** What differs between a running master and a running worker. */
export interface NodeKind {
    /** When this changes, `maintain` applies the new settings. */
    settings: string;
    /** Kubeconfig with which steps use the API server, a secret. */
    actsAs: pulumi.Output<DeliveredFile[]>;
    /** Files for `maintain`, in addition to those that all nodes get. */
    maintainFiles?: Files;
}

/** What masters and workers share. */
export abstract class ClusterNode extends NodeComponent {
    /** The host as the configuration describes it. */
    readonly config: NodeConfig;
    abstract readonly host: Host;
    /** Installs packages, container runtime and kubelet. */
    abstract readonly prepared: HostStep;
    protected abstract readonly kind: NodeKind;

    constructor(
        private readonly role: "master" | "worker",
        protected readonly args: ClusterNodeArgs,
        opts: pulumi.ComponentResourceOptions,
    ) {
        super(componentTypes[role], `${args.cluster}-${args.host.name}`, opts);
        this.config = args.host;
    }

    /**
     * Makes the host a node of the cluster.
     * @param after the initialization of the cluster, and other steps before a new node joins
     */
    abstract join(after: pulumi.Resource[]): HostStep;

    /**
     * @param joinConfiguration the file for `kubeadm join`
     * @param more files in addition to those that all nodes get
     */
    protected prepare(joinConfiguration: string, more: Files = []): HostStep {
        const { plan, host, pki } = this.args;
        const files = pulumi.all([pki.clusterFile, pki.tokenKeyFiles, more]).apply(([clusterFile, tokenKey, own]) => [
            clusterFile,
            hostSettings(host.name, this.role, plan, host),
            {
                path: "/etc/kubeadm-ha/containerd.toml",
                mode: "0600", // it can contain passwords of registries
                content: containerdConfiguration(planOfNode(plan, host).containerd),
            },
            { path: "/etc/kubeadm-ha/join.yaml", mode: "0644", content: joinConfiguration },
            ...tokenKey,
            ...own,
            ...patchFiles(plan, host, this.role),
        ]);
        this.host.record(this.role, { parent: this });
        return this.host.register("host", { files }, { parent: this });
    }

    /**
     * @param identity kubeconfig with which the host can act as this node, and as nothing else
     * @param more files in addition to those that all nodes get
     */
    protected joinFiles(identity: pulumi.Output<string>, more: Files[]): pulumi.Output<DeliveredFile[]> {
        const { host, pki } = this.args;
        const files = pulumi
            .all([pki.clusterFile, identity, pulumi.all(more), pki.identities.servingFiles(host)])
            .apply(([clusterFile, content, own, serving]) => [
                clusterFile,
                { path: discoveryKubeconfigPath, mode: "0600", content },
                ...own.flat(),
                ...serving,
            ]);
        return pulumi.secret(files);
    }

    /** Checks in later runs that the node is still there. */
    protected afterJoin(joined: HostStep): void {
        checkStillJoined(this, "join", joined, this.args.machines?.get(this.config.name));
    }

    /** @param after the node's join, and other steps before the drain */
    drainIfConfigured(after: pulumi.Resource[]): void {
        if (this.config.drained) {
            this.args.waits.around("drain", this.config.name, after, (dependsOn) =>
                this.host.register("drain", { files: this.withIdentity() }, { parent: this, dependsOn }),
            );
        }
    }

    /**
     * Brings a running node to the configured version and settings, and renews certificates that expire soon. On a new
     * host, creating the resource does nothing, so it can exist before the node does. So a new node waits for the masters that are being changed,
     * but not for those that join.
     * @param initialized the initialization of the cluster
     * @param after steps before this node is changed
     */
    reconcile(
        initialized: pulumi.Resource,
        after: pulumi.Input<pulumi.Resource>[],
        reported?: StepInputs["reported"],
        isProvisional?: StepInputs["isProvisional"],
    ): HostStep {
        const { plan, gates, waits } = this.args;
        const inputs = {
            // With these in the command, a plan shows that they change.
            args: [
                plan.kubernetesVersion,
                settingsDigest(plan, this.config, this.role, this.kind.settings),
                ...checkpointDigest(plan, this.config),
            ],
            files: this.maintainFiles(),
            reported,
            isProvisional,
        };
        const earlier = [initialized, this.prepared, ...gates.behind(after)];
        const node = waits.around("upgrade", this.config.name, earlier, (dependsOn) =>
            this.host.register("node", inputs, { parent: this, dependsOn }),
        );
        gates.after(this.config.name, node);
        return node;
    }

    /**
     * Upgrades an adopted node with containerd 1.x, which the node keeps until then.
     * @param after all nodes have joined, and the earlier nodes are upgraded
     */
    upgradeContainerd(after: pulumi.Resource[]): HostStep {
        return this.args.waits.around("containerd", this.config.name, after, (dependsOn) =>
            this.host.register("containerd", { files: this.maintainFiles() }, { parent: this, dependsOn }),
        );
    }

    private maintainFiles(): pulumi.Output<DeliveredFile[]> {
        const { plan, host, pki, revertedRollbacks } = this.args;
        const upgrade = {
            path: "/run/kubeadm-ha/upgrade.yaml",
            mode: "0644",
            content: upgradeConfiguration(plan, host, this.role),
        };
        const files = pulumi
            .all([
                pki.clusterFile,
                pki.renewalClock.until,
                pki.identities.servingFiles(host),
                this.kind.maintainFiles ?? [],
                revertedRollbacks ?? [],
            ])
            .apply(([cluster, until, serving, more, reverted]) => [
                cluster,
                upgrade,
                certificatesUntilFile(until),
                registryCasDigest(plan),
                hostDefaults,
                ...serving,
                ...more,
                ...reverted,
            ]);
        return this.withIdentity(files);
    }

    /** Adds the step's identity and the settings for draining to these files. */
    withIdentity(files: Files = []): pulumi.Output<DeliveredFile[]> {
        const { drain } = this.args.plan;
        return pulumi
            .all([this.kind.actsAs, files])
            .apply(([identity, more]) => [...identity, drainSettings(drain), ...more]);
    }
}

/** When this changes, `maintain` applies the new settings. @param ofRole `settings` of the node's kind */
export function settingsDigest(plan: ClusterPlan, host: NodeConfig, role: "master" | "worker", ofRole: string): string {
    const settings = JSON.stringify([
        ofRole,
        patchFiles(plan, host, role),
        planOfNode(plan, host).containerd,
        ...packagesDigest(plan),
        ...(plan.proxy ? [proxySettings(plan)] : []),
        ...(plan.adoption ? [plan.adoption] : []),
        ...(plan.adopted ? [] : rolledOutArguments(plan, host)),
    ]);
    return shortDigest(settings);
}

/**
 * Time until which a master's certificates must be valid. No other host reads the file, but a change of it makes the
 * step run there, too.
 */
export function certificatesUntilFile(until: string): DeliveredFile {
    return { path: "/etc/kubeadm-ha/certificates-until", mode: "0644", content: `${until}\n` };
}
