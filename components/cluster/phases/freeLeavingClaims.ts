import type { Run } from "../run";
import { failedTo } from "../work/failedTo";
import { freeClaims, type LocalVolume, listVolumes, volumesOn } from "../work/localVolumes";
import { givenUpVolumes } from "./checkLocalVolumes";
import { recordChanges } from "./recordChanges";

/** Deletes the claims that the user gives up with the nodes that leave. It follows the drain, in which a database hands over its work. */
export async function freeLeavingClaims(run: Run): Promise<void> {
    const checked = await givenUpVolumes(run);
    if (checked.length > 0 && (await run.of(recordChanges).recorded).record.isRecorded) {
        await freeIfStillBound(run, checked).catch(failedTo("delete the claims of the nodes that leave"));
    }
}

/** During the drain, an operator may have made a claim again, with the same name and another volume. */
async function freeIfStillBound(run: Run, checked: LocalVolume[]): Promise<void> {
    const bound = volumesOn(
        checked.flatMap(({ nodes }) => nodes),
        await listVolumes(run.anyMaster),
    );
    await freeClaims(
        run,
        bound.filter(({ name }) => checked.some((one) => one.name === name)),
    );
}
