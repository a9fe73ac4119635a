import type * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { ClusterPast } from "../../config/safeDefaults";
import { clusterConfig } from "../../config/schema/cluster";
import { encryption } from "../../config/schema/encryption";
import { sshEndpoints } from "../../config/ssh/sshEndpoint";
import { stackOutputsIn } from "../pulumi/lastOutputs";
import { nameInUrn } from "../pulumi/nameInUrn";
import type { ResourceOutputs } from "../pulumi/state";
import { clustersIn, type PreviousCluster, previousCluster, replacesAllMasters } from "./previousCluster";
import type { Recovery } from "./recovery";

/** An endpoint of the plan has a `bastion`, and a stored connection a `proxy`. */
interface Route {
    host: unknown;
    port?: unknown;
    bastion?: Route;
    proxy?: unknown;
}

/** Networks behind different bastions may have the same addresses. */
function routeOf({ host, port, proxy, bastion = proxy as Route | undefined }: Route): string {
    return `${host}:${port} ${bastion ? routeOf(bastion) : ""}`;
}

/**
 * Finds a cluster before its id is known: by its name, by an alias, or by a master, because the aliases of a parent are known only
 * later. The id then confirms that (components/cluster/work/fingerprints.ts).
 */
export function findPrevious(
    state: ResourceOutputs,
    name: string,
    plan: ClusterPlan,
    aliases: pulumi.ResourceOptions["aliases"] = [],
): PreviousCluster {
    const present = clustersIn(state);
    const former = aliases.map((alias) =>
        typeof alias === "string" ? nameInUrn(alias) : (alias as pulumi.Alias).name,
    );
    const found = [name, ...former].find((one): one is string => typeof one === "string" && present.includes(one));
    const named = previousCluster(state, found ?? name);
    if (named.hosts.size > 0) {
        return named;
    }
    const endpoints = sshEndpoints(plan);
    const routes = plan.masters.flatMap(({ name }) => endpoints.get(name) ?? []).map(routeOf);
    const hasMaster = ({ records }: PreviousCluster): boolean =>
        [...records.values()].some(
            ({ role, login }) => role === "master" && login && routes.includes(routeOf(login.connection)),
        );
    const others = present.filter((other) => other !== named.name).map((other) => previousCluster(state, other));
    return others.find(hasMaster) ?? named;
}

/** What the defaults depend on. */
export function pastOf(
    plan: ClusterPlan,
    previous: PreviousCluster,
    state: ResourceOutputs,
    recovery?: Recovery,
): ClusterPast {
    const { applied, endpoint, steps, hasEncryptionKey, encryptionPhase, isAdopted } = previous;
    // `recover --state` writes what the masters have into the stack's outputs. Other recoveries drop the step that tells the phase.
    const had = applied?.config ?? stackOutputsIn(state);
    const accepted = encryption.safeParse(had.encryption).data;
    // The component has outputs only after its first run. Until then, every API server starts with the same keys, or with none.
    const isNew = !recovery && endpoint === undefined;
    const hasBegunWithoutKey = isNew && steps.length > 0 && !hasEncryptionKey;
    // Only a running, managed master applies new settings to the cluster.
    const hasNoSuchMaster = isAdopted || replacesAllMasters(plan, previous);
    return {
        isNew,
        completed: encryptionPhase,
        accepted,
        unchanged: hasNoSuchMaster
            ? { audit: clusterConfig.shape.audit.safeParse(had.audit).data, encryption: accepted }
            : { ...(hasBegunWithoutKey && { encryption: undefined }) },
        usesBroughtKeys: (previous.broughtKeys ?? recovery?.broughtKeys)?.areInUse,
    };
}
