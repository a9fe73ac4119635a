import * as pulumi from "@pulumi/pulumi";
import type { KubernetesObject } from "../../config/files/readManifest";
import { unknownText } from "../ssh/projectFiles";
import { type AddonResource, hasOtherCreator, type Ownership, retainAnnotation, retainMarkOf } from "./ownership";

export type { KubernetesObject };

/** Kinds that other objects of the same manifest need first. */
const first = ["Namespace", "CustomResourceDefinition"];

/** Kinds that `waitSeconds` waits for. Others, such as an Ingress, may need a later add-on. */
const workloads = ["Deployment", "DaemonSet", "StatefulSet"];

export interface ManifestOptions extends pulumi.ComponentResourceOptions {
    deletedWith: pulumi.Resource;
    after: pulumi.Input<pulumi.Resource>[];
}

/** What a manifest knows of the cluster. */
export interface ManifestContext {
    waitSeconds?: number;
    /** Kinds that go with the manifest, whoever has created them. Default: none. */
    neverRetained?: string[];
    ownership(object: KubernetesObject): Promise<Ownership>;
    /** Returns those that the cluster has from somebody else; undefined in a preview. */
    foreign(objects: KubernetesObject[]): Promise<KubernetesObject[] | undefined>;
}

const emptyCluster: ManifestContext = { ownership: async () => ({ isShared: false }), foreign: async () => [] };

/**
 * The objects of a manifest, one plain resource each. No other form can be previewed while the API server is
 * unreachable. By default, nothing waits for readiness, because pods wait for nodes and, without a network, nodes wait for pods.
 */
export class Manifest extends pulumi.ComponentResource {
    /** One for each object. */
    readonly resources: Promise<pulumi.Resource[]>;

    constructor(
        name: string,
        objects: KubernetesObject[],
        opts: ManifestOptions,
        context: ManifestContext = emptyCluster,
    ) {
        const { deletedWith, after, ...options } = opts;
        super("kubeadm:index:Manifest", name, {}, options);
        this.resources = withOptions(objects, context).then((all) => {
            const create = (isEarly: boolean, dependsOn: pulumi.Input<pulumi.Resource>[]): pulumi.Resource[] =>
                all
                    .filter(({ object }) => first.includes(object.kind) === isEarly)
                    .map(
                        ({ object, ...own }) =>
                            new ManifestObject(`${name}-${nameOf(object)}`, object, {
                                ...own,
                                parent: this,
                                deletedWith,
                                dependsOn,
                            }),
                    );
            const early = create(true, [deletedWith, ...after]);
            return [...early, ...create(false, [deletedWith, ...after, ...early])];
        });
    }

    /** Makes a resource that depends on this component wait until it has its children. */
    protected override async initialize(): Promise<void> {
        await Promise.resolve(); // the SDK calls this before the constructor has set the fields
        await this.resources;
    }
}

interface PlannedObject extends pulumi.CustomResourceOptions {
    object: KubernetesObject;
}

async function withOptions(objects: KubernetesObject[], context: ManifestContext): Promise<PlannedObject[]> {
    const ownerships = await Promise.all(objects.map(context.ownership));
    const added = objects.filter((_, index) => !ownerships[index].former);
    const foreign = added.length > 0 ? await context.foreign(added) : [];
    return objects.map((object, index) => {
        const { former, isShared } = ownerships[index];
        const waitSeconds = workloads.includes(object.kind) ? context.waitSeconds : undefined;
        const ofNew = foreign ? `${foreign.includes(object)}` : unknownText;
        const mark = former ? retainMarkOf(former) : ofNew;
        const annotations = {
            // Like `kubectl apply`, it takes fields over, also from an interrupted run. Objects of earlier versions stay as they
            // are: applying them again would undo changes by hand.
            ...(mark && { [retainAnnotation]: isShared ? "true" : mark, "pulumi.com/patchForce": "true" }),
            // With a new manager for each creation, a field that is removed later would stay.
            ...(mark && !isShared && { "pulumi.com/patchFieldManager": "pulumi-kubernetes-addons" }),
            ...object.metadata.annotations,
            ...(waitSeconds ? { "pulumi.com/timeoutSeconds": `${waitSeconds}` } : { "pulumi.com/skipAwait": "true" }),
        } as Record<string, string>;
        const isForeign = annotations[retainAnnotation] === "true" || (former && !mark && hasOtherCreator(former));
        return {
            object: { ...object, metadata: { ...object.metadata, annotations } },
            aliases: former ? [former.urn] : [],
            retainOnDelete: isShared || (isForeign && !context.neverRetained?.includes(object.kind)) || undefined,
        };
    });
}

/** Leaves an object of the state as it is. Pulumi takes `retainOnDelete` from the state, so one that is not registered would go. */
export function keepObject(name: string, { urn, outputs }: AddonResource, opts: ManifestOptions): pulumi.Resource {
    const { apiVersion, kind, metadata } = outputs as KubernetesObject;
    const { after, ...options } = opts;
    return new ManifestObject(
        name,
        { apiVersion, kind, metadata: { name: metadata.name } },
        {
            ...options,
            dependsOn: [opts.deletedWith, ...after],
            aliases: [urn],
            ignoreChanges: ["*"],
            retainOnDelete: true,
        },
    );
}

/** An object of any kind, as the provider's own classes register it. */
class ManifestObject extends pulumi.CustomResource {
    constructor(name: string, object: KubernetesObject, opts: pulumi.CustomResourceOptions) {
        const group = object.apiVersion.includes("/") ? "" : "core/";
        super(`kubernetes:${group}${object.apiVersion}:${object.kind}`, name, object, opts);
    }
}

/** The end of the name of an object's resource. */
export function nameOf({ kind, metadata }: KubernetesObject): string {
    return [kind.toLowerCase(), metadata.namespace, metadata.name].filter(Boolean).join("-");
}
