import * as pulumi from "@pulumi/pulumi";
import type { KubernetesObject } from "../../config/files/readManifest";
import { manifestType } from "../pulumi/clusterTypes";
import { isMocked } from "../pulumi/mocks";
import type { AnyMaster } from "../ssh/anyMaster";
import { unknownText } from "../ssh/projectFiles";
import { dataGuard } from "./dataGuard";
import { isExpiringJob, jobRecord } from "./expiringJob";
import { mayBeReplaced } from "./immutableFields";
import { titleOf } from "./liveObject";
import { type AddonResource, hasOtherCreator, type Ownership, retainAnnotation, retainMarkOf } from "./ownership";
import { replacementOptions } from "./replacement";
import { hasClaimsOfPods, scaleGuard } from "./scaleGuard";

export type { KubernetesObject };

/** Kinds that other objects of the same manifest need first. */
const first = ["Namespace", "CustomResourceDefinition"];

/** Kinds that `waitSeconds` waits for. Others, such as an Ingress, may need a later add-on. */
const workloads = ["Deployment", "DaemonSet", "StatefulSet"];

/**
 * A preview would try a replacement on the old object, which refuses it. The plugin tries no object with an unknown value, such as this
 * annotation. It is ignored, so the engine passes it on only if it replaces the object.
 * Source: Pulumi's pkg/resource/deploy/step_generator.go, which checks a replacement with the inputs of the program
 */
const previewAnnotation = "kubeadm-ha-preview";

export interface ManifestOptions extends pulumi.ComponentResourceOptions {
    deletedWith: pulumi.Resource;
    after: pulumi.Input<pulumi.Resource>[];
}

/** What a manifest knows of the cluster. */
export interface ManifestContext {
    waitSeconds?: number;
    /** Kinds that go with the manifest, whoever has created them. Default: none. */
    neverRetained?: string[];
    /** Default: none, so nothing waits for a deletion. */
    master?: AnyMaster;
    /** Waits until the manifest is due. Undefined in a preview. */
    readyMaster(): Promise<AnyMaster | undefined>;
    /** Whether it is a Job that deletes itself, and an earlier run has started it. */
    wasStarted(object: KubernetesObject): Promise<boolean>;
    ownership(object: KubernetesObject): Promise<Ownership>;
    /** Returns those that the cluster has from somebody else; undefined in a preview. */
    foreign(objects: KubernetesObject[]): Promise<KubernetesObject[] | undefined>;
}

/**
 * The objects of a manifest, one plain resource each. No other form can be previewed while the API server is
 * unreachable. By default, nothing waits for readiness, because pods wait for nodes and, without a network, nodes wait for pods.
 */
export class Manifest extends pulumi.ComponentResource {
    /** One for each object, except for Jobs that have run and that a refresh has dropped. */
    readonly resources: Promise<pulumi.Resource[]>;

    constructor(name: string, objects: KubernetesObject[], opts: ManifestOptions, context: ManifestContext) {
        const { deletedWith, after, ...options } = opts;
        super(manifestType, name, {}, options);
        this.resources = withOptions(objects, context, this).then((all) => {
            const made = new Map<PlannedObject, ManifestObject>();
            const create = (isEarly: boolean, dependsOn: pulumi.Input<pulumi.Resource>[]): void => {
                // The SDK's mocks never answer the registration of a hook.
                const common = { parent: this, deletedWith, dependsOn, ...(isMocked() && { hooks: undefined }) };
                for (const one of all) {
                    if (!one.isGone && first.includes(one.object.kind) === isEarly) {
                        const own = { ...one.options, ...common };
                        made.set(one, new ManifestObject(`${name}-${nameOf(one.object)}`, one.inputs, own));
                    }
                }
            };
            create(true, [deletedWith, ...after]);
            create(false, [deletedWith, ...after, ...made.values()]);
            const records = all.map((one) => jobRecord(one.object, one.isStarted, made.get(one)?.__inputs));
            const startedJobs = Promise.all(records).then((lists) => lists.flat());
            this.registerOutputs(objects.some(isExpiringJob) ? { startedJobs } : {});
            return [...made.values()];
        });
    }

    /** Makes a resource that depends on this component wait until it has its children. */
    protected override async initialize(): Promise<void> {
        await Promise.resolve(); // the SDK calls this before the constructor has set the fields
        await this.resources;
    }
}

interface PlannedObject {
    object: KubernetesObject;
    inputs: KubernetesObject;
    options: pulumi.CustomResourceOptions;
    isStarted: boolean;
    /** It is a Job that has run, and that the state no longer has. */
    isGone: boolean;
}

