import * as pulumi from "@pulumi/pulumi";
import type { LostHostPlan } from "../../config/clusterPlan";
import { nodeAddress } from "../../config/schema/nodeAddress";
import type { DeliveredFile } from "../hostFiles/delivery";
import { shellSettings } from "../hostFiles/hostSettings";
import { componentTypes } from "../pulumi/nodeTypes";
import type { HostStepName, Role } from "../pulumi/steps";
import type { Host } from "../ssh/host";
import type { HostStep } from "../ssh/hostStep";
import type { ClusterContext } from "./clusterContext";
import { NodeComponent } from "./nodeComponent";

type LostContext = Pick<ClusterContext, "cluster" | "clusterId" | "records">;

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
        const { host, survivor, step, files, after } = args;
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
            const opts = { parent, dependsOn: [...earlier, record] };
            const repeated = returns > 0 && survivor.register(name, { ...inputs, suffix: returns }, opts);
            // Whatever waits for the first removal waits for the repeated one, too.
            return survivor.register(name, inputs, { parent, dependsOn: [...earlier, repeated || record] });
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
    { cluster, clusterId, records }: LostContext,
    { name, role }: { name: string; role: Role },
    opts: pulumi.ComponentResourceOptions,
): { parent: pulumi.Resource; record: pulumi.Resource; returns: number } {
    const parent = new NodeComponent(componentTypes[role], `${cluster}-${name}`, opts);
    const returns = records.returnsOf(name, true);
    const record = records.add({ cluster: clusterId, host: name, role, returns, lost: true }, { parent });
    return { parent, record, returns };
}

export function forgetFile(settings: Record<string, string>): DeliveredFile {
    return { path: "/run/kubeadm-ha/forget.conf", mode: "0600", content: shellSettings(settings) };
}
