import { commandLine } from "../../config/commandLine";
import { fullEtcd } from "../hostFiles/etcdQuota";
import { failedAtInWords } from "../ssh/failure";
import {
    type ClusterStatus,
    type EtcdStatus,
    type HostStatus,
    type LoadBalancerStatus,
    networkParts,
} from "./clusterStatus";
import type { Finding } from "./finding";
import { differenceInWords } from "./hostAnswer";

/** Days before the expiry of a certificate. Pulumi renews the masters' certificates earlier, if `pulumi up` runs. */
const notice = { certificates: 30, cas: 180 };
const makeRoom = `run '${commandLine("defragment")}', or raise quota-backend-bytes: docs/operations/etcd.md`;
const day = 86_400_000;

/** Finds what a person should know, by host name; "" for the whole cluster. */
export function problemsOf(status: ClusterStatus, now = Date.now()): Map<string, Finding[]> {
    const ofHosts = status.hosts.map((host): [string, Finding[]] => [host.name, hostProblems(host, status, now)]);
    return new Map([["", clusterProblems(status, now)], ...ofHosts]);
}

function clusterProblems(status: ClusterStatus, now: number): Finding[] {
    const { endpointReady, casEnd, hosts, unknownMembers, unknownNodes, virtualIp } = status;
    const holders = hosts.filter(({ loadBalancer }) => loadBalancer?.hasVirtualIp).map(({ name }) => name);
    const balancers = hosts.filter(({ role }) => role === "load-balancer");
    const areKnown = balancers.every(({ loadBalancer }) => loadBalancer);
    return [
        ...(endpointReady === false ? [outage(status)] : []),
        ...(virtualIp && (areKnown ? holders.length !== 1 : holders.length > 1)
            ? [
                  red(
                      `${holders.length === 0 ? "no load balancer has" : `${holders.join(" and ")} have`} the virtual IP address ${virtualIp}`,
                      "see 'journalctl -u kubeadm-ha-virtual-ip' on the load balancers",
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
        ...expiry("a CA certificate", casEnd, notice.cas, now, "replace the CAs: docs/operations/ca-rotation.md"),
        ...unknownMembers.map((name) =>
            red(
                `the etcd member ${name} is not in the configuration`,
                "if it is not needed, remove it: etcdctl member remove",
            ),
        ),
        ...unknownNodes.map((name) =>
            yellow(`node ${name} is in the cluster, but not in the configuration`, "add it, or remove it with kubectl"),
        ),
    ];
}

function outage(status: ClusterStatus): Finding {
    return lacksQuorum(status)
        ? red(
              "etcd has no quorum, so the API does not answer",
              "start the members that are down, and check the network between them; if they are lost, follow docs/recovery.md",
          )
        : red(`the endpoint ${status.endpoint} does not lead to a ready API server`, "look at the load balancer");
}

/** While the endpoint works, a member without a leader is only cut off from the others. */
function lacksQuorum({ hosts, endpointReady }: ClusterStatus): boolean {
    const works = endpointReady || hosts.some(({ loadBalancer }) => loadBalancer?.forwards);
    return !works && hosts.some(({ etcd }) => etcd?.answers) && !hosts.some(({ etcd }) => etcd?.hasLeader);
}

function hostProblems(host: HostStatus, status: ClusterStatus, now: number): Finding[] {
    const { silent = "", failedAt, membership, troubles = [] } = host;
    return [
        ...troubles,
        ...(failedAt ? [red(`${failedAtInWords(failedAt)}: ${silent}`, adviceFor(silent, host, status))] : []),
        ...(failedAt && !membership ? [] : reportedProblems(host, status, now)),
    ];
}

function reportedProblems(host: HostStatus, status: ClusterStatus, now: number): Finding[] {
    const { membership, faults, reboot, certificatesEnd, etcd, loadBalancer } = host;
    if (membership === "none") {
        return [
            host.node
                ? red(
                      "has not joined, but the cluster has a Node of its name: it was reinstalled, or the Node is a different host",
                      "if it was reinstalled, set 'lost: true' on it, run 'pulumi up', remove 'lost: true', and run it again",
                  )
                : yellow("is not part of the cluster yet", "run 'pulumi up'"),
        ];
    }
    if (membership === "interrupted") {
        return [red("its join was interrupted", "run 'pulumi up': it continues")];
    }
    return [
        ...faults.map(({ words, advice }) => red(words, advice)),
        ...unitProblems(host),
        ...(host.nextBoot ?? []).map(({ words, advice }) => yellow(words, advice)),
        ...nodeProblems(host, status),
        ...(host.node ? networkProblems(status, host.name) : []),
        ...apiServerProblems(host, status),
        ...(etcd ? etcdProblems(etcd) : []),
        ...(loadBalancer ? balancerProblems(loadBalancer, status) : []),
        ...expiry("a certificate", certificatesEnd, notice.certificates, now, "run 'pulumi up'"),
        ...host.differences.map((difference) =>
            yellow(
                differenceInWords(difference),
                "undo that, or accept it: '/usr/local/lib/kubeadm-ha/step accept-changes </dev/null' on this host",
            ),
        ),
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

function unitProblems({ stoppedUnits, disabledUnits }: HostStatus): Finding[] {
    return [
        ...stoppedUnits.map((unit) => red(`${unit} does not run`, `see 'journalctl -u ${unit}' on this host`)),
        ...disabledUnits.map((unit) =>
            yellow(`${unit} does not start at the next boot`, `run 'systemctl enable ${unit}'`),
        ),
    ];
}

function nodeProblems({ role, node }: HostStatus, { hosts, kubernetesVersion }: ClusterStatus): Finding[] {
    if (!node) {
        const isMissing = (role === "master" || role === "worker") && hosts.some((host) => host.node);
        return isMissing
            ? [
                  red(
                      "it has joined, but the cluster has no Node of its name",
                      "run 'systemctl restart kubelet' on this host",
                  ),
              ]
            : [];
    }
    const { conditions, version, differences } = node;
    return [
        ...(conditions.includes("Ready")
            ? []
            : [red("its Node is not Ready", "see 'kubectl describe node' and 'journalctl -u kubelet'")]),
        ...conditions
            .filter((condition) => condition !== "Ready")
            .map((condition) => red(`its Node has the condition ${condition}`, "see 'kubectl describe node'")),
        ...(version === kubernetesVersion
            ? []
            : [
                  yellow(
                      `runs Kubernetes ${version}, and the configuration has ${kubernetesVersion}`,
                      "run 'pulumi up'",
                  ),
              ]),
        ...differences.map((words) => yellow(words, "change the Node or the configuration")),
    ];
}

function apiServerProblems(host: HostStatus, { endpointReady }: ClusterStatus): Finding[] {
    return [
        ...(host.apiServerReady === false
            ? [red("its API server is not ready", "see 'crictl ps -a' on this host")]
            : []),
        ...(host.endpointReady === false && endpointReady
            ? [red("does not reach the endpoint, but other masters do", "look at the network and its firewalls")]
            : []),
    ];
}

function etcdProblems({ answers, slow, hasLeader, alarm, size, quota, snapshotFailed }: EtcdStatus): Finding[] {
    if (!answers) {
        return [red("its etcd member does not answer", "see 'crictl ps -a' on this host")];
    }
    if (!hasLeader) {
        return [
            red("its etcd member has no leader", "start the other members; if they are lost, see docs/recovery.md"),
        ];
    }
    const share = size / quota;
    return [
        ...(slow ? [red("its etcd member runs, but is slow", "look at this host's load, disk and network")] : []),
        ...(alarm ? [alarmProblem(alarm)] : []),
        ...(snapshotFailed
            ? [yellow("its last snapshot of etcd has failed", "see 'journalctl -u kubeadm-ha-snapshot' on this host")]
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
        : red(`its etcd member is unhealthy: ${alarm}`, "see its log: crictl logs");
}

function balancerProblems({ backends, down, forwards }: LoadBalancerStatus, { hosts }: ClusterStatus): Finding[] {
    const haveNotJoined = down.every((backend) =>
        hosts.some(({ address, membership }) => membership === "none" && backend.startsWith(`${address}:`)),
    );
    return [
        ...(down.length > 0
            ? [
                  (down.length === backends.length ? red : yellow)(
                      `reaches no ready API server at ${down.join(", ")}`,
                      haveNotJoined
                          ? "run 'pulumi up': these masters have not joined"
                          : "look at these masters, and at the firewalls between them and this host",
                  ),
              ]
            : []),
        ...(down.length < backends.length && !forwards
            ? [
                  red(
                      "its nginx does not forward connections",
                      "see 'journalctl -u kubeadm-ha-load-balancer' on this host",
                  ),
              ]
            : []),
    ];
}

/** Only a host that is off may be lost: `lost: true` removes its etcd member, which needs a quorum. */
function adviceFor(reason: string, { node, failedAt }: HostStatus, status: ClusterStatus): string {
    const [silence] = reason.split(" (the host said: "); // a banner can have any words
    if (/waiting for handshake|timed out during banner exchange|did not finish/.test(silence)) {
        return "it accepts connections, but is slow: look at its load, disk and network, then run this again";
    }
    if (failedAt === "command") {
        return "SSH accepts the login: correct this error on the host, then run this again";
    }
    if (failedAt !== "connection") {
        return `check login, host key and sudo, and /var/log/auth.log on ${failedAt === "bastion" ? "the bastion" : "this host"}`;
    }
    if (/ECONNREFUSED|Connection refused/.test(silence)) {
        return "it refuses connections: check its SSH server, the port and the firewall";
    }
    if (!/E(HOST|NET)UNREACH|ETIMEDOUT|timed out|No route to host|did not (answer|reach)/.test(silence)) {
        return "check its address, its SSH server and the network to it";
    }
    if (lacksQuorum(status)) {
        return "switch it on, or check the network to it";
    }
    return node?.conditions.includes("Ready")
        ? "its Node is Ready, so it may still run: check the network to it, and run this again in a minute"
        : "switch it on; if it will not come back, set 'lost: true' on it";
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

const red = (words: string, advice: string): Finding => ({ level: "red", words, advice });
const yellow = (words: string, advice: string): Finding => ({ level: "yellow", words, advice });
