import { AsyncLocalStorage } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { type DeliveredFile, stepInput } from "../hostFiles/delivery";
import type { BroughtKeys } from "../hostFiles/encryptionConfiguration";
import type { MachineFacts } from "../machines/machineRecord";
import type { PauseRecord } from "../nodes/pauseRecord";
import { irreplaceableOutput } from "../pulumi/irreplaceable";
import { lastResourceOutputs } from "../pulumi/lastOutputs";
import { isMocked } from "../pulumi/mocks";
import { nameInUrn } from "../pulumi/nameInUrn";
import { ProgramWork } from "../pulumi/programWork";
import { resolved } from "../pulumi/resolved";
import type { ResourceOutputs } from "../pulumi/state";
import { AnyMaster } from "../ssh/anyMaster";
import { runStep } from "../ssh/hostScripts";
import { PlannedSteps } from "../ssh/plannedSteps";
import type { HostCommand } from "../ssh/runOnHosts";
import type { LastOutputsOf, StepRunner } from "../ssh/stepRunner";
import { hookName } from "../state/hostRecord";
import { Records } from "../state/records";
import type { ClusterInputs } from "./clusterInputs";
import { type ClusterRecord, recordIn } from "./clusterRecord";
import type { FirstMaster } from "./firstMaster";
import { type PreviousCluster, previousCluster } from "./previousCluster";
import { namesInRecords } from "./storedRecords";

/** What the last run has left. */
export interface LastState {
    /** Of the whole stack. */
    state: ResourceOutputs;
    previous: PreviousCluster;
    record?: ClusterRecord;
}

/** What the checks have found out. */
export interface Findings {
    machines: MachineFacts[];
    broughtKeys?: BroughtKeys;
    /** Of the paused workers that have joined, by their names. */
    paused: Map<string, PauseRecord>;
    /** For the next run. */
    nextRecord: ClusterRecord;
}

export type CheckedState = LastState & Findings;

/**
 * One `pulumi up` or preview of one cluster. It has the last state and the runner of the steps, and all work that the program
 * does itself begins here.
 */
export class Run {
    readonly plan: ClusterPlan;
    readonly work: ProgramWork = new ProgramWork();
    /** Use it only if `work.mayConnect`. */
    readonly anyMaster: AnyMaster;
    /** Every step waits for this. It rejects if the run would harm the cluster. */
    readonly checked: Promise<CheckedState>;
    readonly runner: StepRunner;
    readonly planned: PlannedSteps = new PlannedSteps();
    readonly records: Records;
    /** Whether all steps and last checks have succeeded. Only then may a host leave. */
    mayRemove = false;
    /** The CAs by which a host without a cluster id is known. Set when the PKI is registered. */
    trustedCas?: pulumi.Output<string>;

    /**
     * @param cluster the component, which gets the messages
     * @param resources the list to which each resource of the cluster is added
     * @param firstMaster has the cluster's id
     * @param check runs after the cluster's constructor has returned
     * @param hookOf returns what runs before the engine deletes a record
     */
    constructor(
        readonly inputs: ClusterInputs,
        readonly cluster: pulumi.Resource,
        private readonly resources: readonly pulumi.Resource[],
        readonly firstMaster: FirstMaster,
        check: (run: Run, last: LastState) => Promise<Findings>,
        hookOf: (run: Run) => pulumi.ResourceHookFunction,
    ) {
        this.plan = inputs.plan;
        this.anyMaster = new AnyMaster(
            this.plan.masters.map(({ name }) => name),
            inputs.access,
        );
        const checked = this.readState().then(async (last) => ({ ...last, ...(await check(this, last)) }));
        this.checked = this.work.start(checked);
        this.runner = inputs.runner.forSteps(this.afterChecks((last) => lastOutputsIn(last, inputs.name)));
        this.records = this.createRecords(hookOf(this));
    }

    /** Starts work of the program once the checks have passed. A resource or an output must wait for the result. */
    afterChecks<Result>(work: (checked: CheckedState) => Result | Promise<Result>): Promise<Result> {
        return this.work.start(this.checked.then(work));
    }

    /** The resources of the cluster that are registered by now. */
    resourcesSoFar(): pulumi.Resource[] {
        return [...this.resources];
    }

    /** For `anyMaster`: runs a script of hosts/steps without a resource. @param script its name and its arguments */
    async scriptCommand(script: string, files: DeliveredFile[] = []): Promise<HostCommand> {
        return { command: runStep(script), stdin: stepInput(await resolved(this.firstMaster.id.result), files) };
    }

    private createRecords(beforeDelete: pulumi.ResourceHookFunction): Records {
        const { name } = this.inputs;
        // A process may run several programs, and the engine's call belongs to none.
        const callback = AsyncLocalStorage.bind(beforeDelete);
        const register = (cluster: string): pulumi.ResourceHook | undefined =>
            isMocked() ? undefined : new pulumi.ResourceHook(hookName(cluster), callback);
        const former = this.afterChecks(async ({ state, previous }) => {
            // A host may leave in the run that renames its cluster, or fail to.
            const names = namesInRecords(state, await resolved(this.firstMaster.id.result));
            for (const other of names.filter((one) => one !== name)) {
                register(other);
            }
            return previous.records;
        });
        // A host that the run cannot reach gets no record, so that its entry can go without a connection.
        const keys = this.work.start(this.planned.mayBegin.then(() => this.resources.filter(irreplaceableOutput)));
        return new Records({ cluster: name, hook: register(name), keys, former });
    }

    /** @throws RunError if the state cannot be read, or a newer version has written it */
    private async readState(): Promise<LastState> {
        const { name, recovery } = this.inputs;
        const state = await lastResourceOutputs();
        const record = recordIn(state[await resolved(this.cluster.urn)]?.outputs);
        const previous = previousCluster(state, name, await resolved(this.firstMaster.id.result));
        this.inputs.migration.requireDone(previous);
        return { state, previous: recovery?.complete(previous) ?? previous, record };
    }
}

function lastOutputsIn({ state, previous }: LastState, cluster: string): LastOutputsOf {
    return (urn) => state[urn]?.outputs ?? previous.outputs.get(nameInUrn(urn).slice(cluster.length + 1));
}
