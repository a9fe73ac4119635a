import assert from "node:assert";
import { AsyncLocalStorage } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { type DeliveredFile, stepInput } from "../hostFiles/delivery";
import type { MachineFacts } from "../machines/machineRecord";
import { irreplaceableOutput } from "../pulumi/irreplaceable";
import { isMocked } from "../pulumi/mocks";
import { nameInUrn } from "../pulumi/nameInUrn";
import { ProgramWork } from "../pulumi/programWork";
import { resolved } from "../pulumi/resolved";
import { AnyMaster } from "../ssh/anyMaster";
import { runStep } from "../ssh/hostScripts";
import { PlannedSteps } from "../ssh/plannedSteps";
import type { HostCommand } from "../ssh/runOnHosts";
import type { LastOutputsOf, StepRunner } from "../ssh/stepRunner";
import { hookName } from "../state/hostRecord";
import { Records } from "../state/records";
import type { ClusterInputs } from "./clusterInputs";
import type { ClusterRecord } from "./clusterRecord";
import { FirstMaster } from "./firstMaster";
import type { RunPlan } from "./plan/planRun";
import type { PreviousCluster } from "./previousCluster";
import { namesInRecords } from "./storedRecords";

/** What the engine has told about the resources that the steps need. */
export interface Findings {
    machines: MachineFacts[];
    /** For the next run. */
    nextRecord: ClusterRecord;
}

/** Registers steps. Later phases ask for its result, to wait for them. */
export type Phase<Result = unknown> = (run: Run) => Result;

/** Work that the program does itself, without a resource. Its error fails the run. */
export type Task = (run: Run) => Promise<void>;

/** The parts of a run that need its phases. */
export interface RunParts {
    /** Runs after the cluster's constructor has returned. */
    check(run: Run): Promise<Findings>;
    /** Returns what runs before the engine deletes a record. */
    leave(run: Run): pulumi.ResourceHookFunction;
}

/** One `pulumi up` or preview of one cluster: what all of its phases share. */
export class Run {
    readonly plan: ClusterPlan;
    readonly previous: PreviousCluster;
    /** Options for the cluster's children. */
    readonly child: { parent: pulumi.Resource };
    /** Has the cluster's id. */
    readonly firstMaster: FirstMaster;
    readonly work: ProgramWork = new ProgramWork();
    /** Use it only if `work.mayConnect`. */
    readonly anyMaster: AnyMaster;
    /** Every step waits for this. It rejects if a key or a machine would be lost. */
    readonly checked: Promise<Findings>;
    readonly runner: StepRunner;
    readonly planned: PlannedSteps = new PlannedSteps();
    readonly records: Records;
    /** Whether all steps and last checks have succeeded. Only then may a host leave. */
    mayRemove = false;
    private readonly results = new Map<Phase, unknown>();

    /**
     * @param cluster the component, which gets the messages
     * @param resources the list to which each resource of the cluster is added
     */
    constructor(
        readonly inputs: ClusterInputs,
        readonly runPlan: RunPlan,
        readonly cluster: pulumi.Resource,
        private readonly resources: readonly pulumi.Resource[],
        { check, leave }: RunParts,
    ) {
        const { name, plan, previous, access } = inputs;
        this.plan = plan;
        this.previous = previous;
        this.child = { parent: cluster };
        this.firstMaster = new FirstMaster(name, plan, this.child);
        this.anyMaster = new AnyMaster(
            plan.masters.map((master) => master.name),
            access,
        );
        this.checked = this.work.start(resolved(cluster.urn).then(() => check(this)));
        this.runner = inputs.runner.forSteps(this.afterChecks(() => lastOutputsIn(inputs)));
        this.records = this.createRecords(leave(this));
    }

    begin(phase: Phase): void {
        this.results.set(phase, phase(this));
    }

    /** The result of an earlier phase. */
    of<Result>(phase: Phase<Result>): Result {
        assert.ok(this.results.has(phase), `${phase.name} comes too late in the order of the run`);
        return this.results.get(phase) as Result;
    }

    /** The same, for a phase that comes later in a rollback, or only in one. */
    ifEarlier<Result>(phase: Phase<Result>): Result | undefined {
        return this.results.get(phase) as Result | undefined;
    }

    /** Starts work of the program once the checks have passed. A resource or an output must wait for the result. */
    afterChecks<Result>(work: (checked: Findings) => Result | Promise<Result>): Promise<Result> {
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
        const { name, state, previous, runner } = this.inputs;
        // A process may run several programs, and the engine's call belongs to none.
        const callback = AsyncLocalStorage.bind(beforeDelete);
        const register = (cluster: string): pulumi.ResourceHook | undefined =>
            isMocked() ? undefined : new pulumi.ResourceHook(hookName(cluster), callback, { onDryRun: true });
        // A host may leave in the run that renames its cluster, or fail to.
        const formerNames = namesInRecords(state, previous.id).filter((other) => other !== name);
        const registered = this.afterChecks(() => formerNames.map(register));
        // A host that the run cannot reach gets no record, so that its entry can go without a connection.
        const keys = this.work.start(
            Promise.all([registered, this.planned.mayBegin]).then(() => this.resources.filter(irreplaceableOutput)),
        );
        const attempts = runner.name === "command" ? previous.attempts : undefined;
        return new Records({ cluster: name, hook: register(name), keys, former: previous.records, attempts });
    }
}

function lastOutputsIn({ name, state, previous }: ClusterInputs): LastOutputsOf {
    return (urn) => state[urn]?.outputs ?? previous.outputs.get(nameInUrn(urn).slice(name.length + 1));
}
