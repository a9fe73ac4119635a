import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { ConfigError } from "../../config/validation/configError";
import { encodingMistakes } from "../../config/validation/files";
import { checkNetworkChange } from "../addons/networkChange";
import { checkPodRanges } from "../addons/podRanges";
import { checkServiceProxy } from "../addons/serviceProxy";
import { configuredKeys } from "../adoption/broughtKeys";
import type { BroughtKeys } from "../hostFiles/encryptionConfiguration";
import type { MachineFacts } from "../machines/machineRecord";
import { throwWithFixedMessage } from "../pulumi/fixedMessage";
import { lastResourceOutputs, type ResourceOutputs } from "../pulumi/lastOutputs";
import { resolved } from "../pulumi/resolved";
import type { ClusterInputs } from "./clusterInputs";
import { readMachines } from "./clusterMachines";
import { type ClusterRecord, checkedRecord } from "./clusterRecord";
import { refuseFailingJoins } from "./failingJoins";
import type { FirstMaster } from "./firstMaster";
import { withoutStandIns } from "./lateAddresses";
import { machineRefusals, machineWarnings, reuseRefusals } from "./machineGuard";
import { checkBroughtKeys, checkManagedAdoption } from "./managedAdoption";
import { checkMasterReplacement } from "./masterReplacement";
import { type PreviousCluster, previousCluster } from "./previousCluster";
import { reusedMachines } from "./reusedMachines";
import { migrationWarnings, refuseRunnerMismatch } from "./runnerChoice";
import { adviceForNewCluster, endpointMessages, summary } from "./summary";
import { checkVersion } from "./versionSkew";

export interface StateCheckArgs extends ClusterInputs {
    firstMaster: FirstMaster;
    /** Those of the cluster. They are read after its constructor has returned. */
    resources: pulumi.Resource[];
}

export interface CheckedState {
    /** Of the whole stack. */
    state: ResourceOutputs;
    previous: PreviousCluster;
    machines: MachineFacts[];
    broughtKeys?: BroughtKeys;
    /** For the next run. */
    record: ClusterRecord;
}

/**
 * Compares this run with the state, and says what it does. Every step waits for this.
 * @throws RunError or ConfigError if the run would harm the cluster
 */
export function checkState(cluster: pulumi.Resource, args: StateCheckArgs): Promise<CheckedState> {
    const checked = readAndCompare(cluster, args).catch(throwWithFixedMessage);
    checked.catch(() => {}); // the cluster's outputs report it, but may begin to wait for it later
    return checked;
}

async function readAndCompare(cluster: pulumi.Resource, args: StateCheckArgs): Promise<CheckedState> {
    const { name, plan, applied, firstMaster, recovery, resources } = args;
    const state = await lastResourceOutputs().catch(({ message }: Error): undefined => {
        const words =
            "The state cannot be read, so only the hosts guard against replaced keys and a change of the runner";
        pulumi.log.warn(`${words}: ${message}`, cluster);
    });
    const record = await checkedRecord(cluster, resources, plan, state ?? {});
    if (!state) {
        refuseUnreadState(plan);
        const previous = previousCluster({}, name);
        return { state: {}, previous, machines: await readMachines(args, previous, {}), record };
    }
    const inState = previousCluster(state, name, await resolved(firstMaster.id.result));
    const previous = recovery?.complete(inState) ?? inState;
    const managing = checkManagedAdoption(args, previous);
    const broughtKeys = checkBroughtKeys(args, previous);
    const upgrade = checkVersion(plan, previous);
    const machines = await readMachines(args, previous, state);
    const refusals = pulumi.runtime.isDryRun()
        ? [...reuseRefusals(reusedMachines(plan, previous, machines)), ...machineRefusals(plan, machines)]
        : [];
    if (refusals.length > 0) {
        throw new pulumi.RunError(refusals.join("\n"));
    }
    for (const warning of [
        ...compare(args, previous),
        ...checkMasterReplacement(plan, applied.config, previous, machines),
        ...machineWarnings(machines),
    ]) {
        pulumi.log.warn(warning, cluster);
    }
    for (const message of [
        summary(plan, previous, await firstMaster.hostName()),
        ...upgrade,
        ...managing,
        ...endpointMessages(plan, previous),
        ...adviceForNewCluster(applied.config, previous),
    ]) {
        pulumi.log.info(withoutStandIns(message, args.unknown), cluster);
    }
    return { state, previous, machines, broughtKeys, record };
}

/** @throws RunError if a run without the state would drop keys from it */
export function refuseUnreadState(plan: ClusterPlan): void {
    if (plan.adoption || (plan.adopted && configuredKeys(plan))) {
        throw new pulumi.RunError(
            "The state cannot be read, so the keys of the adopted cluster are not known. No host was changed. Try again.",
        );
    }
    if (plan.ssh.hostKeys === "firstUse") {
        throw new pulumi.RunError(
            "The state cannot be read, so the host keys that it has are not known. No host was changed. Try again, or configure the keys.",
        );
    }
}

/** Returns the warnings. */
function compare(
    { name, plan, manifest, manifests, runnerName, recovery }: ClusterInputs,
    previous: PreviousCluster,
): string[] {
    const { steps, hasRun, joined, hosts, network } = previous;
    refuseRunnerMismatch(runnerName, steps);
    refuseFailingJoins(plan, previous);
    const ofManifests = [manifest, ...manifests.values()].flatMap((one) => one?.mistake ?? []);
    const garbled = hasRun ? [] : [...encodingMistakes(plan), ...ofManifests];
    if (garbled.length > 0) {
        throw new ConfigError(garbled, name);
    }
    const objects = manifest?.objects ?? [];
    const hasNodes = !recovery?.isPending && [...joined].some((host) => hosts.get(host)?.role !== "etcd");
    return [
        ...checkNetworkChange(plan, objects, network, hasNodes),
        ...checkPodRanges(plan, objects, !hasRun),
        ...checkServiceProxy(plan, objects, !hasRun),
        ...migrationWarnings(runnerName, plan, steps),
    ];
}
