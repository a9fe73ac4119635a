import { commandLine } from "../../config/commandLine";
import { type ClusterStatus, type HostStatus, isReady } from "./clusterStatus";
import type { Advice } from "./finding";
import type { Difference } from "./hostAnswer";
import { isLacking, lacksBlockingTaint, type NodeDifference } from "./nodeDifferences";
import { lacksMasters, lacksQuorum } from "./outage";
import { hasInvalidCertificate, healthyMembers, repairOf } from "./repairs";

/** @param name default: all hosts */
export function repairCommand({ stack }: Pick<ClusterStatus, "stack">, name?: string): string {
    return commandLine("repair", `${name ? `${name} ` : ""}--stack ${stack}`);
}

/** For a finding that a repair of this host removes. @param more continues the sentence */
export function runRepair(status: ClusterStatus, name: string, more = ""): Exclude<Advice, string> {
    return { advice: `run '${repairCommand(status, name)}'${more}`, remediedBy: "repair" };
}

/** Tells how to read the log of a static pod without an API server. */
export function logOf(container: string): string {
    return `'crictl logs --tail 20 $(crictl ps --all --name ${container} --latest --quiet)' on this host says why`;
}

const joinAnew = "switch it off, and replace it with 'lost: true' (docs/nodes.md#replace-a-dead-host)";

/** What to do about those findings of `status` that have more than one cause. */
export const adviceOn = {
    endpoint(status: ClusterStatus): string {
        const { hosts, endpoint } = status;
        if (!hosts.some(({ apiServerReady }) => apiServerReady)) {
            return "follow the advice for the masters";
        }
        return hosts.some(({ role }) => role === "load-balancer")
            ? `follow the advice for the load balancers; if they have none, allow TCP from the masters to ${endpoint}`
            : "make your load balancer forward to the masters of 'pulumi stack output backends'";
    },

    missingNode(name: string, status: ClusterStatus): Advice {
        return runRepair(
            status,
            name,
            ". If a cloud controller has deleted the Node, first correct its name or providerId",
        );
    },

    unreadyNode(host: HostStatus, status: ClusterStatus): Advice {
        const advice = lacksNetwork(host)
            ? `its network add-on must be installed, and run there: 'kubectl get pods --all-namespaces --field-selector spec.nodeName=${host.name}' lists its pods`
            : "run 'systemctl restart containerd kubelet' on this host; if it stays, 'journalctl -u kubelet' there says why";
        return repairFirst(host, status) ?? advice;
    },

    kubeletCertificate({ name, paused }: HostStatus, status: ClusterStatus): Advice {
        if (!status.needsRunForCertificates) {
            return runRepair(status, name, ", which gives it a new one");
        }
        return paused
            ? "remove 'paused' from its entry or its pool, and run 'pulumi up'"
            : `run 'pulumi up'; if that changes nothing, run "pulumi up --replace '**-pki-renewal'"`;
    },

    condition(condition: string, name: string): string {
        const resources: Record<string, string> = {
            DiskPressure: "free disk space on this host, for example with 'crictl rmi --prune'",
            MemoryPressure: `move pods away with 'kubectl drain ${name} --ignore-daemonsets', or give this host more memory`,
            PIDPressure:
                "end the program that starts so many processes: 'ps -eo nlwp,pid,comm --sort -nlwp' on this host lists it first",
        };
        return resources[condition] ?? `'kubectl describe node ${name}' shows who has set it, and why`;
    },

    nodeDifference(difference: NodeDifference, name: string, status: ClusterStatus): Advice {
        if (status.noNodeForPods && lacksBlockingTaint(difference)) {
            const caveat = ` only if your pods tolerate that: the configured taints leave no node for other pods. To keep them on ${name}, give it 'taints: []' in the stack file, and run 'pulumi up'`;
            return runRepair(status, name, caveat);
        }
        if (difference.kind === "exclusion") {
            return runRepair(
                status,
                name,
                `, which removes the label; to keep it, add it to the labels of ${name} in the stack file`,
            );
        }
        if (isLacking(difference)) {
            const edit = difference.kind === "role" ? "" : "; if it is new in the stack file, run 'pulumi up'";
            return runRepair(status, name, edit);
        }
        return difference.kind === "other taint"
            ? `run 'kubectl taint node ${name} ${difference.value}-', or add it to the taints of ${name} in the stack file`
            : `if a run has stopped, run 'pulumi up'; else run 'kubectl uncordon ${name}', or set 'drained: true' on it`;
    },

    changeByHand({ kind, setting, restorable, harm }: Difference, name: string, status: ClusterStatus): Advice {
        if (harm) {
            return harm.advice;
        }
        const accept = "; or accept that with '/usr/local/lib/kubeadm-ha/step accept-changes </dev/null' on this host";
        const undo =
            kind === "new" ? `run 'mv ${setting} /root/' on this host` : "restore it from a backup of this host";
        return restorable ? runRepair(status, name, accept) : `${undo}${accept}`;
    },

    apiServer(host: HostStatus, status: ClusterStatus): Advice {
        if (host.etcd && !host.etcd.hasLeader) {
            return "follow the advice for its etcd member";
        }
        const advice = lacksQuorum(status)
            ? "follow the advice for etcd's quorum"
            : `${logOf("kube-apiserver")}. Correct that setting and run 'pulumi up'; if the host is at fault, ${joinAnew}`;
        return repairFirst(host, status) ?? advice;
    },

    silentMember(host: HostStatus, status: ClusterStatus): Advice {
        if (repairOf(host, status)?.mayRebuildMember) {
            const effect = ": if the member does not start, that rebuilds it from the others";
            return { ...runRepair(status, host.name, effect), remediedBy: "rebuild" };
        }
        return healthyMembers(status).length > 0
            ? "follow the other advice for this host first"
            : (repairFirst(host, status) ??
                  `${logOf("etcd")}; if its data is damaged, follow docs/emergencies.md#a-lost-quorum`);
    },
};

