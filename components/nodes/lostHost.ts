import * as pulumi from "@pulumi/pulumi";
import type { LostHostPlan } from "../../config/clusterPlan";
import { nodeAddress } from "../../config/schema/nodeAddress";
import type { DeliveredFile } from "../hostFiles/delivery";
import { shellSettings } from "../hostFiles/hostSettings";
import { etcdMemberType, formerIdentity, masterType, workerType } from "../pulumi/nodeTypes";
import { resourceName } from "../pulumi/resourceNames";
import type { Host, StepOptions } from "../ssh/host";
import type { HostStep } from "../ssh/hostStep";
import { pluginRunner, type StepRunner } from "../ssh/stepRunner";
import type { ClusterStepArgs } from "./clusterContext";
import type { JoiningMaster } from "./joiningMaster";
import type { ClusterNodeArgs } from "./node";
import { NodeComponent } from "./nodeComponent";

export interface LostHostArgs {
    cluster: string;
    host: LostHostPlan;
    /** The healthy host that removes the lost one. */
    survivor: Host;
    /** The step that removes it. */
    step: "forget" | "forget-etcd";
    /** Files that the step needs, in addition to the host's name. */
    files: pulumi.Input<DeliveredFile[]>;
    after: pulumi.Resource[];
}

/** Types of the hosts' components. If they changed, the old resources would be deleted, which connects to the host. */
const types = { master: masterType, worker: workerType, etcd: etcdMemberType };

/** Resources whose delete runs on a host that leaves. */
const last = { master: ["host", "node"], worker: ["host", "node"], etcd: ["reset", "leave-etcd"] };

/**
 * A host that is marked as lost. A healthy host removes its etcd member and its Node; nothing connects to the lost
 * host. The resources whose delete would run there lose their commands, so that no update or delete connects to it.
 */
export class LostHost {
    /** Whether the host's identity is revoked, because somebody else may control the host. */
    readonly revoked: boolean;
    /** The step that removes the host from the cluster. */
    readonly forgotten: HostStep;
    /** Runs the removal as a resource with this name. */
    private readonly forget: (resource: string, after: pulumi.Resource[]) => HostStep;

    constructor({ cluster, host, survivor, step, files, after }: LostHostArgs, opts: pulumi.ComponentResourceOptions) {
        const name = `${cluster}-${host.name}`;
        const named = (kind: string) => resourceName(cluster, host.name, kind);
        const { role } = host;
        this.revoked = host.revoked;
        const parent = new NodeComponent(types[role], name, opts);
        for (const resource of [...last[role], "hold", "leave-hold"]) {
            const aliases = formerIdentity(role, name, resource);
            keepWithoutCommands(named(resource), host.name, { parent, aliases }, survivor.runner);
        }
        const settings = {
            LOST_NODE: host.name,
            LOST_ADDRESS: nodeAddress(host) ?? "",
            ...(host.revoked ? { REVOKED: "yes" } : {}),
        };
        const whom = forgetFile(settings);
        const all = pulumi.output(files).apply((others) => [whom, ...others]);
        this.forget = (resource, dependsOn) =>
            survivor.stepOnce(named(resource), step, pulumi.secret(all), { parent, dependsOn });
        // A revoked host may already have been removed as a lost one. A different name makes the step run again.
        this.forgotten = this.forget(host.revoked ? "revoke" : "forget", after);
    }

    /**
     * Removes a revoked host again. It could create its Node again until the API servers refused it.
     * @param refused steps after which all API servers refuse the host
     */
    forgetAgain(refused: pulumi.Resource[]): void {
        this.forget("revoke-again", [this.forgotten, ...refused]);
    }
}

/**
 * Keeps a resource whose delete would connect to a lost host, without its commands. So neither this update nor the removal
 * of the host's entry opens a connection.
 */
export function keepWithoutCommands(
    resource: string,
    host: string,
    { deletesFailed, ...opts }: Omit<StepOptions, "delete">,
    runner: StepRunner = pluginRunner,
): void {
    runner(resource, { connection: { host }, deletesFailed }, { ...opts, retainOnDelete: true });
}

/** Removes the nodes that are marked as lost from the cluster. */
export function removeLostNodes(
    { cluster, plan, pki, by, after }: Omit<ClusterStepArgs, "on"> & { by: JoiningMaster },
    opts: pulumi.ComponentResourceOptions,
): LostHost[] {
    const step = { survivor: by.host, step: "forget" as const, files: pki.administratorFiles };
    return plan.lost
        .filter(({ role }) => role !== "etcd")
        .map((host) => new LostHost({ cluster, host, ...step, after: [...after, by.prepared] }, opts));
}

/** Lets a master remove the Node of a worker that has got a new disk. */
export function forgettingFormer(worker: string, { pki, on, after }: ClusterStepArgs): ClusterNodeArgs["forgetFormer"] {
    return (resource, parent) => {
        const whom = forgetFile({ LOST_NODE: worker, REBUILT: "yes" });
        const files = pulumi.secret(pki.administratorFiles.apply((others) => [whom, ...others]));
        return on.host.stepOnce(resource, "forget", files, { parent, dependsOn: after });
    };
}

function forgetFile(settings: Record<string, string>): DeliveredFile {
    return { path: "/run/kubeadm-ha/forget.conf", mode: "0600", content: shellSettings(settings) };
}
