import type { ClusterPlan } from "../../config/clusterPlan";
import { type EndOfSupport, endOfSupportOf } from "../../config/endOfSupport";
import type { Role } from "../hostFiles/hostSettings";
import type { Place, WantedNode } from "../hostFiles/places";
import type { FailedAt } from "../ssh/failure";
import type { Symptom } from "../ssh/symptom";
import type { AskedHost } from "./askHosts";
import { type ClaimProblem, claimProblems } from "./claims";
import { type PortStatus, portsOf } from "./forwardedPorts";
import { type Difference, type HostAnswer, type NodeAnswer, parseAnswer, wordsOf } from "./hostAnswer";
import {
    isKnownToFlannel,
    isOutsidePodRange,
    leavesNoNodeForPods,
    type NodeDifference,
    nodeDifferences,
} from "./nodeDifferences";
import { earliestCertificateEnd, type PauseStatus } from "./pausedHosts";
import { type NetworkPart, type PodNetwork, podNetworkOf } from "./podNetwork";

/** The state of a cluster and its hosts. `npm run status -- --json` prints it. */
export interface ClusterStatus {
    stack: string;
    /** As in the configuration. */
    kubernetesVersion: string;
    /** Of the oldest version in the configuration or on a Node, if it is past or near. It is no problem of the cluster. */
    endOfSupport?: EndOfSupport;
    /** host:port */
    endpoint: string;
    /** Whether a master reaches a ready API server through the endpoint. Undefined if no master was asked. */
    endpointReady?: boolean;
    virtualIp?: string;
    /** The earliest expiry of a CA certificate: RFC 3339. */
    casEnd?: string;
    /** Time of the newest snapshot of etcd that can be restored: RFC 3339. */
    lastSnapshot?: string;
    /** Undefined if no API server answers. "unread": one lists the Nodes, but not the workloads. */
    podNetwork?: PodNetwork | "unread";
    /** The PersistentVolumeClaims that no pod can use. Undefined if there are none. */
    claims?: ClaimProblem[];
    hosts: HostStatus[];
    /** Whether a master has listed the Nodes. */
    listsNodes: boolean;
    /** Whether one of them is Ready, also if the configuration does not have it. */
    hasReadyNode: boolean;
    /** Set if no Node takes pods without a toleration once all have their configured taints. */
    noNodeForPods?: true;
    /** Nodes of the cluster that the configuration does not have. */
    unknownNodes: string[];
    /** etcd members that the configuration does not have. */
    unknownMembers: string[];
    /** Set if etcd has a leader, but no member has answered the request for the members. */
    membersUnread?: true;
    /** Set if only `pulumi up` can give kubelets new certificates: the CA is external, or those of the masters have expired. */
    needsRunForCertificates?: true;
}

export interface HostStatus {
    name: string;
    role: Role;
    address: string;
    /** Of a load balancer on a master: the name of that master. */
    master?: string;
    /** Why the host has given no report, or only a part of it. */
    silent?: string;
    /** Set together with `silent`. */
    failedAt?: FailedAt;
    sshSymptom?: Symptom;
    /** What is wrong with the machine, for example a full disk. */
    troubles?: HostAnswer["troubles"];
    /** "interrupted": `kubeadm init` or `kubeadm join` was interrupted. A load balancer has joined once it is installed. */
    membership?: "joined" | "interrupted" | "none";
    /** The host's Node; undefined if there is none, or if no API server answers. */
    node?: NodeStatus;
    /** Whether this master's own API server is ready. */
    apiServerReady?: boolean;
    /** Whether this master reaches a ready API server through the endpoint. */
    endpointReady?: boolean;
    etcd?: EtcdStatus;
    loadBalancer?: LoadBalancerStatus;
    /** The earliest expiry of a certificate of the control plane: RFC 3339. */
    certificatesEnd?: string;
    /** How long before that it renews them by itself; undefined if only `pulumi up` can. */
    renewalSeconds?: number;
    paused?: PauseStatus;
    /** Set if its pods have no network, because its Node was created again. */
    hasFormerPodNetwork?: true;
    /** Set in its place with Cilium, whose pods keep their network until its agent restarts. */
    hasFormerPodRange?: true;
    /** Set if Cilium cannot open its tunnel to the other nodes. */
    isTunnelDown?: true;
    /** systemd units that should run, and those that would not start at the next boot. */
    stoppedUnits: string[];
    disabledUnits: string[];
    /** Those of the stopped units that systemd starts again and again. */
    failingUnits?: string[];
    /** Those that run at this moment, but have been restarted again and again. */
    restartingUnits?: string[];
    /** Why its kubelet cannot start, if no repair helps: an argument, swap or a disk. */
    kubeletObstacle?: { words: string; advice: string; causingFiles: string[] };
    /** Its client certificate. "due": a kubelet that works would have renewed it. The end is RFC 3339. */
    kubeletCertificate?: { state: "valid" | "due" | "expired" | "unreadable"; end?: string };
    /** What else the next boot would break, such as swap in fstab. */
    nextBoot?: HostAnswer["nextBoot"];
    /** What could not be read, for example a broken certificate. */
    faults: HostAnswer["faults"];
    /** What differs from the steps' settings. */
    differences: Difference[];
    /** Packages whose update needs a reboot; undefined if no reboot is needed. */
    reboot?: string[];
    /** Its distribution: "Debian GNU/Linux 12 (bookworm)". */
    system?: string;
    /** Versions of the running kernel, and of the installed containerd. */
    kernel?: string;
    containerd?: string;
}

