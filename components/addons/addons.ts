// Imported from their own modules: the package's index loads more than a hundred modules, in every command.
import { NodePatch } from "@pulumi/kubernetes/core/v1/nodePatch";
import { Provider } from "@pulumi/kubernetes/provider";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { Machine } from "../machines/machine";
import { withSecretsMarked } from "../pulumi/keepSecret";
import { installChart } from "./chart";
import { cilium } from "./cilium";
import { flannel } from "./flannel";
import { addonManifests, type LoadedManifest } from "./loadManifest";
import { Manifest, type ManifestOptions } from "./manifest";
import { type NetworkManifest, networkManifest } from "./networkManifest";

export interface AddonsArgs {
    plan: ClusterPlan;
    /** Default: it is read from the file or URL in `plan`. */
    manifest?: NetworkManifest;
    /** Those of `addons`, by name. Default: they are read from the files or URLs in `plan`. */
    manifests?: Map<string, LoadedManifest>;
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
    nodes: LabelledNode[];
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
    /** The objects of the pod network, if this program installs one. */
    readonly podNetwork: pulumi.Output<pulumi.Resource>[];
    /** The charts and manifests of `addons`. */
    private readonly listed: pulumi.Resource[] = [];
    private madeProvider?: Provider;

    constructor(
        private readonly name: string,
        private readonly args: AddonsArgs,
        opts: pulumi.ComponentResourceOptions,
    ) {
        super("kubeadm:index:Addons", name, {}, opts);
        this.podNetwork = this.network();
        this.installListed();
        for (const node of args.nodes) {
            this.labels(node);
        }
        this.registerOutputs({});
    }

    /** Created on first use: a cluster without add-ons needs no plugin for them. */
    get provider(): Provider {
        this.madeProvider ??= new Provider(
            this.name,
            {
                kubeconfig: this.args.kubeconfig,
                // Without it a changed kubeconfig would replace everything in the cluster.
                clusterIdentifier: this.name,
            },
            // The plugin checks the cluster as soon as it is configured, and only then.
            { parent: this, dependsOn: [this.args.initialized, this.args.granted] },
        );
        return this.madeProvider;
    }

    private network(): pulumi.Output<pulumi.Resource>[] {
        const { plan, prepared, reconciled = [] } = this.args;
        const { cni, podSubnet } = plan.network;
        const name = `${this.name}-network`;
        if (cni === "none") {
            return [];
        }
        if (cni === "cilium") {
            // Its agents may use the endpoint, and a new one works only after the masters have it.
            return [pulumi.output(installChart(name, cilium(plan), this.optionsAfter([...prepared, ...reconciled])))];
        }
        const options = this.optionsAfter(prepared);
        const { manifest = networkManifest(plan) } = this.args;
        const loaded = manifest ?? {
            objects: flannel({ podSubnet, pluginOnHosts: plan.packages.source === "bundle" }),
        };
        return [pulumi.output(Promise.resolve().then(() => this.manifest(name, loaded, options)))];
    }

    /** Each add-on comes after the previous one, whose CRDs it may need. */
    private installListed(): void {
        const { plan, prepared, reconciled = [], nodes, manifests = addonManifests(plan) } = this.args;
        for (const [index, { chart, ...addon }] of plan.addons.entries()) {
            const name = `${this.name}-listed-${addon.name}`;
            const after = [...prepared, ...reconciled, ...(index === 0 ? this.podNetwork : this.listed.slice(-1))];
            if (chart === undefined) {
                this.listed.push(
                    this.manifest(name, manifests.get(addon.name) as LoadedManifest, this.optionsAfter(after)),
                );
            } else {
                // Helm waits for a chart's hooks, and their pods need nodes.
                const options = this.optionsAfter([...after, ...nodes.map(({ joined }) => joined)]);
                this.listed.push(
                    installChart(name, { ...addon, chart, valuesFrom: `cluster.addons[${index}].values` }, options),
                );
            }
        }
    }

    private manifest(name: string, { objects, warning }: LoadedManifest, options: ManifestOptions): Manifest {
        if (warning) {
            pulumi.log.warn(warning, this);
        }
        return new Manifest(name, objects, options);
    }

    private optionsAfter(resources: pulumi.Input<pulumi.Resource>[]): ManifestOptions {
        const { initialized, wholeCluster } = this.args;
        return { parent: this, provider: this.provider, after: [initialized, ...resources], deletedWith: wholeCluster };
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
        new NodePatch(
            `${this.name}-${name}-labels`,
            { metadata: { name, labels: withSecretsMarked(labels), annotations } },
            {
                parent: this,
                provider: this.provider,
                dependsOn: joined,
                // Reverting the patch of a Node that was deleted would create the Node again.
                deletedWith: joined,
            },
        );
    }
}
