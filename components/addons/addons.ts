// Imported from their own modules: the package's index loads more than a hundred modules, in every command.
import { NodePatch } from "@pulumi/kubernetes/core/v1/nodePatch";
import { Provider } from "@pulumi/kubernetes/provider";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { withSecretsMarked } from "../pulumi/keepSecret";
import { flannel } from "./flannel";
import { Manifest } from "./manifest";
import { type NetworkManifest, networkManifest } from "./networkManifest";

export interface AddonsArgs {
    plan: ClusterPlan;
    /** Default: it is read from the file or URL in `plan`. */
    manifest?: NetworkManifest;
    kubeconfig: pulumi.Input<string>;
    /** When it is deleted, everything in the cluster is gone, too. */
    wholeCluster: pulumi.Resource;
    initialized: pulumi.Resource;
    /** The step that gives the kubeconfig its rights. */
    granted: pulumi.Resource;
    /** Every master has checked that the cluster can have the configured network. */
    prepared: pulumi.Resource[];
    nodes: LabelledNode[];
}

interface LabelledNode {
    name: string;
    labels: Record<string, string>;
    joined: pulumi.Resource;
}

/** Resources inside the cluster: its network and the labels of its nodes. */
export class Addons extends pulumi.ComponentResource {
    /** The objects of the pod network, if this program installs one. */
    readonly podNetwork: pulumi.Output<Manifest>[];
    private madeProvider?: Provider;

    constructor(
        private readonly name: string,
        private readonly args: AddonsArgs,
        opts: pulumi.ComponentResourceOptions,
    ) {
        super("kubeadm:index:Addons", name, {}, opts);
        this.podNetwork = this.network();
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

    private network(): pulumi.Output<Manifest>[] {
        const { plan, wholeCluster, initialized, prepared, manifest = networkManifest(plan) } = this.args;
        const { cni, podSubnet } = plan.network;
        if (cni === "none") {
            return [];
        }
        if (manifest?.warning) {
            pulumi.log.warn(manifest.warning, this);
        }
        const objects = manifest?.objects ?? flannel({ podSubnet, pluginOnHosts: plan.packages.source === "bundle" });
        const options = {
            parent: this,
            provider: this.provider,
            after: [initialized, ...prepared],
            deletedWith: wholeCluster,
        };
        return [pulumi.output(objects).apply((known) => new Manifest(`${this.name}-network`, known, options))];
    }

    /** Patches the labels and does not replace them, so that labels from others stay. */
    private labels({ name, labels, joined }: LabelledNode): void {
        if (Object.keys(labels).length === 0) {
            return;
        }
        new NodePatch(
            `${this.name}-${name}-labels`,
            { metadata: { name, labels: withSecretsMarked(labels), annotations: { "pulumi.com/patchForce": "true" } } },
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
