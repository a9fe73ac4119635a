import type { Family } from "../../config/schema/families";

/** Key of the label of all objects. Its value is the id of the run. */
export const label = "kubeadm-ha/verify";
/** TCP and UDP port of the pods and the Service. */
export const port = 8080;

export interface RunObjects {
    service: object;
    /** A List. hosts/verify/objects.sh fills in the image and the owner. */
    others: object;
}

export const serviceName = (run: string): string => `kubeadm-ha-verify-${run}`;

/**
 * The nodes whose pods the Service selects. Few, because each node gets rules for each of them. Spread over the list,
 * because neighbours tend to fail together.
 */
export function backEndsOf(nodes: string[]): string[] {
    const count = Math.min(5, nodes.length);
    return Array.from({ length: count }, (_, index) => nodes[Math.floor((index * nodes.length) / count)]);
}

/**
 * The objects of one run, for the namespace kube-system. A namespace of their own could not be deleted while an aggregated
 * API is down, which is usual if the pod network is.
 * @param lifetime seconds after which kubelet stops the pods, if nobody removes them
 */
export function objectsOf(run: string, nodes: string[], families: Family[], lifetime: number): RunObjects {
    const name = serviceName(run);
    const labels = { [label]: run };
    const selector = { ...labels, [`${label}-back-end`]: "true" };
    const backEnds = backEndsOf(nodes);
    // `kubectl drain` refuses pods without a controller.
    const ownerReferences = [{ apiVersion: "v1", kind: "Service", name, uid: "@OWNER@", controller: true }];
    const policy = {
        apiVersion: "networking.k8s.io/v1",
        kind: "NetworkPolicy",
        metadata: { name, labels, ownerReferences },
        // For a namespace that denies all traffic by default.
        spec: { podSelector: { matchLabels: labels }, policyTypes: ["Ingress", "Egress"], ingress: [{}], egress: [{}] },
    };
    const pods = nodes.map((nodeName, index) => ({
        apiVersion: "v1",
        kind: "Pod",
        metadata: {
            name: `${name}-${index}`,
            labels: backEnds.includes(nodeName) ? selector : labels,
            ownerReferences,
        },
        spec: { nodeName, activeDeadlineSeconds: lifetime, ...podSpec },
    }));
    return {
        service: {
            apiVersion: "v1",
            kind: "Service",
            metadata: { name, labels },
            spec: {
                selector,
                ports: [{ port }],
                ipFamilies: families,
                ipFamilyPolicy: families.length > 1 ? "RequireDualStack" : "SingleStack",
                publishNotReadyAddresses: true,
            },
        },
        others: { apiVersion: "v1", kind: "List", items: [policy, ...pods] },
    };
}

/**
 * Only the sandbox is used, so it does not matter if a node has a different sandbox image and the container never starts.
 * Fulfils https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted
 */
const podSpec = {
    tolerations: [{ operator: "Exists" }],
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: 1,
    securityContext: { runAsNonRoot: true, runAsUser: 65535, seccompProfile: { type: "RuntimeDefault" } },
    containers: [
        {
            name: "pause",
            image: "@IMAGE@",
            imagePullPolicy: "Never",
            securityContext: {
                allowPrivilegeEscalation: false,
                readOnlyRootFilesystem: true,
                capabilities: { drop: ["ALL"] },
            },
        },
    ],
};