export interface NodeStatus extends Pick<NodeAnswer, "version" | "cordoned" | "conditions" | "reason"> {
    /** What differs from the configuration: "lacks the label example.com/disk=ssd" */
    differences: string[];
    /** The same, for programs. */
    details: NodeDifference[];
    /** Set until the cloud controller has initialized it. */
    awaitsCloud?: true;
}

/** Source: k8s.io/cloud-provider, api/well_known_taints.go */
const cloudTaint = "node.cloudprovider.kubernetes.io/uninitialized";

export interface EtcdStatus {
    answers: boolean;
    /** Set if the member reports its metrics, but does not finish its health check in time. */
    slow?: true;
    /** Whether the member has a quorum. */
    hasLeader: boolean;
    isLeader: boolean;
    /** Size of the database in bytes, and its limit. */
    size: number;
    quota: number;
    /** Where the other hosts reach it. */
    clientUrl?: string;
    /** Why etcd says it is unhealthy, for example "ALARM NOSPACE". */
    alarm?: string;
    /** Whether the last regular snapshot has failed. */
    snapshotFailed: boolean;
    /** Set if this member has taken no snapshot for twice their interval. */
    snapshotOverdue?: true;
    /** Set if its last snapshot cannot be restored any more (hosts/lib/etcd/restorable.sh). */
    needsSnapshot?: true;
}

export interface LoadBalancerStatus {
    /** host:port of the masters. */
    backends: string[];
    /** Backends at which this host reaches no ready API server. */
    down: string[];
    /** Whether a ready API server answers through this load balancer. */
    forwards: boolean;
    hasVirtualIp: boolean;
    /** Those of `forward`; undefined if there are none. */
    ports?: PortStatus[];
}

/** Of a host that was not asked, the status has only its Node. */
export type KnownHost = AskedHost | Omit<Place, "settings">;

/** Combines the answers of the hosts. @param lacks what the last run has not given each paused worker */
export function statusOf(
    stack: string,
    plan: ClusterPlan,
    asked: KnownHost[],
    now = Date.now(),
    lacks: Record<string, string[]> = {},
): ClusterStatus {
    const answers = asked.flatMap((host) => answerOf(host) ?? []);
    const nodes = answers.find((answer) => answer.nodes.length > 0)?.nodes ?? [];
    const throughEndpoint = answers.flatMap(({ facts }) => facts.endpoint ?? []);
    const casEnd = answers.flatMap(({ facts }) => facts["cas-end"] || []).sort()[0];
    const lastSnapshot = answers
        .flatMap(({ facts }) => facts.snapshot || [])
        .sort()
        .at(-1);
    const withNetwork = answers.find(({ facts }) => facts["pod-network"] === "read");
    const isUnread = answers.some(({ facts }) => facts["pod-network"] === "unread");
    const podNetwork = withNetwork ? podNetworkOf(plan, withNetwork, now) : isUnread && "unread";
    const withStorage = answers.find(({ storage }) => storage);
    const claims = withStorage ? claimProblems(withStorage, now) : [];
    const members = membersOf(answers);
    const membersUnread =
        members.length === 0 &&
        answers.some(({ facts }) => facts.etcd_server_has_leader === "1" && facts["etcd-members"] === "");
    const addon = typeof podNetwork === "object" ? podNetwork.addon.name : undefined;
    const ends = asked.flatMap((host) => (host.role === "master" && answerOf(host)?.facts["certificates-end"]) || []);
    const haveExpired = ends.some((end) => Number(end) * 1000 < now);
    const byName = new Map(nodes.map((node) => [node.name, node]));
    const wanted = new Map(asked.flatMap(({ name, node }) => (node ? [[name, node] as const] : [])));
    const endOfSupport = endOfSupportOf([plan.kubernetesVersion, ...nodes.map(({ version }) => version)], now);
    return {
        stack,
        kubernetesVersion: plan.kubernetesVersion,
        ...(endOfSupport && { endOfSupport }),
        endpoint: plan.endpoint,
        ...(throughEndpoint.length > 0 && { endpointReady: throughEndpoint.includes("200") }),
        ...(plan.virtualIp && { virtualIp: plan.virtualIp.address }),
        ...(casEnd && { casEnd: dateOf(casEnd) }),
        ...(lastSnapshot && { lastSnapshot }),
        ...(podNetwork && { podNetwork }),
        ...(claims.length > 0 && { claims }),
        hosts: asked.map((host) => {
            const node = byName.get(host.name);
            const master = plan.loadBalancers.find(({ name }) => name === host.name)?.master;
            const status = { ...hostStatusOf(host, node, members, addon), ...(master && { master }) };
            return host.paused ? withPause(status, node, plan, lacks[host.name]) : status;
        }),
        listsNodes: nodes.length > 0 || answers.some(({ facts }) => facts.nodes === "listed"),
        hasReadyNode: nodes.some(({ conditions }) => conditions.includes("Ready")),
        ...(nodes.length > 0 && leavesNoNodeForPods(nodes, wanted) && { noNodeForPods: true }),
        unknownMembers: members
            .map(({ name }) => name || "(without a name)")
            .filter((name) => !asked.some((host) => host.name === name)),
        ...(membersUnread && { membersUnread }),
        ...((plan.pki.external || haveExpired) && { needsRunForCertificates: true }),
        unknownNodes: nodes.map(({ name }) => name).filter((name) => !asked.some((host) => host.name === name)),
    };
}

