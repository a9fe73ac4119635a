import type { ClusterPlan } from "../../../config/clusterPlan";
import { pausedWorkers } from "../../../config/pools";
import type { Protections } from "../../../config/safeDefaults";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { minorOf } from "../../../config/schema/kubernetesVersions";
import { oldestEncryptedMinor } from "../../../config/validation/encryption";
import { apiServerAddress, backEndOf } from "../../hostFiles/nginxConfiguration";
import { joinedMasters, type PreviousCluster } from "../previousCluster";
import { someNames } from "../someNames";

/** What this run does to the cluster, in one line: the engine's list of resources does not tell hosts from components. */
export function summary(plan: ClusterPlan, { joined, isInitialized }: PreviousCluster, initMaster: string): string {
    const { kubernetesVersion, endpoint, masters, workers, etcdHosts, adopted } = plan;
    const configured = new Set([...etcdHosts, ...masters, ...workers].map(({ name }) => name));
    const running = new Set([...masters, ...workers].filter(({ adopt }) => adopt).map(({ name }) => name));
    const initializes = !adopted && !isInitialized;
    const later = new Set([...pausedWorkers(plan).map(({ name }) => name), initializes && initMaster]);
    const added = [...configured].filter((name) => !joined.has(name) && !later.has(name));
    const changes = [
        ...(initializes ? [`${initMaster} runs kubeadm init.`] : []),
        ...sentence(
            added.filter((name) => running.has(name)),
            "is adopted",
            "are adopted",
        ),
        ...sentence(
            added.filter((name) => !running.has(name)),
            "joins",
            "join",
        ),
        ...sentence([...joined].filter((name) => !configured.has(name)).sort(), "leaves", "leave"),
    ];
    const size = `${counted(masters, "master")} and ${counted(workers, "worker")}`;
    return `Kubernetes ${kubernetesVersion} at ${endpoint}, with ${size}. ${changes.join(" ") || "No host joins or leaves."}`;
}

/** Says how far a running cluster is that gets its encryption without a setting. */
export function encryptionMessages(
    { masters }: ClusterPlan,
    { encryptionPhase }: PreviousCluster,
    { encryption }: Protections,
): string[] {
    if (encryption?.generation === 0) {
        const restart = masters.length > 1 ? "The API servers restart one at a time" : "The API server restarts";
        return [
            `Secrets are stored in plain text. ${restart} with a new key. Afterwards, run 'pulumi up' again, which encrypts them.`,
        ];
    }
    return encryption && encryptionPhase?.generation === 0 ? ["All Secrets are encrypted in this run."] : [];
}

/** Older versions need `encryption: false`, which is easily forgotten. @param versions of the masters before this run */
export function encryptionReminders({ encryption, kubernetesVersion }: ClusterConfig, versions: string[]): string[] {
    const canEncrypt = (version: string): boolean => minorOf(version) >= oldestEncryptedMinor;
    return encryption === false && canEncrypt(kubernetesVersion) && !versions.every(canEncrypt)
        ? [`Kubernetes ${kubernetesVersion} can encrypt Secrets. After this run, remove 'encryption: false'.`]
        : [];
}

/** What the user must know or do about the endpoint and their own load balancer. */
export function endpointMessages(plan: ClusterPlan, previous: PreviousCluster): string[] {
    const { endpoint, masters, loadBalancers } = plan;
    const hasSameMasters =
        joinedMasters(previous).length === masters.length && masters.every(({ name }) => previous.joined.has(name));
    const messages: string[] = [];
    if (loadBalancers.length === 0 && !hasSameMasters) {
        messages.push(`The load balancer at ${endpoint} must forward to ${backendsOf(plan).join(", ")}`);
    }
    if (previous.endpoint && previous.endpoint !== endpoint) {
        messages.push(
            `The endpoint changes from ${previous.endpoint} to ${endpoint}. Kubeconfigs with the old one work for as long as it leads to the masters. ` +
                "A load balancer or virtual IP address that is no longer in the configuration is removed at the end of this run",
        );
    }
    return messages;
}

/** host:port of each master's API server. */
export function backendsOf({ masters, kubeadm }: ClusterPlan): string[] {
    return masters.map((master) => apiServerAddress(backEndOf(master, kubeadm.bindPort))).sort();
}

function sentence(hosts: string[], singular: string, plural: string): string[] {
    return hosts.length === 0 ? [] : [`${someNames(hosts)} ${hosts.length === 1 ? singular : plural}.`];
}

function counted(hosts: unknown[], role: string): string {
    return `${hosts.length} ${role}${hosts.length === 1 ? "" : "s"}`;
}