/** Source: kubernetes/pkg/kubelet/kubelet.go, updateRuntimeUp */
export function lacksNetwork({ node }: HostStatus): boolean {
    return node?.reason?.includes("runtime network not ready") ?? false;
}

/** A stopped service, an invalid certificate or a changed file is the likely cause of any other problem. */
function repairFirst(host: HostStatus, status: ClusterStatus): Advice | undefined {
    const { starts = [], restores = [] } = repairOf(host, status) ?? {};
    const hasOwnAdvice = [...host.stoppedUnits, ...(host.restartingUnits ?? [])].find((unit) => !starts.includes(unit));
    if (hasOwnAdvice || hasInvalidCertificate(host)) {
        return `follow the advice for its ${hasOwnAdvice ?? "kubelet"}`;
    }
    return starts.length + restores.length > 0 ? runRepair(status, host.name) : undefined;
}

/** Only a host that is off may be lost: `lost: true` removes its etcd member, which needs a quorum. */
export function adviceForSilentHost(
    { name, role, node, failedAt, sshSymptom }: HostStatus,
    status: ClusterStatus,
): string {
    if (sshSymptom === "slow") {
        return "it accepts connections, but is slow: look at its load, disk and network, then run this again";
    }
    if (failedAt === "command") {
        return "SSH accepts the login: correct this error on the host, then run this again";
    }
    if (failedAt === "host-key") {
        return "if it was reinstalled, follow 'Replace a host' in docs/nodes.md; else correct its 'host' or its 'hostKey'";
    }
    if (failedAt !== "connection") {
        return `correct the user, the key or the password for sudo under 'ssh'; 'journalctl -u ssh -u sshd' on ${failedAt === "bastion" ? "the bastion" : name} says why it refuses`;
    }
    if (sshSymptom === "refused") {
        return "it refuses connections: start its SSH server, and check 'ssh.port' and the firewall";
    }
    if (sshSymptom !== "unreachable") {
        return "check its address, its SSH server and the network to it";
    }
    if (lacksMasters(status) || lacksQuorum(status)) {
        return "switch it on, or check the network to it";
    }
    return isReady(node)
        ? "its Node is Ready, so it may still run: check the network to it, and run this again in a minute"
        : `switch it on, or correct its 'host'; ${role === "worker" ? "to go on without it, set 'paused: true'; " : ""}if it will not come back, set 'lost: true' on it`;
}