/** The add-on, kube-proxy, DNS and the policy agent; none if they are not known. */
export function networkParts({ podNetwork }: ClusterStatus): NetworkPart[] {
    const { addon, kubeProxy, dns, policies }: Partial<PodNetwork> = typeof podNetwork === "object" ? podNetwork : {};
    return [addon, kubeProxy, dns, policies].filter((part) => part !== undefined);
}

export function isReady(node: NodeStatus | undefined): boolean {
    return node?.conditions.includes("Ready") ?? false;
}

/** One that has never started has neither. */
interface Member {
    name?: string;
    clientURLs?: string[];
}

function membersOf(answers: HostAnswer[]): Member[] {
    const lists = answers.map(({ facts }) => objectIn<{ members: Member[] }>(facts["etcd-members"]).members);
    return lists.find(Boolean) ?? [];
}

function answerOf(host: KnownHost): HostAnswer | undefined {
    return "answer" in host ? host.answer : "silent" in host ? host.partial : undefined;
}

function hostStatusOf(
    host: KnownHost,
    node: NodeAnswer | undefined,
    members: Member[],
    addon: string | undefined,
): HostStatus {
    const { name, role, address } = host;
    const answer = answerOf(host) ?? parseAnswer("");
    const { facts, troubles, nextBoot, faults, differences } = answer;
    const { "flannel-range": range, "bridge-range": bridge } = facts;
    // A flannel that has just started may have annotated the Node after the master has listed it.
    const isFlannelNewer = Number(facts["flannel-since"]) * 1000 >= Date.parse(node?.created ?? "");
    const hasFormerPodNetwork =
        addon === "flannel" &&
        node &&
        range &&
        (!(isKnownToFlannel(node) || isFlannelNewer) || (bridge || range) !== range);
    return {
        name,
        role,
        address,
        ...(node && host.node && { node: nodeStatusOf(node, host.node) }),
        ...("silent" in host && { silent: host.silent, failedAt: host.failedAt, sshSymptom: host.sshSymptom }),
        ...(troubles && { troubles }),
        ...(facts.membership && { membership: facts.membership as HostStatus["membership"] }),
        ...(facts["api-server"] && { apiServerReady: facts["api-server"] === "200" }),
        ...(facts.endpoint && { endpointReady: facts.endpoint === "200" }),
        ...(facts["etcd-health"] !== undefined && {
            etcd: etcdOf(
                answer,
                members.find((member) => member.name === name),
            ),
        }),
        ...(facts.backends !== undefined && {
            loadBalancer: {
                backends: wordsOf(facts.backends),
                down: wordsOf(facts["backends-down"]),
                forwards: facts.forwards === "200",
                hasVirtualIp: facts["virtual-ip"] === "yes",
                ...(facts.ports && { ports: portsOf(facts) }),
            },
        }),
        ...(facts["certificates-end"] && { certificatesEnd: dateOf(facts["certificates-end"]) }),
        ...(facts["renewal-seconds"] && { renewalSeconds: Number(facts["renewal-seconds"]) }),
        ...(hasFormerPodNetwork && { hasFormerPodNetwork: true }),
        ...(addon === "cilium" &&
            node &&
            isOutsidePodRange(node, facts["cilium-address"]) && { hasFormerPodRange: true }),
        ...(addon === "cilium" && facts["cilium-tunnel"] === "down" && { isTunnelDown: true }),
        stoppedUnits: wordsOf(facts.stopped),
        disabledUnits: wordsOf(facts.disabled),
        ...(wordsOf(facts.failing).length > 0 && { failingUnits: wordsOf(facts.failing) }),
        ...(wordsOf(facts.restarting).length > 0 && { restartingUnits: wordsOf(facts.restarting) }),
        ...kubeletOf(answer),
        ...(nextBoot && { nextBoot }),
        faults,
        differences: withoutDowngrade(differences),
        ...(facts.reboot !== undefined && { reboot: wordsOf(facts.reboot) }),
        ...(facts.system && { system: facts.system }),
        ...(facts.kernel && { kernel: facts.kernel }),
        ...(facts.containerd && { containerd: facts.containerd }),
    };
}

