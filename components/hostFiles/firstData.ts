import { randomUUID } from "node:crypto";
import type { ClusterPlan } from "../../config/clusterPlan";
import { policyAgent } from "../../config/networkAddons";
import { lacksKubeProxy } from "../../config/validation/lacksKubeProxy";
import { ageKey } from "./ageKey";
import { type DeliveredFile, listFile } from "./delivery";
import { etcdPrefix } from "./etcdEndpoints";
import { shellSettings } from "./hostSettings";
import { snapshotKeyFile } from "./snapshotKeyFile";

/** Name of the ValidatingAdmissionPolicy, and of its binding, that keeps the pods of a restored cluster from starting. */
export const heldPodsPolicy = "kubeadm-ha-held-pods";

/** The service accounts of the pod network, of kube-proxy and of DNS. */
const ownAccounts = [
    ...["coredns", "kube-proxy", "cilium", "cilium-envoy", "cilium-operator"].map((name) => `kube-system/${name}`),
    "kube-flannel/flannel",
    `${policyAgent.namespace}/${policyAgent.name}`,
];

/** What describes the lost machines. Pods would start at once on a new node with a former name, and controllers make them again. */
const ofLostMachines = [
    "minions",
    "csinodes",
    "pods",
    "leases",
    "masterleases",
    "peerserverleases",
    "cilium.io/ciliumnodes",
    "cilium.io/ciliumendpoints",
];

export interface FirstData {
    plan: ClusterPlan;
    snapshot: string;
    /** Of the bucket, as shell variables. */
    store: Record<string, string>;
    /** In base64. */
    snapshotKey: string;
    /** The service accounts in the manifest of the pod network: NAMESPACE/NAME. */
    networkAccounts: string[];
}

/** The files with which the first member of etcd restores an upload (hosts/lib/etcd/first-data.sh). */
export function firstDataFiles({ plan, snapshot, store, snapshotKey, networkAccounts }: FirstData): DeliveredFile[] {
    const root = etcdPrefix(plan).replace(/\/$/, "");
    const [policy, binding] = holdingObjects([...ownAccounts, ...networkAccounts]);
    const edits = [
        ...ofLostMachines.map((folder) => `del ${root}/${folder}/ --prefix`),
        // kubeadm makes it again. Until then, its pods would get the former endpoint, and keep it.
        ...(lacksKubeProxy(plan.kubeadm) ? [] : [`del ${root}/daemonsets/kube-system/kube-proxy`]),
        // An API server reads JSON, too, and does so before it admits the first pod.
        `put ${root}/validatingadmissionpolicies/${heldPodsPolicy} ${JSON.stringify(policy)}`,
        `put ${root}/validatingadmissionpolicybindings/${heldPodsPolicy} ${JSON.stringify(binding)}`,
    ];
    const { identity } = ageKey(Buffer.from(snapshotKey, "base64"));
    return [
        {
            path: "/run/kubeadm-ha/first-data.conf",
            mode: "0600",
            content: shellSettings({ ...store, SNAPSHOT: snapshot }),
        },
        ...snapshotKeyFile(identity),
        listFile("first-data-edits", edits),
    ];
}

/** Source: https://kubernetes.io/docs/reference/access-authn-authz/validating-admission-policy/ */
function holdingObjects(accounts: string[]): [policy: object, binding: object] {
    const object = (kind: string, spec: object): object => ({
        apiVersion: "admissionregistration.k8s.io/v1",
        kind,
        metadata: { name: heldPodsPolicy, uid: randomUUID(), generation: 1 },
        spec,
    });
    const allowed = [
        "'system:nodes' in request.userInfo.groups",
        "(has(object.metadata.labels) && 'kubeadm-ha/verify' in object.metadata.labels)",
        `(has(object.spec.serviceAccountName) && request.namespace + '/' + object.spec.serviceAccountName in ${JSON.stringify(accounts)})`,
    ];
    const rule = { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] };
    const message = "this cluster is a rehearsal, or 'pulumi up' has not finished its restore";
    return [
        object("ValidatingAdmissionPolicy", {
            matchConstraints: { resourceRules: [rule] },
            validations: [{ expression: allowed.join(" || "), message }],
        }),
        object("ValidatingAdmissionPolicyBinding", { policyName: heldPodsPolicy, validationActions: ["Deny"] }),
    ];
}
