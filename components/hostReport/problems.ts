import { commandLine } from "../../config/commandLine";
import { fullEtcd } from "../hostFiles/etcdQuota";
import { failedAtInWords } from "../ssh/failure";
import { adviceForSilentHost, adviceOn, logOf, repairCommand, runRepair } from "./advice";
import {
    type ClusterStatus,
    type EtcdStatus,
    type HostStatus,
    isReady,
    type LoadBalancerStatus,
    networkParts,
} from "./clusterStatus";
import { type Finding, red, yellow } from "./finding";
import { portProblems } from "./forwardedPorts";
import { differenceInWords } from "./hostAnswer";
import { lacksMasters, lacksQuorum, mastersRecovery, quorumRecovery } from "./outage";
import { type PauseStatus, pauseProblems } from "./pausedHosts";
import { healthyMembers, lacksNode, repairOf } from "./repairs";
import { kubeletCertificateProblems, restartingUnits, stoppedUnits } from "./unitProblems";

/** Days before the expiry of a certificate. The masters and `pulumi up` renew theirs earlier. */
const notice = { certificates: 30, cas: 180 };
const makeRoom = `run '${commandLine("defragment")}', or raise quota-backend-bytes: docs/snapshots.md#etcds-size`;
const day = 86_400_000;

/** Finds what a person should know, by host name; "" for the whole cluster. */
export function problemsOf(status: ClusterStatus, now = Date.now()): Map<string, Finding[]> {
    const ofHosts = status.hosts.map((host): [string, Finding[]] => [host.name, hostProblems(host, status, now)]);
    return new Map([["", clusterProblems(status, now)], ...ofHosts]);
}

/** Those of a host's problems that keep it from doing its work. A run fails for them, if it has changed the host. */
export function serviceProblems(host: HostStatus, status: ClusterStatus): Finding[] {
    const { role, node, apiServerReady, etcd, loadBalancer } = host;
    // A part of a report may be enough, and the Node of a worker tells more than SSH does.
    const known = { worker: node, master: apiServerReady, etcd, "load-balancer": loadBalancer };
    const isServiceKnown = known[role] !== undefined;
    const ofMembership = membershipProblems(host);
    return ofMembership.length > 0
        ? ofMembership
        : [
              ...(isServiceKnown ? [] : silence(host, status)),
              ...stoppedUnits(host, status),
              ...nodeProblems(host, status),
              ...apiServerProblems(host, status),
              // The API server of a master is ready only with its member.
              ...(etcd && role === "etcd" ? memberProblems(host, etcd, status) : []),
              ...(loadBalancer ? forwardingProblems(host, loadBalancer, status) : []),
          ];
}

/**
 * Those of a host's problems that only follow from hosts that are down.
 * @param returning names of the hosts whose services are started again
 */
export function consequences(host: HostStatus, status: ClusterStatus, returning: string[]): Finding[] {
    const { name, node, etcd, loadBalancer } = host;
    const returns = (backend: string): boolean =>
        status.hosts.some((one) => returning.includes(one.name) && backend.startsWith(`${one.address}:`));
    const own = [
        ...(node && !isReady(node) ? nodeProblems(host, status).filter(({ level }) => level === "red") : []),
        ...networkProblems(status, name),
        ...apiServerProblems(host, status),
        ...(etcd ? memberProblems(host, etcd, status) : []),
    ];
    return [
        ...(returning.includes(name) ? own : []),
        ...(loadBalancer?.down.every(returns) ? backendProblems(loadBalancer, status) : []),
    ];
}

