import * as pulumi from "@pulumi/pulumi";
import type { LostHostPlan } from "../../config/clusterPlan";
import { nodeAddress } from "../../config/schema/nodeAddress";
import type { DeliveredFile } from "../hostFiles/delivery";
import { shellSettings } from "../hostFiles/hostSettings";
import { componentTypes } from "../pulumi/nodeTypes";
import type { HostStepName, Role } from "../pulumi/steps";
import type { Host } from "../ssh/host";
import type { HostStep } from "../ssh/hostStep";
import type { ClusterContext, ClusterStepArgs } from "./clusterContext";
import { NodeComponent } from "./nodeComponent";
import type { WorkerArgs } from "./worker";

type LostContext = Pick<ClusterContext, "cluster" | "clusterId" | "planned" | "records">;

export interface LostHostArgs extends LostContext {
    host: LostHostPlan;
    /** The healthy host that removes the lost one. */
    survivor: Host;
    /** The step that removes it. */
    step: "forget" | "forget-etcd";
    /** Files that the step needs, in addition to the host's name. */
    files: pulumi.Input<DeliveredFile[]>;
    after: pulumi.Input<pulumi.Resource>[];
}

/** A host that is marked as lost. A healthy host removes its etcd member and its Node; nothing connects to the lost host. */
export class LostHost {
    /** Whether the host's identity is revoked, because somebody else may control the host. */
    readonly revoked: boolean;
    /** The step that removes the host from the cluster. */
    readonly forgotten: HostStep;
    private readonly forget: (step: HostStepName, after: pulumi.Input<pulumi.Resource>[]) => HostStep;

    constructor(args: LostHostArgs, opts: pulumi.ComponentResourceOptions) {
        const { host, survivor, step, files, after, planned } = args;
        this.revoked = host.revoked;
        const { parent, record, returns } = recordLoss(args, host, opts);
        const settings = {
            LOST_NODE: host.name,
            LOST_ADDRESS: nodeAddress(host) ?? "",
            ...(host.revoked ? { REVOKED: "yes" } : {}),
        };
        const whom = forgetFile(settings);
        const all = pulumi.output(files).apply((others) => [whom, ...others]);
        const inputs = { about: host.name, files: pulumi.secret(all) };
        this.forget = (name, earlier) => {
            // The step runs once, and Pulumi deletes it only after a successful run without `lost: true`. If that run fails, the host
            // may be back in the cluster, while the step still counts as done.
            const repeated = pulumi
                .output(returns)
                .apply((suffix) =>
                    suffix
                        ? survivor.register(name, { ...inputs, suffix }, { parent, dependsOn: [...earlier, record] })
                        : undefined,
                );
            planned?.waitFor(repeated);
            // Whatever waits for the first removal waits for the repeated one, too.
            const dependsOn = repeated.apply((step) => [...earlier, step ?? record]);
            return survivor.register(name, inputs, { parent, dependsOn });
        };
        // Only workers can be revoked.
        this.forgotten = this.forget(host.revoked ? "revoke" : step, after);
    }

    /**
     * Removes a revoked host again. It could create its Node again until the API servers refused it.
     * @param refused steps after which all API servers refuse the host
     */
    forgetAgain(refused: pulumi.Resource[]): void {
        this.forget("revoke-again", [this.forgotten, ...refused]);
    }
}

/** A lost host keeps only its component and its record. So no later run connects to it, also not the one that deletes its entry. */
export function recordLoss(
    { cluster, clusterId, records }: Omit<LostContext, "planned">,
    { name, role }: { name: string; role: Role },
    opts: pulumi.ComponentResourceOptions,
): { parent: pulumi.Resource; record: pulumi.Resource; returns: Promise<number> } {
    const parent = new NodeComponent(componentTypes[role], `${cluster}-${name}`, opts);
    const returns = records.returnsOf(name, true);
    const record = records.add({ cluster: clusterId, host: name, role, returns, lost: true }, { parent });
    return { parent, record, returns };
}

/** Removes the nodes that are marked as lost from the cluster. */
export function removeLostNodes(
    { plan, pki, by, after, ...context }: Omit<ClusterStepArgs, "on"> & LostContext & { by: ClusterStepArgs["on"] },
    opts: pulumi.ComponentResourceOptions,
): LostHost[] {
    const step = { ...context, survivor: by.host, step: "forget" as const, files: pki.administratorFiles };
    return plan.lost
        .filter(({ role }) => role !== "etcd")
        .map((host) => new LostHost({ ...step, host, after: [...after, by.prepared] }, opts));
}

/** Removes the revoked hosts among these again. @param refused steps after which all API servers refuse them */
export function removeRevokedAgain(lost: LostHost[], refused: pulumi.Resource[]): void {
    for (const host of lost.filter(({ revoked }) => revoked)) {
        host.forgetAgain(refused);
    }
}

/** Lets a master remove the Node of a worker that has got a new disk. */
export function forgettingFormer(worker: string, { pki, on, after }: ClusterStepArgs): WorkerArgs["forgetFormer"] {
    return (suffix, parent) => {
        const whom = forgetFile({ LOST_NODE: worker, REBUILT: "yes" });
        const files = pulumi.secret(pki.administratorFiles.apply((others) => [whom, ...others]));
        return on.host.register("forget-former", { about: worker, suffix, files }, { parent, dependsOn: after });
    };
}

function forgetFile(settings: Record<string, string>): DeliveredFile {
    return { path: "/run/kubeadm-ha/forget.conf", mode: "0600", content: shellSettings(settings) };
}
