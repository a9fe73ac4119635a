import type * as pulumi from "@pulumi/pulumi";
import type { ClusterContext } from "../nodes/clusterContext";
import { watchHosts } from "../nodes/hostStates";
import { UpgradeGates } from "../nodes/upgradeGates";
import { encryptionKeys } from "../pki/encryptionKeys";
import { Pki } from "../pki/pki";
import { commandRunner } from "../ssh/commandRunner";
import { pluginRunner } from "../ssh/stepRunner";
import { Adoption } from "./adoption";
import type { ClusterInputs } from "./clusterInputs";
import { createMachines } from "./clusterMachines";
import type { FirstMaster } from "./firstMaster";
import type { CheckedState } from "./stateCheck";

/** What the components of all hosts share. */
export interface SharedResources extends ClusterContext {
    /** The administrator's, a secret. */
    kubeconfig: pulumi.Output<string>;
    adoption?: Adoption;
}

/** Creates the PKI and the encryption keys, or reads those of an adopted or recovered cluster. */
export function createSharedResources(
    inputs: ClusterInputs,
    { id }: FirstMaster,
    checked: Promise<CheckedState>,
    parent: pulumi.Resource,
): SharedResources {
    const { name, plan, access, runnerName, recovery, etcdClientKey } = inputs;
    const child = { parent };
    // Every step needs the id, so none runs before the check.
    const clusterId = id.result.apply((result) => checked.then(() => result));
    const chosen = runnerName === "plugin" ? pluginRunner : commandRunner(checked.then(({ state }) => state));
    const steps = { cluster: name, clusterId, plan, access, runner: recovery?.catchingUp(chosen) ?? chosen };
    const adoption = plan.adopted ? new Adoption(`${name}-adoption`, steps, child) : undefined;
    const former = { recovered: recovery?.pki(plan.pki.generation, parent), recoveredUntil: recovery?.facts.until };
    const pki = new Pki(`${name}-pki`, { plan, etcdClientKey, importFrom: adoption?.source, ...former }, child);
    const kubeconfig = pki.adminKubeconfig(plan.endpoint);
    return {
        ...steps,
        wholeCluster: id,
        adoption,
        pki,
        kubeconfig,
        gates: new UpgradeGates(name, plan, kubeconfig, child),
        machines: createMachines(inputs, checked, parent),
        repairs: watchHosts(name, plan, access, child),
        encryption: encryptionKeys(name, plan, child, (generation) => recovery?.encryptionKey(generation, parent)),
    };
}