function clusterProblems(status: ClusterStatus, now: number): Finding[] {
    const { casEnd, hosts, unknownMembers, unknownNodes, virtualIp } = status;
    const holders = hosts.filter(({ loadBalancer }) => loadBalancer?.hasVirtualIp).map(({ name }) => name);
    const balancers = hosts.filter(({ role }) => role === "load-balancer");
    const areKnown = balancers.every(({ loadBalancer }) => loadBalancer);
    return [
        ...outage(status),
        ...(virtualIp && (areKnown ? holders.length !== 1 : holders.length > 1)
            ? [
                  red(
                      `${holders.length === 0 ? "no load balancer has" : `${holders.join(" and ")} have`} the virtual IP address ${virtualIp}`,
                      holders.length === 0
                          ? `run '${repairCommand(status)}'; if it stays, 'journalctl -u kubeadm-ha-virtual-ip' on a load balancer says why`
                          : "allow IP protocol 112 (VRRP) between the load balancers",
                  ),
              ]
            : []),
        ...(status.podNetwork === "unread"
            ? [
                  yellow(
                      "no API server has listed the workloads of the pod network",
                      "run this again; then see 'kubectl get daemonsets --all-namespaces'",
                  ),
              ]
            : []),
        ...networkProblems(status, undefined),
        ...(status.claims ?? []).map(({ claim: _, ...finding }) => finding),
        ...expiry("a CA certificate", casEnd, notice.cas, now, "replace the CAs: docs/security.md#rotate-the-cas"),
        ...(status.membersUnread
            ? [
                  yellow(
                      "no member of etcd has listed the members",
                      "run this again; then see 'kubeadm certs check-expiration' on the host of a member",
                  ),
              ]
            : []),
        ...unknownMembers.map((name) =>
            red(
                `the etcd member ${name} is not in the configuration`,
                `if its host was removed by mistake, put the entry back; else add { name: ${name}, host: ADDRESS, lost: true } to its list, and run 'pulumi up'`,
            ),
        ),
        ...unknownNodes.map((name) =>
            yellow(
                `node ${name} is in the cluster, but not in the configuration`,
                `add its entry, or run 'kubectl delete node ${name}'`,
            ),
        ),
    ];
}

/** The finding that explains the others. */
function outage(status: ClusterStatus): Finding[] {
    if (lacksMasters(status)) {
        const advice = `check this machine's network and VPN, or switch the masters on; if they are lost, ${mastersRecovery(status)}`;
        return [red("no master of the cluster answers", advice)];
    }
    if (lacksQuorum(status)) {
        const advice = `switch the hosts of the other members on, and run '${repairCommand(status)}'; if they are lost, ${quorumRecovery(status)}`;
        return [red("etcd has no quorum, so the API does not answer", advice)];
    }
    return status.endpointReady === false
        ? [red(`the endpoint ${status.endpoint} does not lead to a ready API server`, adviceOn.endpoint(status))]
        : [];
}

function hostProblems(host: HostStatus, status: ClusterStatus, now: number): Finding[] {
    return host.paused ? problemsInPause(host, host.paused, status, now) : problemsInUse(host, status, now);
}

/** Somebody may be working on the host, so its own problems are only yellow. What it lacks is no problem of its Node. */
function problemsInPause(host: HostStatus, pause: PauseStatus, status: ClusterStatus, now: number): Finding[] {
    const { failedAt, membership, node } = host;
    const hasJoined = membership ? membership === "joined" : !lacksNode(host, status);
    const asIfUpToDate = { ...host, node: node && { ...node, version: status.kubernetesVersion, details: [] } };
    const own = failedAt || !hasJoined ? [] : problemsInUse(asIfUpToDate, status, now);
    return [
        ...pauseProblems(pause, { failedAt, hasJoined, renewal: adviceOn.kubeletCertificate(host, status) }, now),
        ...own.map(({ words, ...advice }) => yellow(words, advice)),
    ];
}

function problemsInUse(host: HostStatus, status: ClusterStatus, now: number): Finding[] {
    const { failedAt, membership, troubles = [] } = host;
    return [
        ...troubles,
        ...silence(host, status),
        ...(failedAt && !membership ? [] : reportedProblems(host, status, now)),
    ];
}

/** The load balancer on a master is the same machine, about which the master's Node tells more. */
function silence(host: HostStatus, status: ClusterStatus): Finding[] {
    const { failedAt } = host;
    if (!failedAt) {
        return [];
    }
    const master = host.master ? status.hosts.find(({ name }) => name === host.master) : undefined;
    const machine = master?.failedAt === failedAt ? master : { ...host, node: master?.node ?? host.node };
    return [red(`${failedAtInWords(failedAt)}: ${machine.silent}`, adviceForSilentHost(machine, status))];
}

function membershipProblems({ membership, node }: HostStatus): Finding[] {
    if (membership === "none") {
        return [
            node
                ? red(
                      "has not joined, but the cluster has a Node of its name: it was reinstalled, or the Node is a different host",
                      "if it was reinstalled, set 'lost: true' on it, run 'pulumi up', remove 'lost: true', and run it again",
                  )
                : yellow("is not part of the cluster yet", "run 'pulumi up'"),
        ];
    }
    return membership === "interrupted" ? [red("its join was interrupted", "run 'pulumi up': it continues")] : [];
}

