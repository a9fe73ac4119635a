import { loadBalancerType } from "../../components/pulumi/clusterTypes";
import { masterType } from "../../components/pulumi/nodeTypes";
import { type Kind, kinds } from "../../components/pulumi/resourceNames";
import { type ChangesElsewhere, runsAnotherCommand } from "./changesElsewhere";
import { type NodeFate, nodeFate, wasLost } from "./nodeFate";
import { ofKinds, type Part } from "./part";
import { upgradeOf } from "./upgrade";

const removedEarlier = "was removed earlier: only its state is deleted, and nothing runs";

/** What a plan does to a host. Each phrase continues the host's name. */
export function hostChanges(part: Part, elsewhere: ChangesElsewhere): string[] {
    const fate = part.type === loadBalancerType ? fateOfLoadBalancer(part) : fateOfNode(part, elsewhere);
    const drains = [
        has(part, "create", "containerd") && "is drained and gets a new containerd, if it has version 1",
        has(part, "create", "drain") && "is drained, and stays cordoned",
    ].filter((change) => change !== false);
    if (fate) {
        return [fate, ...drains, ...portChanges(part)];
    }
    const changes = [
        has(part, "update", "node") && changeOfNode(part, elsewhere),
        has(part, "update", "maintain-etcd") && "restarts etcd if its version, its settings or its CA differ",
        elsewhere.etcdMembers && "restarts its API server with other etcd members",
        ...drains,
        ofKinds(part, ["node"]).some((one) => one.needsCheckpoints) && "is drained for kubelet's CPU or memory manager",
        has(part, "delete", "drain") && "is uncordoned",
        ofKinds(part, ["back-ends"]).some(({ changed }) => changed.length > 0) &&
            "reloads nginx with new backends or settings",
        ...portChanges(part),
        ofKinds(part, ["virtual-ip", "peer"]).some(
            ({ operation, changed }) => operation !== "update" || changed.length > 0,
        ) && "gets new settings for the virtual IP address",
        // A plan does not tell whether the host has had this generation already.
        ofKinds(part, ["patch"]).some(runsAnotherCommand) && "may be patched and rebooted (maintenance)",
        ofKinds(part, ["check-machine"]).some(runsAnotherCommand) && "is checked for the loss of its disk",
        has(part, "update", "record") && "has a new address or login",
    ].filter((change) => change !== false);
    return changes.length > 0 ? changes : [smallChange(part, elsewhere)];
}

/** Nothing runs on a load balancer that is lost, so a delete closes no port. */
function portChanges(part: Part): string[] {
    const steps = ofKinds(part, ["back-ends"]).filter(({ operation }) => operation !== "delete");
    const only = (ports: string[], others: string[]): string[] => ports.filter((port) => !others.includes(port));
    const [old, next] = [steps.flatMap(({ ports }) => ports.old), steps.flatMap(({ ports }) => ports.new)];
    const opened = only(next, old).map((port) => `opens port ${port}`);
    return [...new Set([...opened, ...only(old, next).map((port) => `closes port ${port}`)])];
}

function fateOfNode(part: Part, { adoption, init }: ChangesElsewhere): string | undefined {
    const phrases: Record<NodeFate, string | undefined> = {
        joins: adoption ? "is adopted" : init && part.type === masterType ? "runs kubeadm init" : "joins the cluster",
        leaves: `leaves the cluster: it is ${ofKinds(part, ["node"]).length > 0 ? "drained, then " : ""}wiped`,
        "is lost": "is marked lost: another host removes it from the cluster, and nothing runs on it",
        "was removed": removedEarlier,
        stays: has(part, "create", "rejoin") ? "is set up again on a new disk, without a drain" : undefined,
    };
    return phrases[nodeFate(part)];
}

function fateOfLoadBalancer(part: Part): string | undefined {
    if (part.component?.operation === "delete") {
        return wasLost(part) ? removedEarlier : "is removed";
    }
    if (has(part, "delete", "back-ends")) {
        return "is marked lost: nothing runs on it";
    }
    if (ofKinds(part, ["back-ends"]).some(({ changed }) => changed.includes("rebuilds"))) {
        return "is set up again, because its machine changes";
    }
    return has(part, "create", "back-ends") ? "is set up" : undefined;
}

/** The step's command has the version, and a digest of the settings. Only the host knows which of its programs they affect. */
function changeOfNode(part: Part, elsewhere: ChangesElsewhere): string {
    const isMaster = part.type === masterType;
    const restarts = isMaster ? "restarts its control plane" : "restarts kubelet";
    const upgrade = upgradeOf(part);
    if (upgrade) {
        return `goes from Kubernetes ${upgrade.from} to ${upgrade.to}: it is drained, and ${restarts} (rolling update)`;
    }
    const keys = [
        elsewhere.rotation && "other CAs",
        isMaster && elsewhere.renewal && "new certificates",
        isMaster && elsewhere.encryption && "other encryption keys",
    ].filter(Boolean);
    const hasSettings = ofKinds(part, ["node"]).some(runsAnotherCommand);
    if (keys.length > 0) {
        return `gets ${[...keys, ...(hasSettings ? ["new settings"] : [])].join(" and ")}, and ${restarts} (rolling update)`;
    }
    return hasSettings
        ? `gets new settings, and may restart ${isMaster ? "its control plane, " : ""}kubelet and containerd (rolling update)`
        : "is compared with the configuration, and restarts only what differs";
}

/** The scripts are the one part of a first step that is not among its files. */
function smallChange(part: Part, elsewhere: ChangesElsewhere): string {
    const [first] = ofKinds(part, kinds.first);
    if (first && elsewhere.rotation) {
        return "gets other CAs";
    }
    if (first?.changed.some((name) => name !== "command")) {
        return "gets new scripts or settings of the host, without a drain";
    }
    return first ? "only gets new scripts" : "keeps running as it is";
}

function has(part: Part, operation: string, kind: Kind): boolean {
    return ofKinds(part, [kind]).some((resource) => resource.operation === operation);
}
