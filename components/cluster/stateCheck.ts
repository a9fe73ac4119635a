import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { ClusterConfig } from "../../config/schema/cluster";
import { ConfigError } from "../../config/validation/configError";
import { encodingMistakes } from "../../config/validation/files";
import type { LoadedManifest } from "../addons/loadManifest";
import type { KubernetesObject } from "../addons/manifest";
import { checkNetworkChange } from "../addons/networkChange";
import { checkPodRanges } from "../addons/podRanges";
import { lastResourceOutputs, type ResourceOutputs } from "../pulumi/lastOutputs";
import { resolved } from "../pulumi/resolved";
import { type ClusterRecord, checkedRecord } from "./clusterRecord";
import { refuseFailingJoins } from "./failingJoins";
import type { FirstMaster } from "./firstMaster";
import type { Recovery } from "./recovery";
import { migrationWarnings, type RunnerName, refuseRunnerMismatch } from "./runnerChoice";
import { hasHadCluster, networkInState, type StepInState, stepsInState } from "./stepsInState";
import { adviceForNewCluster, summary } from "./summary";

export interface StateCheckArgs {
    name: string;
    config: ClusterConfig;
    plan: ClusterPlan;
    /** Those of the pod network's manifest, if it has one. */
    networkObjects: KubernetesObject[];
    /** Those of the pod network and of the add-ons. */
    manifests: (LoadedManifest | undefined)[];
    runnerName: RunnerName;
    init: FirstMaster;
    recovery?: Recovery;
    /** Those of the cluster. They are read after its constructor has returned. */
    resources: pulumi.Resource[];
}

/**
 * Compares this run with the state, and says what it does. Every step waits for this.
 * @throws RunError or ConfigError if the run would harm the cluster
 */
export async function checkState(
    cluster: pulumi.Resource,
    { name, config, plan, networkObjects, manifests, runnerName, init, recovery, resources }: StateCheckArgs,
): Promise<{ state: ResourceOutputs; record: ClusterRecord }> {
    const state = await lastResourceOutputs().catch(({ message }: Error): undefined => {
        const words =
            "The state cannot be read, so only the hosts guard against replaced keys and a change of the runner";
        pulumi.log.warn(`${words}: ${message}`, cluster);
    });
    const record = await checkedRecord(cluster, resources, plan, state ?? {});
    if (!state) {
        return { state: {}, record };
    }
    const id = await resolved(init.id.result);
    const inState = stepsInState(state, name, id);
    const steps = recovery?.isPending ? [...inState, ...stepsOfLostState(recovery)] : inState;
    const network = networkInState(state, name, id);
    refuseRunnerMismatch(runnerName, inState);
    refuseFailingJoins(plan, steps);
    const isNew = !recovery && !hasHadCluster(state, name, id);
    const garbled = isNew ? [...encodingMistakes(plan), ...manifests.flatMap((one) => one?.mistake ?? [])] : [];
    if (garbled.length > 0) {
        throw new ConfigError(garbled, name);
    }
    const hasNodes = !recovery?.isPending && steps.some((step) => step.name.endsWith("-join"));
    for (const warning of [
        ...checkNetworkChange(plan, networkObjects, network, hasNodes),
        ...checkPodRanges(plan, networkObjects, isNew),
        ...migrationWarnings(runnerName, plan, inState),
    ]) {
        pulumi.log.warn(warning, cluster);
    }
    pulumi.log.info(summary(plan, steps, await init.hostName()), cluster);
    for (const advice of adviceForNewCluster(config, steps)) {
        pulumi.log.info(advice, cluster);
    }
    return { state, record };
}

/** The steps that have made the cluster. Their new resources find that there is nothing to do. */
function stepsOfLostState({ facts }: Recovery): StepInState[] {
    return ["first-master-found", ...facts.hosts.map((host) => `${host}-join`)].map((name) => ({ name, type: "lost" }));
}
