// Imported from their own modules: the package's index loads more than a hundred modules, in every command.
import { NodePatch, type NodePatchArgs } from "@pulumi/kubernetes/core/v1/nodePatch";
import { Provider, type ProviderArgs } from "@pulumi/kubernetes/provider";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { Tree } from "../../config/files/tree";
import { hasPolicyAgent } from "../../config/networkAddons";
import type { Machine } from "../machines/machine";
import { lacksAttempt } from "../migrations/3-records";
import { addonsType } from "../pulumi/clusterTypes";
import { withSecretsMarked } from "../pulumi/keepSecret";
import { ProgramWork } from "../pulumi/programWork";
import { resolved } from "../pulumi/resolved";
import type { AnyMaster } from "../ssh/anyMaster";
import { type Chart, defaultNamespace, installChart } from "./chart";
import { abandonedInstalls, attemptOf, type ChartAttempt, hasSucceeded, reversalsOf } from "./chartAttempts";
import { addonValues } from "./chartValues";
import { cilium } from "./cilium";
import { droppedData } from "./droppedData";
import { wasStarted } from "./expiringJob";
import { flannel } from "./flannel";
import { isRelease } from "./helmRelease";
import { LiveObject } from "./liveObject";
import { addonManifests, type LoadedManifest } from "./loadManifest";
import {
    type KubernetesObject,
    keepObject,
    Manifest,
    type ManifestContext,
    type ManifestOptions,
    nameOf,
} from "./manifest";
import type { NetworkManifest } from "./networkManifest";
import { type AddonResource, foreignObjects, type Ownership, ownershipOf } from "./ownership";
import { freeRelease } from "./pendingRelease";
import { policyAgentObjects } from "./policyAgent";
import { agentSelector, type FormerCluster } from "./policyEnforcement";
import { renderChart } from "./renderChart";
import { checkUninstall } from "./uninstallGuard";
import { UpgradeGuard } from "./upgradeGuard";

export interface AddonsArgs {
    plan: ClusterPlan;
    /** Only for Calico, and for a manifest of the user. */
    manifest?: NetworkManifest;
    /** Those of `addons`, by name. Default: they are read from the files or URLs in `plan`. */
    manifests?: Map<string, LoadedManifest>;
    /** Those of the charts in `addons`, by name. Default: they are read as well. */
    values?: Map<string, Tree>;
    /** What the state has. Default: nothing. */
    previous?: FormerCluster;
    /** No add-on changes before this, and none if it rejects. */
    checked?: Promise<unknown>;
    /** Tells what the cluster has. Default: nothing. */
    anyMaster?: AnyMaster;
    /** That of the cluster's run. Default: its own. */
    work?: ProgramWork;
    kubeconfig: pulumi.Input<string>;
    /** When it is deleted, everything in the cluster is gone, too. */
    wholeCluster: pulumi.Resource;
    initialized: pulumi.Resource;
    /** The step that gives the kubeconfig its rights. */
    granted: pulumi.Resource;
    /** Every master has checked that the cluster can have the configured network. */
    prepared: pulumi.Resource[];
    /** The masters have the configured version, settings and endpoint. */
    reconciled?: pulumi.Resource[];
    /** In a restored cluster, the user's add-ons wait until it admits their pods. */
    admitsPods?: Promise<pulumi.Resource>;
    nodes: LabelledNode[];
    /** Workers whose labels stay as they are. Default: none. */
    paused?: { config: { name: string }; joined?: pulumi.Resource }[];
    /** By the name of the node. Default: none. */
    machines?: Map<string, Machine>;
}

interface LabelledNode {
    name: string;
    labels: Record<string, string>;
    joined: pulumi.Resource;
}

