import type { ClusterPlan } from "../../../config/clusterPlan";
import { activeWorkers } from "../../../config/pools";
import { ConfigError } from "../../../config/validation/configError";
import { forbiddenNodeLabels, unknownFields } from "../../../config/validation/rejectedAtJoin";
import type { PreviousCluster } from "../previousCluster";

/** @throws ConfigError if `kubeadm init` or a join of this run is certain to fail */
export function refuseFailingJoins(plan: ClusterPlan, { joined, isInitialized }: PreviousCluster): void {
    const { adopted, kubeadm, masters, workers } = plan;
    if (adopted) {
        return; // the state does not tell which of its nodes run already
    }
    const joining = [...masters, ...activeWorkers({ workers })].filter(({ name }) => !joined.has(name));
    const mistakes = [...(isInitialized ? [] : unknownFields(kubeadm)), ...forbiddenNodeLabels(kubeadm, joining)];
    if (mistakes.length > 0) {
        throw new ConfigError(mistakes);
    }
}
