import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../../config/clusterPlan";
import { pausedWorkers } from "../../../config/pools";
import { changeMistakes, changeWarnings } from "../../../config/settingChanges";
import { ConfigError } from "../../../config/validation/configError";
import { foreignValues } from "../../addons/foreignValues";
import { checkNetworkChange } from "../../addons/networkChange";
import { checkPodRanges } from "../../addons/podRanges";
import { checkForwardOnNodes, checkServiceProxy } from "../../addons/serviceProxy";
import { portsOfServices, takenPorts } from "../../addons/takenPorts";
import type { BroughtKeys } from "../../hostFiles/encryptionConfiguration";
import type { MachineFacts } from "../../machines/machineRecord";
import { withRecordedPort } from "../../migrations/3-records";
import type { PauseRecord } from "../../nodes/pauseRecord";
import type { ClusterInputs } from "../clusterInputs";
import { withoutStandIns } from "../lateAddresses";
import type { PreviousCluster } from "../previousCluster";
import { noPauseInRecovery } from "../recovery";
import { restoreMessages } from "../restore";
import { refuseChangedRoles } from "./changedRoles";
import { refuseFailingJoins } from "./failingJoins";
import { machineRefusals, machineWarnings, reuseRefusals } from "./machines";
import { checkBroughtKeys, checkManagedAdoption } from "./managedAdoption";
import { checkMasterReplacement, refuseLeavingTogether } from "./masterReplacement";
import { checkPausedDrains, pauseMessages, pauseRecords, refuseMissedChanges } from "./pausedWorkers";
import { replacementRefusals } from "./replacedMachines";
import { reusedMachines } from "./reusedMachines";
import { checkRollback } from "./rollback";
import { successorWarnings } from "./successors";
import { encryptionMessages, encryptionReminders, endpointMessages, summary } from "./summary";
import { beginsRollback, checkVersion, masterVersions } from "./versionSkew";
import { workersOfRun } from "./workersOfRun";

/** What a run is going to do, as far as the settings and the state tell. */
export interface RunPlan {
    /** Whether it begins a rollback, in which the masters come last. */
    isRollback: boolean;
    /** The keys that an adopted cluster has brought along. */
    broughtKeys?: BroughtKeys;
    /** Of the paused workers that have joined, by their names. */
    paused: Map<string, PauseRecord>;
    warnings: string[];
    /** What the user reads before saying "yes". */
    summary: string[];
}

/**
 * Compares the settings with the state, before any resource is registered. It reads nothing else, and changes nothing.
 * @throws RunError or ConfigError if the run would harm the cluster
 */
export function planRun(inputs: ClusterInputs): RunPlan {
    const { plan, previous, applied, recovery } = inputs;
    refuseChangedRoles(plan, previous);
    refuseLeavingTogether(plan, previous);
    const ofSettings = compareSettings(plan, previous);
    const managing = checkManagedAdoption(inputs, previous);
    const broughtKeys = checkBroughtKeys(inputs, previous);
    const upgrade = checkVersion(plan, previous);
    if (recovery?.isPending && pausedWorkers(plan).length > 0) {
        throw new pulumi.RunError(noPauseInRecovery);
    }
    refuseFailingJoins(plan, previous);
    const paused = pauseRecords(inputs, previous);
    const warnings = [
        ...inputs.warnings,
        ...ofSettings,
        ...checkPausedDrains(plan, previous),
        ...compareNetwork(inputs),
        ...successorWarnings(plan, previous),
    ];
    const lines = [
        summary(plan, previous, initMasterOf(plan, previous)),
        ...restoreMessages(inputs.restore),
        ...upgrade,
        ...pauseMessages(inputs, previous, paused),
        ...managing,
        ...endpointMessages(plan, previous),
        ...encryptionMessages(plan, previous, inputs.defaults),
        ...encryptionReminders(applied.config, masterVersions(plan, previous)),
    ];
    const known = lines.map((line) => withoutStandIns(line, inputs.unknown));
    return { isRollback: beginsRollback(plan, previous), broughtKeys, paused, warnings, summary: known };
}

/**
 * The rest of the plan, once the engine has told what happens to the machines of the same program. Returns further warnings.
 * @throws RunError if the run would harm the cluster
 */
export function planMachines(
    inputs: ClusterInputs,
    { isRollback, paused }: RunPlan,
    machines: MachineFacts[],
    isPreview: boolean,
): string[] {
    const { plan, previous, applied } = inputs;
    refuse(replacementRefusals(plan, previous, machines));
    refuseMissedChanges(plan, previous, paused, machines);
    const { takenOut } = workersOfRun(plan, previous, machines);
    const ofRollback = isRollback ? checkRollback(inputs, previous, previous.record, takenOut) : [];
    if (isPreview) {
        refuse([...reuseRefusals(reusedMachines(plan, previous, machines)), ...machineRefusals(plan, machines)]);
    }
    return [
        ...ofRollback,
        ...checkMasterReplacement(plan, applied.config, previous, machines),
        ...machineWarnings(machines),
    ];
}

function refuse(reasons: string[]): void {
    if (reasons.length > 0) {
        throw new pulumi.RunError(reasons.join("\n"));
    }
}

/** Returns the warnings. */
function compareSettings(plan: ClusterPlan, { record }: PreviousCluster): string[] {
    const former = record?.settings && withRecordedPort(record.settings);
    const mistakes = former ? changeMistakes(former, plan) : [];
    if (mistakes.length > 0) {
        throw new ConfigError(mistakes);
    }
    return former ? changeWarnings(former, plan) : [];
}

/** As components/nodes/initHost.ts records it. */
function initMasterOf({ initMaster, masters }: ClusterPlan, { outputs }: PreviousCluster): string {
    return initMaster ?? String(outputs.get("init-host")?.output ?? masters[0].name);
}

/** Returns the warnings. */
function compareNetwork({
    name,
    plan,
    previous,
    manifest,
    manifests,
    recovery,
    unknown = [],
}: ClusterInputs): string[] {
    const { hasRun, joined, hosts, network } = previous;
    const isNew = !hasRun && !recovery && !plan.adopted && !plan.masters.some(({ adopt }) => adopt);
    const mistakes = [
        ...(isNew && unknown.length === 0 ? foreignValues(plan) : []),
        ...(recovery?.isPending ? [] : takenPorts(plan, manifests)),
        ...(recovery ? [] : portsOfServices(plan, previous.applied?.config.forward)),
    ];
    if (mistakes.length > 0) {
        throw new ConfigError(mistakes, name);
    }
    const objects = manifest?.objects ?? [];
    const hasNodes = !recovery?.isPending && [...joined].some((host) => hosts.get(host)?.role !== "etcd");
    return [
        ...checkNetworkChange(plan, objects, network, hasNodes),
        ...checkPodRanges(plan, objects, !hasRun),
        ...checkServiceProxy(plan, objects, !hasRun),
        ...checkForwardOnNodes(plan),
    ];
}