/** Resources inside the cluster: its network, the user's add-ons, and the labels of its nodes. */
export class Addons extends pulumi.ComponentResource {
    /** The manifest or the chart of `network.cni`, if this program installs one. */
    readonly networkAddon: pulumi.Output<pulumi.Resource>[];
    /** That, and the policy agent, which waits for it. */
    readonly podNetwork: pulumi.Output<pulumi.Resource>[];
    /** The charts and manifests of `addons`. */
    readonly listed: pulumi.Resource[] = [];
    /** The objects of all manifests, by the names of their resources without that of this component. */
    private readonly objects = new Map<string, KubernetesObject>();
    private readonly manifests: Manifest[] = [];
    /** The namespace of each chart, by the name of its resource. */
    private readonly charts = new Map<string, string>();
    private readonly work: ProgramWork;
    private readonly kept: Promise<pulumi.Resource[]>;
    private previous?: Promise<AddonResource[]>;
    private ownerships?: Map<string, Ownership>;
    private ofAddons?: Provider;
    private ofUser?: Provider;

    constructor(
        private readonly name: string,
        private readonly args: AddonsArgs,
        opts: pulumi.ComponentResourceOptions,
    ) {
        super(addonsType, name, {}, opts);
        this.work = args.work ?? new ProgramWork();
        this.networkAddon = this.network();
        this.podNetwork = [...this.networkAddon, ...this.policyAgent(this.networkAddon)];
        this.installListed();
        this.kept = this.work.start(Promise.all([this.keepData(), this.keepLabels()]).then((all) => all.flat()));
        for (const node of args.nodes) {
            this.labels(node);
        }
        this.registerOutputs({});
    }

    /** For the user's resources. It refuses to take over an object: after a rename, Pulumi would delete that with the old resource. */
    get provider(): Provider {
        const name = "workloads";
        // The user's resources are replaced if they move to a provider with another identifier, as after a rename of the cluster.
        const identifierIn = (previous: AddonResource[]): string => {
            const providers = previous.filter(({ outputs }) => outputs.clusterIdentifier);
            const former = providers.find((one) => one.name === name) ?? providers[0];
            return `${former?.outputs.clusterIdentifier ?? this.name}`;
        };
        this.ofUser ??= this.createProvider(`${this.name}-${name}`, {
            clusterIdentifier: identifierIn(this.args.previous?.addons ?? []),
        });
        return this.ofUser;
    }

    /** Created on first use: a cluster without add-ons needs no plugin for them. */
    private get addonProvider(): Provider {
        // An interrupted run leaves objects that are not in the state.
        this.ofAddons ??= this.createProvider(this.name, { clusterIdentifier: this.name, upsertExistingObjects: true });
        return this.ofAddons;
    }

    /** Without `clusterIdentifier`, a changed kubeconfig would replace everything in the cluster. */
    private createProvider(name: string, settings: ProviderArgs): Provider {
        const { kubeconfig, initialized, granted } = this.args;
        // The plugin checks the cluster as soon as it is configured, and only then.
        return new Provider(name, { kubeconfig, ...settings }, { parent: this, dependsOn: [initialized, granted] });
    }

    /** The resources of all manifests. They are registered later than the others. */
    async objectResources(): Promise<pulumi.Resource[]> {
        const ofManifests = this.manifests.map(({ resources }) => resources);
        return (await Promise.all([...ofManifests, this.kept])).flat();
    }

    private network(): pulumi.Output<pulumi.Resource>[] {
        const { plan, manifest, prepared, reconciled = [] } = this.args;
        const { cni, podSubnet } = plan.network;
        if (cni === "none") {
            return [];
        }
        if (cni === "cilium") {
            // Its agents may use the endpoint, and a new one works only after the masters have it.
            return [pulumi.output(this.chart("network", cilium(plan), [...prepared, ...reconciled]))];
        }
        const loaded = manifest ?? {
            objects: flannel({ podSubnet, pluginOnHosts: plan.packages.source === "bundle" }),
        };
        // A former network must not run beside the next one.
        return [
            pulumi.output(this.manifest("network", loaded, prepared, { neverRetained: ["DaemonSet", "Deployment"] })),
        ];
    }

    private policyAgent(after: pulumi.Output<pulumi.Resource>[]): pulumi.Output<pulumi.Resource>[] {
        const { plan, previous, checked } = this.args;
        if (!hasPolicyAgent(plan.network)) {
            return [];
        }
        const selector = Promise.resolve(checked).then(() =>
            agentSelector(plan.network.policies, previous, () => this.masterAfter(after), this),
        );
        const objects = policyAgentObjects(pulumi.output(this.work.start(selector)));
        return [pulumi.output(this.manifest("policies", { objects }, after, {}))];
    }