async function withOptions(
    objects: KubernetesObject[],
    context: ManifestContext,
    addon: pulumi.Resource,
): Promise<PlannedObject[]> {
    const ownerships = await Promise.all(objects.map(context.ownership));
    const started = await Promise.all(objects.map(context.wasStarted));
    const added = objects.filter((_, index) => !ownerships[index].former && !started[index]);
    const foreign = added.length > 0 ? await context.foreign(added) : [];
    const guards = await Promise.all(
        ownerships.map(
            ({ namesake, former = namesake }, index) =>
                former && dataGuard(objects[index], former, context.readyMaster),
        ),
    );
    return objects.map((object, index) => {
        const { former, isShared } = ownerships[index];
        const waitSeconds = workloads.includes(object.kind) ? context.waitSeconds : undefined;
        const ofNew = foreign ? `${foreign.includes(object)}` : unknownText;
        const mark = former ? retainMarkOf(former) : ofNew;
        const annotations = {
            // Like `kubectl apply`, it takes fields over, also from an interrupted run. Objects without the mark stay as they
            // are: applying them again would undo changes by hand.
            ...(mark && { [retainAnnotation]: isShared ? "true" : mark, "pulumi.com/patchForce": "true" }),
            // With a new manager for each creation, a field that is removed later would stay.
            ...(mark && !isShared && { "pulumi.com/patchFieldManager": "pulumi-kubernetes-addons" }),
            ...object.metadata.annotations,
            ...(waitSeconds ? { "pulumi.com/timeoutSeconds": `${waitSeconds}` } : { "pulumi.com/skipAwait": "true" }),
        } as Record<string, string>;
        const isForeign = annotations[retainAnnotation] === "true" || (former && !mark && hasOtherCreator(former));
        const retainOnDelete = isShared || (isForeign && !context.neverRetained?.includes(object.kind)) || undefined;
        const replacement = former && replacementOptions(object, former, context.master, addon);
        const options = { aliases: former ? [former.urn] : [], retainOnDelete, ...replacement, ...guards[index] };
        if (former && context.master && hasClaimsOfPods(object)) {
            options.hooks = { ...options.hooks, beforeUpdate: [scaleGuard(object, context.master)] };
        }
        if (pulumi.runtime.isDryRun() && former && !retainOnDelete && mayBeReplaced(object, former)) {
            Object.assign(annotations, { [previewAnnotation]: unknownText });
            options.ignoreChanges = [...(options.ignoreChanges ?? []), `metadata.annotations.${previewAnnotation}`];
        }
        const inputs = { ...object, metadata: { ...object.metadata, annotations } };
        return { object, inputs, options, isStarted: started[index], isGone: started[index] && !former };
    });
}

/** Leaves an object of the state as it is. Pulumi takes `retainOnDelete` from the state, so one that is not registered would go. */
export function keepObject(name: string, { urn, outputs }: AddonResource, opts: ManifestOptions): pulumi.Resource {
    const { apiVersion, kind, metadata, spec } = outputs as KubernetesObject;
    // The engine ignores these inputs, but the user's transforms get them.
    const object = { apiVersion, kind, metadata: { name: metadata.name, namespace: metadata.namespace }, spec };
    const refuse = (): never => {
        throw new pulumi.RunError(
            `The ${titleOf(object)} was deleted, and this run's refresh has removed it from the state. Run 'pulumi up' again.`,
        );
    };
    const { after, ...options } = opts;
    return new ManifestObject(name, object, {
        ...options,
        dependsOn: [opts.deletedWith, ...after],
        aliases: [urn],
        ignoreChanges: ["*"],
        retainOnDelete: true,
        // With `--refresh`, the program sees the state from before the refresh, and would create a deleted object again.
        hooks: isMocked() ? undefined : { beforeCreate: [refuse] },
    });
}

/** An object of any kind, as the provider's own classes register it. */
class ManifestObject extends pulumi.CustomResource {
    /** What the plugin has applied, after all transforms. Only a Job that deletes itself has it. */
    declare readonly __inputs?: pulumi.Output<KubernetesObject | undefined>;

    constructor(name: string, object: KubernetesObject, opts: pulumi.CustomResourceOptions) {
        const group = object.apiVersion.includes("/") ? "" : "core/";
        const props = isExpiringJob(object) ? { ...object, __inputs: undefined } : object;
        super(`kubernetes:${group}${object.apiVersion}:${object.kind}`, name, props, opts);
    }
}

/** The end of the name of an object's resource. */
export function nameOf({ kind, metadata }: KubernetesObject): string {
    return [kind.toLowerCase(), metadata.namespace, metadata.name].filter(Boolean).join("-");
}