function reportedProblems(host: HostStatus, status: ClusterStatus, now: number): Finding[] {
    const { name, node, faults, reboot, certificatesEnd, etcd, loadBalancer } = host;
    const ofMembership = membershipProblems(host);
    if (ofMembership.length > 0) {
        return ofMembership;
    }
    const repair = runRepair(status, name);
    // Short-lived certificates are no cause for concern until their renewal is overdue.
    const days = Math.min(notice.certificates, ((host.renewalSeconds ?? Number.POSITIVE_INFINITY) * 1000) / 2 / day);
    return [
        ...faults.map(({ words, advice }) => red(words, advice)),
        ...stoppedUnits(host, status),
        ...restartingUnits(host, status),
        ...kubeletCertificateProblems(host, status),
        ...host.disabledUnits.map((unit) => yellow(`${unit} does not start at the next boot`, repair)),
        ...(host.nextBoot ?? []).map(({ words, advice }) => yellow(words, advice)),
        ...nodeProblems(host, status),
        ...(node?.conditions ?? [])
            .filter((condition) => condition !== "Ready")
            .map((condition) => red(`its Node has the condition ${condition}`, adviceOn.condition(condition, name))),
        ...(node?.details ?? []).map((one) => yellow(one.words, adviceOn.nodeDifference(one, name, status))),
        ...(host.hasFormerPodNetwork
            ? [red("its pods reach no other node, because its Node was deleted and created again", repair)]
            : []),
        ...(host.isTunnelDown
            ? [
                  red(
                      "its pods reach no other node, because Cilium's tunnel cilium_vxlan is down",
                      "another link has its port, and 'ip link show type vxlan' on this host lists it. If that is flannel.1, remove flannel's file from /etc/cni/net.d and reboot this host; else delete the other link",
                  ),
              ]
            : []),
        ...(host.hasFormerPodRange
            ? [
                  yellow(
                      "its pods have the addresses of its former Node, and lose their network when Cilium restarts",
                      repair,
                  ),
              ]
            : []),
        ...(node ? networkProblems(status, name) : []),
        ...apiServerProblems(host, status),
        ...(host.endpointReady === false && status.endpointReady
            ? [
                  red(
                      "does not reach the endpoint, but other masters do",
                      `allow TCP from this host to ${status.endpoint} in the firewalls`,
                  ),
              ]
            : []),
        ...(etcd ? etcdProblems(host, etcd, status) : []),
        ...(loadBalancer
            ? [...backendProblems(loadBalancer, status), ...forwardingProblems(host, loadBalancer, status)]
            : []),
        ...portProblems(loadBalancer?.ports),
        ...expiry("a certificate", certificatesEnd, days, now, "run 'pulumi up'"),
        ...host.differences.map((one) => yellow(differenceInWords(one), adviceOn.changeByHand(one, name, status))),
        ...(reboot
            ? [
                  yellow(
                      ["needs a reboot", reboot.join(", ")].filter(Boolean).join(" for "),
                      "add 1 to maintenance.generation, and run 'pulumi up'",
                  ),
              ]
            : []),
    ];
}

/** @param name of a Node; undefined for the whole cluster */
function networkProblems(status: ClusterStatus, name: string | undefined): Finding[] {
    return networkParts(status)
        .flatMap(({ problems }) => problems.filter(({ node }) => node === name))
        .map(({ node: _, ...finding }) => finding);
}

function nodeProblems(host: HostStatus, status: ClusterStatus): Finding[] {
    const { name, node, membership } = host;
    const { kubernetesVersion } = status;
    if (!node) {
        // A host that was not asked may not have joined.
        const words = `${membership ? "it has joined, but " : ""}the cluster has no Node of its name`;
        return lacksNode(host, status) ? [red(words, adviceOn.missingNode(name, status))] : [];
    }
    const otherVersion = `runs Kubernetes ${node.version}, and the configuration has ${kubernetesVersion}`;
    return [
        ...(isReady(node)
            ? []
            : [
                  red(
                      `its Node is not Ready${node.reason ? `: ${node.reason}` : ""}`,
                      adviceOn.unreadyNode(host, status),
                  ),
              ]),
        ...(isReady(node) && node.awaitsCloud
            ? [
                  red(
                      "no cloud controller has initialized its Node, so it takes no pods",
                      "install the controller, or read its log: the cloud must know this node by its name or its providerId",
                  ),
              ]
            : []),
        ...(node.version === kubernetesVersion ? [] : [yellow(otherVersion, "run 'pulumi up'")]),
    ];
}

function apiServerProblems(host: HostStatus, status: ClusterStatus): Finding[] {
    return host.apiServerReady === false ? [red("its API server is not ready", adviceOn.apiServer(host, status))] : [];
}