function kubeletOf({ facts }: HostAnswer): Pick<HostStatus, "kubeletObstacle" | "kubeletCertificate"> {
    const { "kubelet-obstacle": words, "kubelet-advice": advice } = facts;
    const obstacle = { words, advice, causingFiles: wordsOf(facts["kubelet-obstacle-files"]) };
    const [state, end] = wordsOf(facts["kubelet-certificate"]);
    const certificate = { state, ...(end && { end: dateOf(end) }) } as HostStatus["kubeletCertificate"];
    return { ...(words && { kubeletObstacle: obstacle }), ...(state && { kubeletCertificate: certificate }) };
}

/** The version is that of the Node, because a paused worker's upgrade may have been interrupted. */
function withPause(
    host: HostStatus,
    node: NodeAnswer | undefined,
    plan: ClusterPlan,
    lacks: string[] = [],
): HostStatus {
    const version = node && node.version !== plan.kubernetesVersion ? [`Kubernetes ${plan.kubernetesVersion}`] : [];
    const certificateEnd = host.kubeletCertificate?.end ?? (node && earliestCertificateEnd(plan, node));
    return {
        ...host,
        paused: { lacks: [...new Set([...version, ...lacks])], ...(certificateEnd && { certificateEnd }) },
    };
}

/** After an upgrade by hand, the former files would not fit the programs and etcd's data. */
function withoutDowngrade(differences: Difference[]): Difference[] {
    const hasOtherPrograms = differences.some(({ setting }) => /\/bin\/kube(adm|let)$/.test(setting));
    return differences.map(({ restorable, ...one }) =>
        restorable && !(hasOtherPrograms && /\/(manifests|kubelet)[/.]/.test(one.setting))
            ? { ...one, restorable }
            : one,
    );
}

function nodeStatusOf(node: NodeAnswer, wanted: WantedNode): NodeStatus {
    const { version, cordoned, conditions, reason } = node;
    const details = nodeDifferences(node, wanted);
    return {
        version,
        cordoned,
        conditions,
        ...(reason && { reason }),
        ...(node.taints.some((taint) => taint.startsWith(cloudTaint)) && { awaitsCloud: true }),
        differences: details.map(({ words }) => words),
        details,
    };
}

/** Source: https://etcd.io/docs/v3.6/metrics/; etcd's /health, `reason` */
function etcdOf({ facts }: HostAnswer, member?: Member): EtcdStatus {
    const { health, reason } = objectIn<{ health: string; reason: string }>(facts["etcd-health"]);
    const slow = health === undefined && facts.etcd_server_has_leader !== undefined;
    return {
        answers: health !== undefined || slow,
        ...(slow && { slow }),
        hasLeader: facts.etcd_server_has_leader === "1",
        isLeader: facts.etcd_server_is_leader === "1",
        size: Number(facts.etcd_mvcc_db_total_size_in_bytes ?? 0),
        quota: Number(facts.etcd_server_quota_backend_bytes ?? 0),
        ...(member?.clientURLs && { clientUrl: member.clientURLs[0] }),
        ...(health !== "true" && reason && { alarm: reason }),
        snapshotFailed: (facts["snapshot-result"] ?? "success") !== "success",
        ...(facts["snapshot-overdue"] && { snapshotOverdue: true }),
        ...(facts["snapshot-needed"] && { needsSnapshot: true }),
    };
}

/** An etcd in trouble may answer with plain text, or stop in the middle. */
function objectIn<Fields>(json = ""): Partial<Fields> {
    try {
        return { ...JSON.parse(json) };
    } catch {
        return {};
    }
}

/** @param seconds since 1970 */
const dateOf = (seconds: string) => new Date(Number(seconds) * 1000).toISOString().replace(".000Z", "Z");
