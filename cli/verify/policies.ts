import type { HostAnswer } from "../../components/hostReport/hostAnswer";
import type { PodNetwork } from "../../components/hostReport/podNetwork";
import type { ClusterPlan } from "../../config/clusterPlan";
import { hasPolicyAgent } from "../../config/networkAddons";
import type { PlannedProbe, ProbeResult } from "./probes";

/** Any other cluster may do without enforcement, until it has a policy. */
export function promisesEnforcement({ network }: ClusterPlan, { facts }: HostAnswer, found?: PodNetwork): boolean {
    const addon = found?.addon.name ?? network.cni;
    return hasPolicyAgent(network) || addon === "calico" || addon === "cilium" || Number(facts.policies ?? 0) > 0;
}

/**
 * For each family, repeats a connection that has worked, and that must fail once a policy denies the pod all egress. Only the
 * pod's own node enforces that, so a failure names it. A pod that has no peer tries the API server.
 * @param results of `planned`, in the same order
 */
export function deniedProbesOf(planned: PlannedProbe[], results: ProbeResult[], patience: number): PlannedProbe[] {
    const kind = planned.some((probe) => probe.kind === "pod") ? "pod" : "api";
    const worked = planned.filter((probe, index) => probe.kind === kind && results[index]?.result === "ok");
    return [...new Map(worked.map((probe) => [probe.family, probe])).values()].map(({ family, target = [] }) => ({
        kind: "policy",
        family,
        line: ["policy", family, patience, ...target].join(" "),
    }));
}