function memberProblems(host: HostStatus, { answers, hasLeader }: EtcdStatus, status: ClusterStatus): Finding[] {
    if (!answers) {
        return [red("its etcd member does not answer", adviceOn.silentMember(host, status))];
    }
    const advice =
        healthyMembers(status).length > 0
            ? "allow TCP to port 2380 between this host and the other members"
            : "start the other members; if they are lost, see docs/emergencies.md#a-lost-quorum";
    return hasLeader ? [] : [red("its etcd member has no leader", advice)];
}

function etcdProblems(host: HostStatus, etcd: EtcdStatus, status: ClusterStatus): Finding[] {
    const { slow, alarm, size, quota, snapshotFailed, snapshotOverdue, needsSnapshot } = etcd;
    const ofMember = memberProblems(host, etcd, status);
    if (ofMember.length > 0) {
        return ofMember;
    }
    const share = size / quota;
    const takeSnapshot = `run '${commandLine("snapshot", `--stack ${status.stack}`)}', which takes one or says why it cannot`;
    return [
        ...(slow
            ? [
                  red(
                      "its etcd member runs, but is slow",
                      `take load off this host's disk and processor; ${logOf("etcd")}`,
                  ),
              ]
            : []),
        ...(alarm ? [alarmProblem(alarm)] : []),
        ...(snapshotFailed ? [yellow("its last snapshot of etcd has failed", takeSnapshot)] : []),
        ...(needsSnapshot
            ? [yellow("its last snapshot of etcd cannot be restored, or is unfinished", takeSnapshot)]
            : []),
        ...(snapshotOverdue && !snapshotFailed && !needsSnapshot
            ? [
                  yellow(
                      "it has taken no snapshot of etcd for more than twice snapshots.intervalHours",
                      `${takeSnapshot}; 'systemctl status kubeadm-ha-snapshot.timer kubeadm-ha-snapshot' on this host shows why the timer has not`,
                  ),
              ]
            : []),
        ...(share >= fullEtcd
            ? [yellow(`its etcd database uses ${Math.round(share * 100)} % of its limit`, makeRoom)]
            : []),
    ];
}

function alarmProblem(alarm: string): Finding {
    return alarm.includes("NOSPACE")
        ? red(
              "its etcd member runs, but has the alarm NOSPACE: the database has reached its quota, so it accepts no writes",
              makeRoom,
          )
        : red(
              `its etcd member is unhealthy: ${alarm}`,
              `${logOf("etcd")}; for CORRUPT, follow https://etcd.io/docs/latest/op-guide/data_corruption/`,
          );
}

function backendProblems({ backends, down }: LoadBalancerStatus, { hosts }: ClusterStatus): Finding[] {
    const masters = hosts.filter(({ address }) => down.some((backend) => backend.startsWith(`${address}:`)));
    const haveNotJoined = down.every((backend) =>
        masters.some(({ address, membership }) => membership === "none" && backend.startsWith(`${address}:`)),
    );
    const ill = masters
        .filter(({ role, apiServerReady }) => role === "master" && !apiServerReady)
        .map(({ name }) => name);
    const advice = haveNotJoined
        ? "run 'pulumi up': these masters have not joined"
        : ill.length > 0
          ? `follow the advice for ${ill.join(", ")}`
          : "allow TCP from this host to these addresses in the firewalls; if a master has left or moved, run 'pulumi up'";
    const level = down.length === backends.length ? red : yellow;
    return down.length > 0 ? [level(`reaches no ready API server at ${down.join(", ")}`, advice)] : [];
}

function forwardingProblems(
    host: HostStatus,
    { backends, down, forwards }: LoadBalancerStatus,
    status: ClusterStatus,
): Finding[] {
    const advice = repairOf(host, status)
        ? runRepair(status, host.name)
        : "run 'systemctl restart kubeadm-ha-load-balancer' on this host";
    return down.length < backends.length && !forwards ? [red("its nginx does not forward connections", advice)] : [];
}

function expiry(what: string, end: string | undefined, days: number, now: number, advice: string): Finding[] {
    const left = end === undefined ? Number.POSITIVE_INFINITY : (Date.parse(end) - now) / day;
    if (left > days) {
        return [];
    }
    return left < 0
        ? [red(`${what} has expired on ${end?.slice(0, 10)}`, advice)]
        : [yellow(`${what} expires on ${end?.slice(0, 10)}, in ${Math.floor(left)} days`, advice)];
}
