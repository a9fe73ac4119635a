/** Exports of version 0.3.0. */
import { type PreviousCluster, previousCluster } from "./previousCluster";

export type { StepInState } from "./previousCluster";

type Reader<Field extends keyof PreviousCluster> = (
    ...args: Parameters<typeof previousCluster>
) => PreviousCluster[Field];

export const stepsInState: Reader<"steps"> = (...args) => previousCluster(...args).steps;
export const reportsInState: Reader<"reports"> = (...args) => previousCluster(...args).reports;
export const networkInState: Reader<"network"> = (...args) => previousCluster(...args).network;
export const hasHadCluster: Reader<"hasRun"> = (...args) => previousCluster(...args).hasRun;
