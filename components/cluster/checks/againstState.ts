import * as pulumi from "@pulumi/pulumi";
import { pausedWorkers } from "../../../config/pools";
import { ConfigError } from "../../../config/validation/configError";
import { foreignValues } from "../../addons/foreignValues";
import { checkNetworkChange } from "../../addons/networkChange";
import { checkPodRanges } from "../../addons/podRanges";
import { checkForwardOnNodes, checkServiceProxy } from "../../addons/serviceProxy";
import { portsOfServices, takenPorts } from "../../addons/takenPorts";
import type { ClusterInputs } from "../clusterInputs";
import { withoutStandIns } from "../lateAddresses";
import type { PreviousCluster } from "../previousCluster";
import { noPauseInRecovery } from "../recovery";
import type { Findings, LastState, Run } from "../run";
import { beginsRollback, checkVersion, masterVersions } from "../versionSkew";
import { workersOfRun } from "../workersOfRun";
import { refuseChangedRoles } from "./changedRoles";
import { refuseFailingJoins } from "./failingJoins";
import { readMachines } from "./machineFacts";
import { machineRefusals, machineWarnings, reuseRefusals } from "./machines";
import { checkBroughtKeys, checkManagedAdoption } from "./managedAdoption";
import { checkMasterReplacement } from "./masterReplacement";
import { checkPausedDrains, pauseMessages, pauseRecords, refuseMissedChanges } from "./pausedWorkers";
import { checkRecord } from "./record";
import { refuseRenamedCluster } from "./renamedCluster";
import { replacementRefusals } from "./replacedMachines";
import { reusedMachines } from "./reusedMachines";
import { checkRollback } from "./rollback";
import { encryptionMessages, encryptionReminders, endpointMessages, summary } from "./summary";

/**
 * Compares this run with the last state, and says what it does. It opens no connection.
 * @throws RunError or ConfigError if the run would harm the cluster
 */
export async function checkAgainstState(run: Run, last: LastState): Promise<Findings> {
    const { inputs, plan, cluster, firstMaster } = run;
    const { applied } = inputs;
    const { state, previous } = last;
    refuseRenamedCluster(inputs, last);
    refuseChangedRoles(plan, previous);
    const nextRecord = await checkRecord(run, last);
    const managing = checkManagedAdoption(inputs, previous);
    const broughtKeys = checkBroughtKeys(inputs, previous);
    const upgrade = checkVersion(plan, previous);
    const machines = await readMachines(inputs, previous, state);
    const replaced = replacementRefusals(plan, previous, machines);
    if (replaced.length > 0) {
        throw new pulumi.RunError(replaced.join("\n"));
    }
    if (inputs.recovery?.isPending && pausedWorkers(plan).length > 0) {
        throw new pulumi.RunError(noPauseInRecovery);
    }
    const paused = pauseRecords(inputs, previous);
    refuseMissedChanges(plan, previous, paused, machines);
    const ofRollback = beginsRollback(plan, previous)
        ? checkRollback(inputs, previous, last.record, workersOfRun(run, { previous, machines }).takenOut)
        : [];
    const refusals = pulumi.runtime.isDryRun()
        ? [...reuseRefusals(reusedMachines(plan, previous, machines)), ...machineRefusals(plan, machines)]
        : [];
    if (refusals.length > 0) {
        throw new pulumi.RunError(refusals.join("\n"));
    }
    for (const warning of [
        ...ofRollback,
        ...checkPausedDrains(plan, previous),
        ...compare(inputs, previous),
        ...checkMasterReplacement(plan, applied.config, previous, machines),
        ...machineWarnings(machines),
    ]) {
        pulumi.log.warn(warning, cluster);
    }
    for (const message of [
        summary(plan, previous, await firstMaster.hostName()),
        ...upgrade,
        ...pauseMessages(inputs, previous, paused),
        ...managing,
        ...endpointMessages(plan, previous),
        ...encryptionMessages(plan, previous, inputs.defaults),
        ...encryptionReminders(applied.config, masterVersions(plan, previous)),
    ]) {
        pulumi.log.info(withoutStandIns(message, inputs.unknown), cluster);
    }
    return { machines, broughtKeys, paused, nextRecord };
}

/** Returns the warnings. */
function compare(
    { name, plan, manifest, manifests, runner, recovery, unknown = [] }: ClusterInputs,
    previous: PreviousCluster,
): string[] {
    const { steps, hasRun, joined, hosts, network } = previous;
    runner.takeOver(steps);
    refuseFailingJoins(plan, previous);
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
