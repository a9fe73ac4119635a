import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { type KubernetesObject, nameOf } from "../addons/manifest";
import { RecoveredKeys } from "../pki/recovered";
import type { PreviousCluster } from "./previousCluster";

export const noPauseInRecovery =
    "A paused worker keeps what the state has of it, and the lost state had that. Nothing was changed. Remove 'paused' and switch the worker on, or set 'lost: true' on it.";

/**
 * A cluster that `recover --state` has taken into this stack. Its first `pulumi up` creates all resources: the steps find
 * that their hosts have joined, and the add-ons take over what is in the cluster.
 */
export class Recovery extends RecoveredKeys {
    /** Whether no `pulumi up` has got to its end yet. */
    get isPending(): boolean {
        return !(this.names.done in this.values);
    }

    /** Adds what the lost state had. The new resources of those steps find that there is nothing to do. */
    complete(previous: PreviousCluster): PreviousCluster {
        const joined = new Set([...previous.joined, ...this.facts.hosts]);
        return { ...previous, hasRun: true, ...(this.isPending && { isInitialized: true, joined }) };
    }

    /** With another router id, the load balancers would not hear each other, and each would take the address. */
    withRouterId(plan: ClusterPlan): ClusterPlan {
        const { virtualIp } = plan;
        const routerId = virtualIp?.routerId ?? this.facts.routerId;
        return virtualIp && routerId ? { ...plan, virtualIp: { ...virtualIp, routerId } } : plan;
    }

    /**
     * Takes over the objects of add-ons. An object keeps its field manager: otherwise, a later change would
     * conflict with that of the lost stack, and a removed field would stay.
     * Source: pulumi-kubernetes, provider/pkg/provider/provider.go, fieldManagerName; pkg/await/await.go, Creation
     */
    readonly takeOverAddons: pulumi.ResourceTransformation = ({ type, props, opts }) => {
        const manager =
            type.startsWith("kubernetes:") &&
            props.metadata &&
            this.facts.fieldManagers[nameOf(props as KubernetesObject)];
        if (!manager) {
            return undefined;
        }
        const withManager = (others?: object): object => ({ ...others, "pulumi.com/patchFieldManager": manager });
        // pulumi.output() would make all annotations unknown or secret if one is.
        const given: object | undefined = props.metadata.annotations;
        const annotations = pulumi.Output.isInstance<object>(given) ? given.apply(withManager) : withManager(given);
        return { props: { ...props, metadata: { ...props.metadata, annotations } }, opts };
    };

    /** Keeps the facts in the state, and records that all these resources exist. */
    record(cluster: pulumi.Resource, resources: pulumi.Input<pulumi.Resource>[]): void {
        new pulumi.Stash(this.names.facts, { input: this.facts }, { parent: cluster });
        new pulumi.Stash(this.names.done, { input: true }, { parent: cluster, dependsOn: resources });
    }
}
