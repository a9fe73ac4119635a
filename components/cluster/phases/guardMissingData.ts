import type * as pulumi from "@pulumi/pulumi";
import type { ClusterNode } from "../../nodes/node";
import { AnyMaster } from "../../ssh/anyMaster";
import type { Login } from "../../ssh/runOnHosts";
import { recordName } from "../../state/hostRecord";
import { hasToRejoin } from "../plan/workersOfRun";
import { leavingNodes } from "../previousCluster";
import type { Run } from "../run";
import { failedTo } from "../work/failedTo";
import { freeClaims, type LocalVolume, listVolumes, missingOn, volumesOn } from "../work/localVolumes";
import { initializeCluster } from "./initializeCluster";
import { prepareControlPlane } from "./prepareControlPlane";
import { prepareWorkers } from "./prepareWorkers";

export interface DataGuard {
    /** What the join of a node must wait for. */
    before(node: ClusterNode): pulumi.Input<pulumi.Resource>[];
    /** The names of the nodes that have lacked data, once all have joined. */
    lacking: string[];
}

/**
 * A machine that joins under a former node's name gets that node's volumes, and Kubernetes would start their pods on empty folders.
 * So before its join, the host blocks the folders whose data it lacks, unless the user has given them up.
 */
export function guardMissingData(run: Run): DataGuard {
    const { previous, work } = run;
    const { initialized } = run.of(initializeCluster);
    const nodes = [...run.of(prepareControlPlane).masters, ...run.of(prepareWorkers)].map(({ config }) => config.name);
    const lacking: string[] = [];
    let listed: Promise<LocalVolume[]> | undefined;
    const guard = async ({ config: { name }, prepared }: ClusterNode): Promise<pulumi.Resource> => {
        const machine = (await run.checked).machines.find((one) => one.name === name);
        const joins = !previous.joined.has(name) || (machine && hasToRejoin(machine, previous));
        if (joins && (await work.mayFollow([initialized, prepared]))) {
            listed ??= listVolumes(presentMasters(run)).then((list) => volumesOn(nodes, list));
            const missing = await listed
                .then((volumes) => blockOrFree(run, name, volumes))
                .catch(failedTo(`check that ${name} has the data of its local volumes`));
            if (missing.length > 0) {
                lacking.push(name);
            }
        }
        return prepared;
    };
    const mayJoin = ({ config }: ClusterNode): boolean =>
        !previous.joined.has(config.name) || previous.machines.has(config.name);
    const isDue = previous.hasRun && work.mayConnect;
    return { before: (node) => (isDue && mayJoin(node) ? [work.start(guard(node))] : []), lacking };
}

/** Returns the volumes whose data the node lacks. */
async function blockOrFree(run: Run, node: string, volumes: LocalVolume[]): Promise<LocalVolume[]> {
    const isGivenUp = ({ nodes }: LocalVolume): boolean =>
        nodes.length === 1 && Boolean(run.plan.allowLossOf?.includes(node));
    const missing = await missingOn(run, node, volumes, { isNew: run.inputs.restore !== undefined, isGivenUp });
    await freeClaims(run, missing.filter(isGivenUp), presentMasters(run));
    return missing;
}

/** If all masters are replaced, only those that leave answer before the joins. */
function presentMasters({ plan, previous, inputs }: Run): AnyMaster {
    const leaving = new Map(
        leavingNodes(plan, previous)
            .filter(({ role }) => role === "master")
            .map(({ name }) => [name, previous.records.get(recordName({ host: name }))?.login as Login]),
    );
    const names = plan.masters
        .map(({ name }) => name)
        .sort((a, b) => Number(previous.joined.has(b)) - Number(previous.joined.has(a)));
    return new AnyMaster([...names, ...leaving.keys()], {
        login: (name) => leaving.get(name) ?? inputs.access.login(name),
    });
}
