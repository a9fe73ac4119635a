import { externalEtcdType, foundingType, pkiType } from "../../components/pulumi/clusterTypes";
import { etcdMemberType, masterType, workerType } from "../../components/pulumi/nodeTypes";
import { kinds } from "../../components/pulumi/resourceNames";
import { canCatchUp, compare, newest, type Upgrade, unsupported } from "../../config/upgradePolicy";
import { isKept, ofKinds, type Part } from "./part";
import type { PlannedResource } from "./plan";
import { signsTooEarly, withoutWhatMayGo } from "./rotation";

export interface CheckOptions {
    /** Allows the plan to remove masters and etcd members. Default: false. */
    allowRemovingMasters?: boolean;
    /** Names the resources that change. Default: false. */
    resources?: boolean;
}

/** Why a plan is refused. */
export interface Finding {
    words: string;
    /** Whether `allowRemovingMasters` allows the change. */
    canBeAllowed: boolean;
}

/**
 * Finds the changes for which CI refuses a plan. `allowRemovingMasters` allows the removal of masters and etcd members.
 * Nothing allows the removal of the PKI, of the cluster's initialization or of a whole external etcd, nor an upgrade
 * that Kubernetes does not support.
 * @returns the reasons to refuse the plan; empty if it passes
 */
export function checkPlan(parts: Part[], { allowRemovingMasters = false }: CheckOptions = {}): Finding[] {
    return [...unsupportedUpgrades(parts), ...removals(parts, allowRemovingMasters)];
}

function removals(parts: Part[], allowRemovingMasters: boolean): Finding[] {
    return parts.flatMap((part) => {
        switch (part.type) {
            case foundingType:
                return taken(
                    part,
                    "the cluster initialization",
                    "the next pulumi up would run its step again, which the hosts refuse",
                );
            case pkiType:
                return lossOrTooEarly(part);
            case externalEtcdType:
                return taken(withoutMasters(part), "etcd", "all data of the cluster would be lost");
            case masterType:
                return allowRemovingMasters ? [] : removed(part, "master");
            case etcdMemberType:
                return allowRemovingMasters ? [] : removed(part, "etcd member");
            default:
                return [];
        }
    });
}

/** Undefined if the node keeps its Kubernetes version, or is new. */
function upgradeOf(part: Part): Upgrade | undefined {
    return ofKinds(part, ["node"]).find(({ upgrade }) => upgrade)?.upgrade;
}

/** The preview refuses most of these itself. But it compares only the masters, also those that go. */
function unsupportedUpgrades(parts: Part[]): Finding[] {
    const reasons = parts.flatMap((part) => {
        const upgrade = upgradeOf(part);
        const isAllowed =
            upgrade &&
            (goesBack(upgrade, parts) ||
                rollsBack(upgrade, parts) ||
                (part.type === workerType && canCatchUp(upgrade)));
        const reason = upgrade && !isAllowed && unsupported(upgrade);
        return reason ? [`nodes go from Kubernetes ${upgrade.from} to ${upgrade.to}: ${reason}`] : [];
    });
    return [...new Set(reasons)].map((words) => ({ words, canBeAllowed: false }));
}

/**
 * Whether an upgrade that has stopped is reversed while another master still runs the previous version. Hosts check this
 * again (hosts/lib/control-plane/way-back.sh).
 */
function goesBack({ from, to }: Upgrade, parts: Part[]): boolean {
    const stays = (part: Part): boolean =>
        !isLost(part) && (!part.component || (isKept(part.component) && part.component.operation !== "create"));
    const masters = parts.filter((part) => part.type === masterType && stays(part));
    return newest([from, to]) === from && masters.some((master) => upgradeOf(master) === undefined);
}

/** Whether this is part of a rollback, which the preview has checked. A worker may lack the newest version. */
function rollsBack({ from, to }: Upgrade, parts: Part[]): boolean {
    const versions = parts.flatMap(({ resources }) => resources.flatMap(({ rollbacks }) => rollbacks ?? []));
    return compare(to, from) < 0 && versions.some((version) => compare(from, version) <= 0);
}

function isLost(part: Part): boolean {
    return ofKinds(part, kinds.removal).some(({ operation }) => operation === "create");
}

/** A host that was lost in the last run has been removed already: only its state is deleted. */
function removed(part: Part, role: string): Finding[] {
    const leaves = part.component && !isKept(part.component) && !ofKinds(part, ["record"]).some((one) => one.wasLost);
    const removal = isLost(part)
        ? "is marked lost: another host removes it from the cluster"
        : leaves && "leaves the cluster";
    return removal ? [{ words: `${role} ${part.node} ${removal}`, canBeAllowed: true }] : [];
}

/** Whether the record of the initializing host is replaced. That is safe: hosts refuse a second initialization. */
function isRecordChanged({ types, operation }: PlannedResource): boolean {
    return types.at(-1) === "pulumi:index:Stash" && /replace/.test(operation);
}

/** Leaves out the resources that give API servers the list of members: each is deleted with its master. */
function withoutMasters(part: Part): Part {
    return { ...part, resources: part.resources.filter(({ name }) => !name.endsWith("-etcd-endpoints")) };
}

function lossOrTooEarly(part: Part): Finding[] {
    const consequence = "no node, token or kubeconfig of the cluster would be trusted afterwards";
    const loss = taken(withoutWhatMayGo(part), "the PKI", consequence);
    if (loss.length > 0) {
        return loss;
    }
    const words = "the PKI signs with CAs that no node trusts yet: first run pulumi up with pki.rotate: trust";
    return signsTooEarly(part) ? [{ words, canBeAllowed: false }] : [];
}

function taken({ component, resources }: Part, what: string, consequence: string): Finding[] {
    const all = component ? [component, ...resources] : resources;
    const gone = [
        ...new Set(all.filter((one) => !isKept(one) && !isRecordChanged(one)).map(({ name }) => name)),
    ].sort();
    const words = `${what} loses ${gone.join(", ")}: ${consequence}. To delete a whole cluster, run pulumi destroy --run-program`;
    return gone.length === 0 ? [] : [{ words, canBeAllowed: false }];
}
