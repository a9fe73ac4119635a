import type { ClusterPlan } from "../../config/clusterPlan";
import { writeYaml } from "../../config/files/writeYaml";
import { withApiServerFiles } from "./apiServerFiles";

const logFolder = "/var/log/kubernetes/audit";

/**
 * Makes the API servers write an audit log: who has requested what, without contents. Ten files of 100 MB, for 30 days.
 * Source: https://kubernetes.io/docs/tasks/debug/debug-cluster/audit/
 */
export function loggingRequests(plan: ClusterPlan): ClusterPlan {
    if (plan.audit !== "metadata") {
        return plan;
    }
    const extraArgs = [
        { name: "audit-log-path", value: `${logFolder}/audit.log` },
        { name: "audit-log-maxage", value: "30" },
        { name: "audit-log-maxbackup", value: "10" },
        { name: "audit-log-maxsize", value: "100" },
    ];
    const volume = {
        name: "audit-log",
        hostPath: logFolder,
        mountPath: logFolder,
        pathType: "DirectoryOrCreate" as const,
    };
    const files = { "kubeadm-ha-audit-policy.yaml": auditPolicy() };
    return withApiServerFiles(plan, "audit", files, { extraArgs, extraVolumes: [volume] });
}

/** Leaves out what Kubernetes itself requests all the time, except for requests for Secrets. */
export function auditPolicy(): string {
    const reads = ["get", "list", "watch"];
    return writeYaml(
        {
            apiVersion: "audit.k8s.io/v1",
            kind: "Policy",
            omitStages: ["RequestReceived"],
            rules: [
                { level: "Metadata", resources: [{ group: "", resources: ["secrets", "serviceaccounts/token"] }] },
                {
                    level: "None",
                    nonResourceURLs: ["/healthz*", "/livez*", "/readyz*", "/metrics", "/version", "/openapi/*"],
                },
                {
                    level: "None",
                    resources: [
                        { group: "coordination.k8s.io", resources: ["leases"] },
                        { group: "", resources: ["events"] },
                        { group: "events.k8s.io", resources: ["events"] },
                    ],
                },
                { level: "None", verbs: reads, userGroups: ["system:nodes", "system:serviceaccounts:kube-system"] },
                {
                    level: "None",
                    verbs: reads,
                    users: [
                        "system:apiserver",
                        "system:kube-controller-manager",
                        "system:kube-scheduler",
                        "system:kube-proxy",
                    ],
                },
                {
                    level: "None",
                    verbs: ["patch", "update"],
                    userGroups: ["system:nodes"],
                    resources: [{ group: "", resources: ["nodes/status", "pods/status"] }],
                },
                { level: "Metadata" },
            ],
        },
        { aliasDuplicateObjects: false },
    );
}
