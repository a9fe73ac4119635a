import type { ClusterStatus, HostStatus } from "../../components/hostReport/clusterStatus";
import { lacksBlockingTaint, type NodeDifference } from "../../components/hostReport/nodeDifferences";
import { consequences, problemsOf } from "../../components/hostReport/problems";
import { type Repair, repairOf } from "../../components/hostReport/repairs";
import { type Finding, findingsInWords } from "../findings";
import { oncePerMachine } from "../machines";
import type { Differences } from "./differences";

export interface HostRepair extends Repair {
    host: HostStatus;
}

export interface RepairPlan {
    /** In their order. */
    repairs: HostRepair[];
    /** The findings that the command has no repair for, by the name of the host. */
    left: Map<string, Finding[]>;
    /** The nodes that get their taints although no other node is left for pods. */
    lastForPods: string[];
}

/** The others need the load balancers and etcd. */
const order = ["load-balancer", "etcd", "master", "worker"];

/** @param names default: all hosts that are not paused, but no etcd member is rebuilt */
export function planRepairs(status: ClusterStatus, names: string[]): RepairPlan {
    const isChosen = (name: string): boolean => names.length === 0 || names.includes(name);
    const repairs = status.hosts
        .filter(({ name, paused }) => (paused ? names.includes(name) : isChosen(name)))
        .flatMap((host): HostRepair[] => {
            const repair = repairOf(host, status);
            return repair ? [{ ...repair, host, mayRebuildMember: repair.mayRebuildMember && names.length > 0 }] : [];
        })
        .filter((repair) => actionsOf(repair).length > 0)
        .sort((one, other) => rankOf(one) - rankOf(other));
    const returning = repairs.filter(bringsBack).map(({ host }) => host.name);
    const left = [...problemsOf(status)].map(([name, findings]): [string, Finding[]] => {
        const planned = repairs.find(({ host }) => host.name === name);
        const following = status.hosts.flatMap((host) =>
            host.name === name ? consequences(host, status, returning) : [],
        );
        const isRepaired = (finding: Finding): boolean =>
            following.some(({ words }) => words === finding.words) ||
            (planned !== undefined &&
                advisesRepair(finding) &&
                (planned.mayRebuildMember || finding.remediedBy !== "rebuild"));
        return [name, isChosen(name) ? findings.filter((finding) => !isRepaired(finding)) : []];
    });
    const tainted = repairs.filter(({ createsNode, givesNode }) => createsNode || givesNode.some(lacksBlockingTaint));
    const lastForPods = status.noNodeForPods ? tainted.map(({ host }) => host.name) : [];
    return { repairs, left: oncePerMachine(status, new Map(left)), lastForPods };
}

/** The same repair would fail again. @param failed names of the hosts whose repair has failed */
export function problemsAfter(failed: string[], status: ClusterStatus): Map<string, Finding[]> {
    const problems = problemsOf(status);
    for (const name of failed) {
        const advice = `fix the cause that the failed repair of ${name} has named above`;
        const withAdvice = (one: Finding): Finding =>
            advisesRepair(one) ? { level: one.level, words: one.words, advice } : one;
        problems.set(name, (problems.get(name) ?? []).map(withAdvice));
    }
    return oncePerMachine(status, problems);
}

function advisesRepair({ remediedBy }: Finding): boolean {
    return remediedBy === "repair" || remediedBy === "rebuild";
}

/** Whether the host was down, and all its services are started. */
function bringsBack({ host, starts, restores, mayRebuildMember }: HostRepair): boolean {
    const restarts =
        starts.length > 0 || mayRebuildMember || restores.some((file) => file.startsWith("/etc/kubernetes/"));
    return restarts && starts.length === host.stoppedUnits.length;
}

/** Within a role, a host that is down comes before one that needs the others for its repair. */
function rankOf({ host, starts, restores, mayRebuildMember }: HostRepair): number {
    const isDown = starts.length > 0 || host.apiServerReady === false || host.etcd?.answers === false;
    const needsOthers = !isDown
        ? 3
        : mayRebuildMember && starts.length + restores.length === 0
          ? 2
          : Number(restores.length > 0);
    return order.indexOf(host.role) * 4 + needsOthers;
}

export function needsStep({
    starts,
    enables,
    restores,
    renewsCertificate,
    createsNode,
    restartsPodNetwork,
    mayRebuildMember,
}: Repair): boolean {
    return (
        starts.length + enables.length + restores.length > 0 ||
        renewsCertificate ||
        createsNode ||
        restartsPodNetwork ||
        mayRebuildMember
    );
}

export function planInWords({ repairs, left, lastForPods }: RepairPlan, differences: Differences = () => []): string {
    const lines = repairs.flatMap((repair) => [
        `${repair.host.name}:`,
        ...actionsOf(repair, differences).map((words) => `  ${words}`),
    ]);
    const findings = findingsInWords(left);
    return [
        ...(lines.length > 0 ? ["A repair does this:", ...lines] : ["There is nothing that this command can repair."]),
        ...(lastForPods.length > 0
            ? [
                  "",
                  `Warning: the configured taints leave no node for pods without a toleration. To keep such pods on ${lastForPods.join(", ")}, first set 'taints: []' there in the stack file, and run 'pulumi up'.`,
              ]
            : []),
        ...(findings.length > 0
            ? [
                  "",
                  `It cannot repair these${lines.length > 0 ? ", unless they follow from the above" : ""}:`,
                  ...findings,
              ]
            : []),
    ].join("\n");
}

function actionsOf(repair: HostRepair, differences: Differences = () => []): string[] {
    const { starts, enables, restores, givesNode, host } = repair;
    return [
        ...restores.flatMap((setting) => [
            `restores ${setting}`,
            ...differences(host.name, setting).map((line) => `    ${line}`),
        ]),
        restores.length > 0 &&
            `${host.role === "load-balancer" ? "reloads" : "restarts"} what uses that, and keeps changed files in /var/lib/kubeadm-ha/before-repair`,
        repair.renewsCertificate && "gives its kubelet a new client certificate, which a master issues",
        ...starts.map((unit) => `starts ${unit}`),
        ...enables.map((unit) => `enables ${unit}`),
        repair.mayRebuildMember &&
            "rebuilds its etcd member from the others, unless it starts, and keeps the old data in /var/lib/kubeadm-ha",
        repair.createsNode && "creates its Node again, with its role, labels and taints. Its pods may restart",
        repair.restartsPodNetwork && "restarts its pods, with the address range of its Node",
        ...givesNode.map(changeOfNode),
    ].filter((words) => words !== false);
}

function changeOfNode({ kind, value }: NodeDifference): string {
    const words: Partial<Record<NodeDifference["kind"], string>> = {
        role: "gives its Node the role of a master",
        cordon: "cordons its Node",
        exclusion: `removes the label ${value} from its Node`,
    };
    return words[kind] ?? `gives its Node the ${kind} ${value}`;
}
