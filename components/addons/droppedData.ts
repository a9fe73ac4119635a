import type { KubernetesObject } from "../../config/files/readManifest";
import { canHoldData, holdsData, stayNotice } from "./holdsData";
import { type AddonResource, hasOtherCreator, isInManifest, type Ownership, retainMarkOf } from "./ownership";

/** What becomes of the objects that no manifest has any more. */
export interface DroppedData {
    /** The resources that Pulumi must not delete. */
    kept: AddonResource[];
    notice?: string;
}

/**
 * Decides which objects outlive their manifest. They stay in the state until a refresh finds them deleted.
 * @param ownerships of the objects of all manifests, by the names of their resources
 * @param readLive rejects if no master can tell
 */
export async function droppedData(
    previous: AddonResource[],
    ownerships: Map<string, Ownership>,
    readLive: (object: KubernetesObject) => Promise<KubernetesObject | undefined>,
): Promise<DroppedData> {
    const claimed = new Set([...ownerships.values()].map(({ former }) => former));
    const dropped = previous.filter(
        (one) => canHoldData(one.outputs) && !claimed.has(one) && !ownerships.has(one.name),
    );
    const stays = await Promise.all(
        dropped.map(
            (one) =>
                !isInManifest(one) || holdsData(one.outputs) || readLive(objectOf(one)).then(holdsData, () => true),
        ),
    );
    const kept = dropped.filter((_, index) => stays[index]);
    // Nobody should be told to delete kube-system, whose labels a manifest has set.
    const announced = kept.filter((one) => isInManifest(one) && !isForeign(one)).map(objectOf);
    return { kept, ...(announced.length > 0 && { notice: stayNotice(announced, ", and then 'pulumi refresh'") }) };
}

const objectOf = ({ outputs }: AddonResource): KubernetesObject => outputs as KubernetesObject;

function isForeign(resource: AddonResource): boolean {
    const mark = retainMarkOf(resource);
    return mark ? mark === "true" : hasOtherCreator(resource);
}