    /** Each add-on comes after the previous one, whose CRDs it may need. */
    private installListed(): void {
        const {
            plan,
            prepared,
            reconciled = [],
            nodes,
            manifests = addonManifests(plan),
            values = addonValues(plan),
        } = this.args;
        for (const [index, { chart, ...addon }] of plan.addons.entries()) {
            const name = `listed-${addon.name}`;
            // Helm waits for a chart's hooks, and pods need nodes.
            const joins = chart || addon.waitSeconds ? nodes.map(({ joined }) => joined) : [];
            const after = [
                ...prepared,
                ...reconciled,
                ...(index === 0 ? this.podNetwork : this.listed.slice(-1)),
                ...joins,
                ...(this.args.admitsPods ? [this.args.admitsPods] : []),
            ];
            const valuesFrom = `cluster.addons[${index}].values`;
            this.listed.push(
                chart === undefined
                    ? this.manifest(name, manifests.get(addon.name) as LoadedManifest, after, addon)
                    : this.chart(name, { ...addon, chart, values: values.get(addon.name), valuesFrom }, after),
            );
        }
    }

    private chart(name: string, chart: Chart, after: pulumi.Input<pulumi.Resource>[]): pulumi.Resource {
        /** The release in the state, and whether this attempt was its last success. */
        const former = async (attempt: ChartAttempt): Promise<{ release?: AddonResource; isSame: boolean }> => {
            const own = (await this.inState()).filter((resource) => resource.name === name);
            return { release: own.find(isRelease), isSame: hasSucceeded(own, name, attempt) };
        };
        const beforeHelm = async (namespace: string, attempt: ChartAttempt): Promise<void> => {
            const all = await this.inState(); // empty in the first run
            const { release, isSame } = await former(attempt);
            const mayBeBlocked = all.length > 0 && !(release && isSame);
            const master = mayBeBlocked && (await this.masterAfter(after));
            if (master) {
                const blocked = { name: chart.name, namespace, isInState: Boolean(release) };
                await this.work.start(freeRelease(blocked, master, this));
            }
        };
        const guard = this.master && new UpgradeGuard(this.master, (inputs) => renderChart(inputs, this.addonProvider));
        const options = { ...this.optionsAfter(after), hooks: guard?.hooks(this) };
        const release = installChart(`${this.name}-${name}`, chart, options, {
            attemptName: `${this.name}-${attemptOf(name)}`,
            lacksAttempt: async () => lacksAttempt(await this.inState(), name, attemptOf(name)),
            reversals: async (digest) => reversalsOf(await this.inState(), name, digest),
            beforeHelm,
            hadNullsAllowed: (attempt) =>
                former(attempt).then(({ release, isSame }) => isSame && release?.outputs.allowNullValues === true),
        });
        this.charts.set(name, chart.namespace ?? defaultNamespace);
        return release;
    }

    private manifest(
        name: string,
        { objects }: LoadedManifest,
        after: pulumi.Input<pulumi.Resource>[],
        { waitSeconds, neverRetained }: Partial<ManifestContext>,
    ): Manifest {
        for (const object of objects) {
            this.objects.set(`${name}-${nameOf(object)}`, object);
        }
        const manifest = new Manifest(`${this.name}-${name}`, objects, this.optionsAfter(after), {
            waitSeconds,
            neverRetained,
            master: this.args.anyMaster,
            readyMaster: () => this.masterAfter(after),
            wasStarted: async (object) => wasStarted(object, await this.inState()),
            ownership: async (object) => {
                const previous = await this.inState(); // by then, all manifests are known
                this.ownerships ??= ownershipOf(this.objects, previous);
                return this.ownerships.get(`${name}-${nameOf(object)}`) as Ownership;
            },
            foreign: async (added) => {
                const master = await this.masterAfter(after);
                const found = master ? await this.work.start(foreignObjects(added, master, this)) : [];
                return pulumi.runtime.isDryRun() ? undefined : found;
            },
        });
        this.manifests.push(manifest);
        return manifest;
    }

