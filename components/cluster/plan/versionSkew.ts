import type { ClusterPlan } from "../../../config/clusterPlan";
import { compare, newest, rollBackFrom, type Upgrade, unsupported } from "../../../config/upgradePolicy";
import { ConfigError } from "../../../config/validation/configError";
import { joinedMasters, type PreviousCluster } from "../previousCluster";
import { rollbackOrder, upgradeOrder } from "./upgradeOrder";

/**
 * Says in which order the nodes get another version of Kubernetes, if they do.
 * @throws ConfigError if Kubernetes does not support that
 */
export function checkVersion(plan: ClusterPlan, previous: PreviousCluster): string[] {
    const to = plan.kubernetesVersion;
    const versions = joinedMasters(previous).flatMap(({ kubernetesVersion }) => kubernetesVersion ?? []);
    const from = newest(versions.filter((version) => version !== to));
    if (!from) {
        return [];
    }
    if (beginsRollback(plan, previous)) {
        return [`Kubernetes ${plan.upgrade.rollBackFrom} to ${to} is a rollback: ${rollbackOrder(plan)}`];
    }
    // Otherwise, an unfinished upgrade goes on, or is taken back.
    if (!versions.includes(to)) {
        for (const version of versions) {
            refuseUnsupported({ from: version, to }, from);
        }
    }
    const order =
        newest([from, to]) === from ? "the masters that were upgraded go back, one after another" : upgradeOrder(plan);
    return [`Kubernetes ${from} to ${to}: ${order}`];
}

/** The versions of the masters that stay. */
export function masterVersions({ masters }: ClusterPlan, previous: PreviousCluster): string[] {
    const staying = joinedMasters(previous).filter(({ name }) => masters.some((master) => master.name === name));
    return staying.flatMap(({ kubernetesVersion }) => kubernetesVersion ?? []);
}

/** Whether this run begins a rollback. Once a master is back, the others follow as after an upgrade that has stopped. */
export function beginsRollback(plan: ClusterPlan, previous: PreviousCluster): boolean {
    const versions = masterVersions(plan, previous);
    return versions.length > 0 && newest(versions) === rollBackFrom(plan) && !versions.includes(plan.kubernetesVersion);
}

/** Ends each refusal of a lower version. The program cannot tell these operations from an update, so it stops them, too. */
export function otherOperations(running: string): string {
    return `For a destroy or a refresh, set kubernetesVersion to ${running} again`;
}

/** @param newestRunning the version from which a downgrade would roll back */
function refuseUnsupported({ from, to }: Upgrade, newestRunning: string): void {
    const reason = unsupported({ from, to });
    if (reason) {
        const advice = `To roll back all the same, set upgrade.rollBackFrom to ${newestRunning}`;
        const more =
            compare(to, from) < 0 ? `. ${advice} (docs/upgrades.md, Roll back). ${otherOperations(newestRunning)}` : "";
        const words = `is ${to}, and the last 'pulumi up' has left this cluster with ${from}: ${reason}${more}`;
        throw new ConfigError([{ path: "cluster.kubernetesVersion", words }]);
    }
}
