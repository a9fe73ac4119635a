import { randomUUID } from "node:crypto";
import { type RestoreRecord, restoreRecord } from "../../components/cluster/restore";
import { clusterType } from "../../components/pulumi/clusterTypes";
import { storedSecret } from "../../components/pulumi/markedSecrets";
import { nameInUrn } from "../../components/pulumi/nameInUrn";
import { stashType } from "../../components/pulumi/pluginTypes";
import type { Exported, Resource } from "./recoveredState";

/**
 * Returns a state whose next `pulumi up` creates the cluster from this upload, or else an empty one.
 * @param exported JSON of `pulumi stack export`
 */
export function withRestore(exported: string, cluster: string, record: RestoreRecord | undefined): string {
    const state = JSON.parse(exported) as Exported;
    const { resources = [] } = state.deployment;
    const parent = resources.find(({ type, urn }) => type === clusterType && nameInUrn(urn) === cluster) as Resource;
    const builtIn = resources.find(({ type }) => type === "pulumi:providers:pulumi");
    const urn = `${parent.urn.slice(0, -`::${cluster}`.length)}$${stashType}::${cluster}-${restoreRecord}`;
    const input = storedSecret(record ?? {});
    const stash: Resource = {
        urn,
        type: stashType,
        custom: true,
        id: randomUUID(),
        parent: parent.urn,
        provider: builtIn && `${builtIn.urn}::${builtIn.id}`,
        inputs: { input },
        outputs: { input, output: input },
    };
    state.deployment.resources = [...resources.filter((one) => one.urn !== urn), ...(record ? [stash] : [])];
    return JSON.stringify(state);
}