    /** Keeps the objects with data that no manifest has any more. */
    private async keepData(): Promise<pulumi.Resource[]> {
        const previous = await this.inState();
        this.ownerships ??= ownershipOf(this.objects, previous);
        const { kept, notice } = await droppedData(previous, this.ownerships, async (object) =>
            this.master ? new LiveObject(object, this.master).read() : object,
        );
        if (notice) {
            pulumi.log.warn(notice, this);
        }
        return kept.map((one) => keepObject(`${this.name}-${one.name}`, one, this.optionsAfter([])));
    }

    /** Every add-on waits for this. @throws RunError if a chart that goes would take data with it */
    private inState(): Promise<AddonResource[]> {
        this.previous ??= Promise.resolve(this.args.checked).then(async () => {
            const previous = this.args.previous?.addons ?? [];
            await this.work.start(this.checkUninstalls(previous));
            return previous;
        });
        return this.previous;
    }

    private async checkUninstalls(previous: AddonResource[]): Promise<void> {
        for (const warning of abandonedInstalls(previous, [...this.charts.keys()])) {
            pulumi.log.warn(warning, this);
        }
        for (const release of previous.filter(isRelease)) {
            if (this.charts.get(release.name) !== release.outputs.namespace) {
                for (const warning of await checkUninstall(release, this.master)) {
                    pulumi.log.warn(warning, this);
                }
            }
        }
    }

    /** Undefined in a preview. */
    private get master(): AnyMaster | undefined {
        return this.work.mayConnect ? this.args.anyMaster : undefined;
    }

    /** Waits for these resources. Undefined if the engine installs nothing after them. */
    private async masterAfter(after: pulumi.Input<pulumi.Resource>[]): Promise<AnyMaster | undefined> {
        if (!this.work.mayConnect) {
            return undefined;
        }
        const { initialized, granted, anyMaster } = this.args;
        const expanded = (await resolved(after)).map((one) => (one instanceof Manifest ? one.resources : [one]));
        const earlier = [initialized, granted, ...(await Promise.all(expanded)).flat()];
        return (await this.work.mayFollow(earlier)) ? anyMaster : undefined;
    }

    private optionsAfter(resources: pulumi.Input<pulumi.Resource>[]): ManifestOptions {
        const { initialized, wholeCluster } = this.args;
        return {
            parent: this,
            provider: this.addonProvider,
            after: [initialized, ...resources],
            deletedWith: wholeCluster,
        };
    }

    private async keepLabels(): Promise<pulumi.Resource[]> {
        const previous = await this.inState();
        return (this.args.paused ?? []).flatMap(({ config: { name }, joined }) =>
            joined && previous.some((one) => one.name === `${name}-labels`)
                ? this.patchNode(name, { name }, joined, ["metadata"])
                : [],
        );
    }

    /** Patches the labels and does not replace them, so that labels from others stay. */
    private labels({ name, labels, joined }: LabelledNode): void {
        if (Object.keys(labels).length === 0) {
            return;
        }
        // A new Node lacks the labels, so the patch must change.
        const rebuilds = this.args.machines?.get(name)?.rebuilds ?? pulumi.output(0);
        const annotations = rebuilds.apply((count) => ({
            "pulumi.com/patchForce": "true",
            ...(count > 0 && { "kubeadm-ha/rebuilds": `${count}` }),
        }));
        this.patchNode(name, { name, labels: withSecretsMarked(labels), annotations }, joined);
    }

    private patchNode(
        name: string,
        metadata: NodePatchArgs["metadata"],
        joined: pulumi.Resource,
        ignoreChanges?: string[],
    ): NodePatch {
        return new NodePatch(
            `${this.name}-${name}-labels`,
            { metadata },
            {
                ignoreChanges,
                parent: this,
                provider: this.addonProvider,
                dependsOn: joined,
                // Reverting the patch of a Node that was deleted would create the Node again.
                deletedWith: joined,
            },
        );
    }
}
