import type { ClusterPlan } from "../../../config/clusterPlan";
import { type MachineFacts, notKnown } from "../../machines/machineRecord";
import type { PreviousCluster } from "../previousCluster";
import { someNames } from "../someNames";
import { newMachines, seeMachines } from "./machines";

type Present = Pick<MachineFacts, "name" | "ids" | "ownSources">;
type Former = Pick<PreviousCluster, "hosts" | "joined" | "machines" | "machineIds">;

/** Why a preview or a run must fail if a master or etcd host stays, and the resource of its machine does not. */
export function replacementRefusals(
    { masters, etcdHosts, workers }: Pick<ClusterPlan, "masters" | "etcdHosts" | "workers">,
    previous: Former,
    machines: Present[],
): string[] {
    const staying = new Set([...masters, ...etcdHosts, ...workers].map(({ name }) => name));
    // If one Output has a whole list of hosts, each of them comes from the machines of all.
    const ofLeaving = [...previous.machines]
        .filter(([name]) => !staying.has(name) && previous.hosts.get(name)?.role !== "load-balancer")
        .flatMap(([, { sources = [] }]) => sources);
    const losses = [...masters, ...etcdHosts]
        .filter(({ name }) => previous.joined.has(name))
        .flatMap(({ name }) => {
            const present = machines.find((one) => one.name === name) ?? { name };
            const gone = goneSources(present, previous).filter(
                (source) => present.ids?.[source] || !ofLeaving.includes(source),
            );
            return gone.length > 0 ? `${name} (${gone.map((source) => source.replace(/^.*?::/, "")).join(", ")})` : [];
        });
    if (losses.length === 0) {
        return [];
    }
    return [
        `The machine of ${someNames(losses)} is replaced, or the host no longer comes from that resource. A master or etcd host loses its data with its machine, so the run stops before Pulumi deletes one.`,
        `Revert the change. To replace a host, ${newMachines}. If its disk is gone already, set 'lost: true' on it, or follow docs/emergencies.md#a-lost-quorum.`,
        `If Pulumi has already created the new machines, or if the resource is no machine, follow "After a refusal". ${seeMachines}`,
    ];
}

/** The resources that stood for the host's machine, and have gone or have another ID. A renamed one with an alias keeps its ID. */
function goneSources({ name, ids = {}, ownSources = [] }: Present, { machines, machineIds }: Former): string[] {
    const recorded = machineIds.get(name);
    if (recorded) {
        return Object.keys(recorded).filter((source) => !Object.values(ids).includes(recorded[source]));
    }
    // Without that record there are only names, and a new resource shows only in a preview, where most providers give it no ID.
    const created = ownSources.filter((source) => ids[source] === notKnown);
    return (machines.get(name)?.sources ?? []).filter((source) =>
        source in ids ? created.includes(source) : created.length > 0 || ownSources.length === 0,
    );
}
