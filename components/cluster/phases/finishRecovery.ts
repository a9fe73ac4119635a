import type { Run } from "../run";
import { installAddons } from "./installAddons";

/** After `recover --state`: records that the state has all resources of the cluster again. */
export function finishRecovery(run: Run): void {
    run.inputs.recovery?.record(run.cluster, [...run.resourcesSoFar(), ...run.of(installAddons).installed]);
}
