import type { Run } from "../run";
import { allowExternalTraffic } from "../work/externalTraffic";
import { recordChanges } from "./recordChanges";

/** kubeadm labels a master that joins, or whose Node was gone. */
export async function allowTrafficToNewMasters(run: Run): Promise<void> {
    await allowExternalTraffic(run, (await run.of(recordChanges).recorded).mustWork);
}
