import type { ClusterConfig, CompleteClusterConfig } from "../schema/cluster";
import type { Mistake } from "./configError";
import { kubeadmText, type Reach } from "./kubeadmTexts";

/** Finds settings that contradict this program's audit log. */
export function auditMistakes(config: CompleteClusterConfig): Mistake[] {
    if (config.audit !== "metadata") {
        return [];
    }
    const path = "cluster.audit";
    return [
        ...(hasOwnAudit(config, "inline")
            ? [
                  {
                      path,
                      words: '"metadata" conflicts with the arguments for an audit log of your own under cluster.kubeadm; set none to use these',
                      example: "none",
                      comparedWith: ["cluster.kubeadm"],
                  },
              ]
            : []),
    ];
}

/** A conflict with an argument in a file is only a warning, because there are running clusters that have it. */
export function auditWarnings(config: CompleteClusterConfig): string[] {
    const conflict =
        'cluster.audit: is "metadata", but a file under cluster.kubeadm has arguments for an audit log of your own. Set none to use only these';
    return config.audit === "metadata" && hasOwnAudit(config) ? [conflict] : [];
}

/** Whether the user passes arguments for an audit log to the API servers. */
export function hasOwnAudit(config: Pick<ClusterConfig, "kubeadm">, reach: Reach = "with files"): boolean {
    return /"audit-(policy|log|webhook)-|--audit-/.test(kubeadmText(config, reach));
}
