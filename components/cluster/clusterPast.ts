import type * as pulumi from "@pulumi/pulumi";
import type { ClusterPast } from "../../config/safeDefaults";
import { encryption } from "../../config/schema/encryption";
import { clusterType } from "../pulumi/clusterTypes";
import { type ResourceOutputs, stackOutputsIn } from "../pulumi/lastOutputs";
import { nameInUrn } from "../pulumi/nameInUrn";
import { parseUrn } from "../pulumi/urn";
import { type PreviousCluster, previousCluster } from "./previousCluster";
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
export function pastOf(previous: PreviousCluster, state: ResourceOutputs, recovery?: Recovery): ClusterPast {
    const { applied, endpoint, steps, hasEncryptionKey, encryptionPhase, isAdopted } = previous;
    // `recover --state` has asked the masters. Other recoveries drop the step that tells the completed phase.
    const accepted = applied ? applied.config.encryption : recovery && stackOutputsIn(state).encryption;
    // The component has outputs only after its first run. Until then, each API server has started with the key, if there is one.
    const isInFirstRun = !recovery && endpoint === undefined;
    return {
        isNew: isInFirstRun && (steps.length === 0 || hasEncryptionKey),
        completed: encryptionPhase,
        accepted: encryption.safeParse(accepted).data,
        isAdopted,
        usesBroughtKeys: (previous.broughtKeys ?? recovery?.broughtKeys)?.areInUse,
    };
}
