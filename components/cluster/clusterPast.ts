import type * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { ClusterPast } from "../../config/safeDefaults";
import { clusterConfig } from "../../config/schema/cluster";
import { encryption } from "../../config/schema/encryption";
import { clusterType } from "../pulumi/clusterTypes";
import { stackOutputsIn } from "../pulumi/lastOutputs";
import { nameInUrn } from "../pulumi/nameInUrn";
import type { ResourceOutputs } from "../pulumi/state";
import { parseUrn } from "../pulumi/urn";
import { type PreviousCluster, previousCluster, replacesAllMasters } from "./previousCluster";
import type { Recovery } from "./recovery";

/** Finds a cluster before its id is known: by its name, or by a former one if this run renames it. */
export function previousByName(
    state: ResourceOutputs,
    name: string,
    aliases: pulumi.ResourceOptions["aliases"] = [],
): PreviousCluster {
    const present = Object.keys(state)
        .map(parseUrn)
        .filter(({ type }) => type === clusterType)
        .map((cluster) => cluster.name);
    const former = aliases.map((alias) =>
        typeof alias === "string" ? nameInUrn(alias) : (alias as pulumi.Alias).name,
    );
    const found = [name, ...former].find((one): one is string => typeof one === "string" && present.includes(one));
    return previousCluster(state, found ?? name);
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
