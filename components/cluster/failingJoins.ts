import type { ClusterPlan } from "../../config/clusterPlan";
import { ConfigError } from "../../config/validation/configError";
import { forbiddenNodeLabels, unknownFields } from "../../config/validation/rejectedAtJoin";
import type { StepInState } from "./stepsInState";

/** @throws ConfigError if `kubeadm init` or a join of this run is certain to fail */
export function refuseFailingJoins({ adopted, kubeadm, masters, workers }: ClusterPlan, steps: StepInState[]): void {
    if (adopted) {
        return; // the state does not tell which of its nodes run already
    }
    const done = new Set(steps.map(({ name }) => name));
    const joining = [...masters, ...workers].filter(({ name }) => !done.has(`${name}-join`));
    const mistakes = [
        ...(done.has("first-master-found") ? [] : unknownFields(kubeadm)),
        ...forbiddenNodeLabels(kubeadm, joining),
    ];
    if (mistakes.length > 0) {
        throw new ConfigError(mistakes);
    }
}
