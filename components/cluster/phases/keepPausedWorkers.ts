import * as pulumi from "@pulumi/pulumi";
import { pausedWorkers } from "../../../config/pools";
import type { NodeConfig } from "../../../config/schema/cluster";
import { type ClusterContext, clusterHost } from "../../nodes/clusterContext";
import { NodeComponent } from "../../nodes/nodeComponent";
import type { Worker } from "../../nodes/worker";
import { throwWithFixedMessage } from "../../pulumi/fixedMessage";
import { secretIfAny } from "../../pulumi/keepSecret";
import { revealed } from "../../pulumi/markedSecrets";
import { workerType } from "../../pulumi/nodeTypes";
import { type Kind, kindOf, resourceName, undoSuffix } from "../../pulumi/resourceNames";
import { afterWork } from "../../pulumi/waiting";
import type { HostStep } from "../../ssh/hostStep";
import { isReplaced, keepStep } from "../../ssh/keptStep";
import { recordName } from "../../state/hostRecord";
import type { PreviousCluster } from "../previousCluster";
import type { Run } from "../run";
import { createKeys } from "./createKeys";
import { initializeCluster } from "./initializeCluster";
import { updateMasters } from "./updateMasters";
import { beforeWorkers } from "./updateWorkers";

/** Has the resources of a worker exactly as the state has them, and none that runs. */
export class PausedWorker extends NodeComponent {
    /** Undefined if it has not joined. */
    readonly joined?: HostStep;

    constructor(
        readonly config: NodeConfig,
        run: Run,
        after: pulumi.Input<pulumi.Resource>[],
    ) {
        const context = run.of(createKeys);
        super(workerType, `${context.cluster}-${config.name}`, run.child);
        // The user's CA would have to sign it again otherwise.
        if (context.pki.given) {
            context.pki.nodeCertificate(config.name, { parent: this });
        }
        this.joined = keepResources(config.name, this, [...after, ...(run.inputs.sources.get(config.name) ?? [])], run);
    }
}

/**
 * For `cluster.workers`. Existing programs would not compile with a wider type there, and those that pass `prepared` to `dependsOn`
 * would fail with a getter that throws.
 */
export function asWorker(paused: PausedWorker): Worker {
    return paused as unknown as Worker;
}

/** Their steps keep the dependencies that those of other workers have. */
export function keepPausedWorkers(run: Run): PausedWorker[] {
    const after = [run.of(initializeCluster).initialized, ...beforeWorkers(run), run.of(updateMasters).ready];
    return pausedWorkers(run.plan).map((config) => new PausedWorker(config, run, after));
}

/** Returns the worker's join. */
function keepResources(
    worker: string,
    parent: pulumi.Resource,
    after: pulumi.Input<pulumi.Resource>[],
    run: Run,
): HostStep | undefined {
    const {
        previous,
        runPlan: { paused },
    } = run;
    const context = run.of(createKeys);
    const { cluster, plan, gates } = context;
    const records = keepRecords(worker, parent, previous, context);
    // "w1-check-join" may be the join of a host "w1-check".
    const longer = [...previous.hosts.keys(), ...plan.workers.map(({ name }) => name)].filter((name) =>
        name.startsWith(`${worker}-`),
    );
    const kindOfOwn = (name: string): Kind | undefined =>
        longer.some((other) => kindOf(name, other)) ? undefined : kindOf(name, worker);
    const isKept = (name: string): boolean =>
        ![undefined, "paused"].includes(kindOfOwn(name)) && !previous.records.has(name);
    for (const name of previous.stashes.filter(isKept)) {
        // Only a replacement gets this input. The program cannot see which parts of it are secrets.
        const input = pulumi.secret(revealed(previous.outputs.get(name)?.input));
        new pulumi.Stash(`${cluster}-${name}`, { input }, { parent, ignoreChanges: ["input"] });
    }
    gates.keep(worker, previous.reports);
    const record = paused.get(worker);
    if (record) {
        new pulumi.Stash(
            resourceName(cluster, worker, "paused"),
            { input: secretIfAny(pulumi.output(record)) },
            { parent, dependsOn: afterWork<pulumi.Resource>(run.checked) },
        );
    }

    const own = previous.steps.filter(({ name }) => kindOfOwn(name) && !name.endsWith(undoSuffix));
    const kept = own.map(({ name, type }) =>
        keepStep(`${cluster}-${name}`, type, { parent, dependsOn: [...after, ...records] }),
    );
    if (pulumi.runtime.isDryRun()) {
        // The SDK reports an unhandled rejection, and fails the program.
        void refuseReplacement(worker, kept).catch(throwWithFixedMessage);
    }
    return kept[own.findIndex(({ name }) => kindOfOwn(name) === "join")];
}

/** Lets the worker leave, and be uncordoned, after its pause. */
function keepRecords(
    worker: string,
    parent: pulumi.Resource,
    { records }: PreviousCluster,
    context: ClusterContext,
): pulumi.Resource[] {
    const host = clusterHost(context, worker, {});
    return [
        records.has(recordName({ host: worker })) && host.record("worker", { parent }),
        records.has(recordName({ host: worker, step: "drain" })) && host.recordStep("drain", {}, { parent }),
    ].flatMap((record) => record || []);
}

/** Fails the preview of a run that would fail at a kept step. */
async function refuseReplacement(worker: string, kept: HostStep[]): Promise<void> {
    const answers = await Promise.allSettled(kept.map(isReplaced)); // the cluster's outputs report a failure
    if (answers.some((answer) => answer.status === "fulfilled" && answer.value)) {
        throw new pulumi.RunError(
            `${worker} is paused, so its steps cannot be replaced. No host was changed. Run 'pulumi up' without --replace, after 'pulumi state untaint' if a step is tainted. Or remove 'paused'.`,
        );
    }
}
