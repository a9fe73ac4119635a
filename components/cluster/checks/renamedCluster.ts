import * as pulumi from "@pulumi/pulumi";
import { clusterType } from "../../pulumi/clusterTypes";
import { parseUrn } from "../../pulumi/urn";
import type { ClusterInputs } from "../clusterInputs";
import { previousCluster } from "../previousCluster";
import type { LastState } from "../run";

interface Route {
    host?: unknown;
    port?: unknown;
    proxy?: unknown;
}

/** Networks behind different bastions may have the same addresses. */
const routeOf = ({ host, port, proxy }: Route): string => `${host}:${port} ${proxy ? routeOf(proxy) : ""}`;

/**
 * The hosts would refuse, too. But by then they have records under the new name, which a program with the old name cannot delete.
 * @throws RunError if a new cluster has a master of another cluster of this stack
 */
export function refuseRenamedCluster({ name, plan, access }: ClusterInputs, { state, previous }: LastState): void {
    if (previous.hosts.size > 0) {
        return;
    }
    const own = new Map(plan.masters.map((master) => [routeOf(access.connection(master.name)), master.name]));
    const clusters = Object.keys(state)
        .map(parseUrn)
        .filter((urn) => urn.type === clusterType && urn.name !== previous.name);
    for (const other of clusters) {
        for (const { role, login } of previousCluster(state, other.name).records.values()) {
            const master = role === "master" && login && own.get(routeOf(login.connection));
            if (master) {
                throw new pulumi.RunError(
                    `The cluster ${name} is new, but its master ${master} belongs to the cluster ${other.name} of this stack. No host was changed. If you have renamed the component, undo that, or add an alias. Otherwise check the host's address.`,
                );
            }
        }
    }
}
