import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../../config/clusterPlan";
import { pausedWorkers } from "../../../config/pools";
import { minorOf, testedRollbacks } from "../../../config/schema/kubernetesVersions";
import { compare, newest, rollBackFrom } from "../../../config/upgradePolicy";
import { stepResource } from "../../pulumi/resourceNames";
import type { ClusterInputs } from "../clusterInputs";
import type { AppliedConfig, ClusterRecord } from "../clusterRecord";
import { joinedMasters, leavingNodes, type PreviousCluster, type RollbackAttempts } from "../previousCluster";
import { someNames } from "../someNames";
import { masterVersions, otherOperations } from "./versionSkew";

type Wanted = Pick<ClusterInputs, "plan" | "applied">;

/** The cluster's last release before the minor version of `version`. Masters report only their last upgrade, so the record keeps it. */
export function upgradedFrom(version: string, previous: PreviousCluster, record?: ClusterRecord): string | undefined {
    const reportOf = (master: string): string => previous.reports.get(stepResource(master, "node")) ?? "";
    const known = joinedMasters(previous).flatMap(({ name, kubernetesVersion }) => [
        kubernetesVersion,
        /^from=(\S+)$/m.exec(reportOf(name))?.[1],
    ]);
    return newest(
        [record?.upgradedFrom, ...known].flatMap((one) => (one && minorOf(one) < minorOf(version) ? one : [])),
    );
}

/** The version from which a rollback has begun, if this run returns to it. That rollback may be unfinished. */
function revertedFrom({ kubernetesVersion }: ClusterPlan, { rollbackAttempts }: PreviousCluster): string | undefined {
    const { begunFrom } = rollbackAttempts;
    return begunFrom && compare(kubernetesVersion, begunFrom) >= 0 ? begunFrom : undefined;
}

/** The record for this run, unless it begins a rollback. */
export function rollbackAttempts(plan: ClusterPlan, previous: PreviousCluster): RollbackAttempts {
    const former = previous.rollbackAttempts;
    return revertedFrom(plan, previous) ? { reverted: former.reverted + 1 } : former;
}

/**
 * The values of `rollBackFrom` that the cluster has had while it ran an older version, after this run. Old branches have those
 * together with that version, so they allow no rollback until a run adds the setting to the newer version.
 */
export function usedSettings(plan: ClusterPlan, previous: PreviousCluster): string[] {
    const { kubernetesVersion, upgrade } = plan;
    const isAdded =
        upgrade.rollBackFrom === kubernetesVersion &&
        previous.applied?.config.upgrade?.rollBackFrom === undefined &&
        masterVersions(plan, previous).every((version) => version === kubernetesVersion);
    const used = previous.rollbacks.filter((version) => !(isAdded && version === kubernetesVersion));
    return [...new Set(used.concat(rollBackFrom(plan) ?? [], revertedFrom(plan, previous) ?? []))];
}

/**
 * Checks a run that begins a rollback, and returns its warnings.
 * @param takenOut the workers whose machines change
 * @throws RunError if the cluster cannot go back in this run
 */
export function checkRollback(
    inputs: Wanted,
    previous: PreviousCluster,
    record: ClusterRecord | undefined,
    takenOut: string[],
): string[] {
    const { plan } = inputs;
    const [from, to] = [rollBackFrom(plan) as string, plan.kubernetesVersion];
    const minors = minorOf(from) - minorOf(to);
    const reasons = [...clusterRefusals(plan, previous, record), ...changeRefusals(inputs, previous, takenOut)];
    if (reasons.length > 0) {
        const lines = [`Kubernetes ${from} cannot be rolled back to ${to}.`, ...reasons.map((one) => `- ${one}.`)];
        throw new pulumi.RunError(
            `${lines.join("\n")}\nNo host was changed. ${otherOperations(from)}. See docs/upgrades.md, Roll back.`,
        );
    }
    return [
        minors > 0 &&
            !testedRollbacks.includes(minorOf(from)) &&
            `from Kubernetes 1.${minorOf(from)} to 1.${minorOf(to)}`,
        plan.packages.source !== "bundle" && "with packages from repositories",
    ].flatMap((what) =>
        what ? `No test of kubeadm-ha has run a rollback ${what}. Try it on another cluster first` : [],
    );
}

function clusterRefusals(plan: ClusterPlan, previous: PreviousCluster, record?: ClusterRecord): string[] {
    const [from, to] = [rollBackFrom(plan) as string, plan.kubernetesVersion];
    const earlier = upgradedFrom(from, previous, record);
    const oldest = earlier && minorOf(earlier) === minorOf(from) - 1 ? minorOf(earlier) : minorOf(from);
    return [
        previous.rollbacks.includes(from) &&
            `upgrade.rollBackFrom is left over from an earlier rollback. If you do want another rollback, run 'pulumi up' with ` +
                `kubernetesVersion ${from} twice: without that setting, and then with it. Then lower the version`,
        minorOf(to) < oldest &&
            (oldest < minorOf(from)
                ? `The cluster was upgraded from 1.${oldest}, and cannot go further back`
                : `The state shows no upgrade from 1.${oldest - 1}, so the cluster can only go to an earlier release of 1.${oldest}`),
        minorOf(from) === 34 && minorOf(to) === 33 && "etcd would go from 3.6 to 3.5, which kubeadm-ha cannot do",
        plan.etcd.topology !== "stacked" &&
            "The rehearsal needs etcd on the masters, and this cluster has an external one",
        (plan.adopted || previous.isAdopted) && "The cluster is adopted. Set 'adoption: managed' in an earlier run",
    ].flatMap((reason) => reason || []);
}

/** Workers go back before the masters, so they get no change that the masters must have first. */
function changeRefusals({ plan, applied }: Wanted, previous: PreviousCluster, takenOut: string[]): string[] {
    const { kubernetesVersion: to, masters, endpoint, pki } = plan;
    const namesOf = (hosts: { name: string }[]): string[] => hosts.map(({ name }) => name);
    const isNewer = (name: string): boolean =>
        previous.joined.has(name) && compare(previous.hosts.get(name)?.kubernetesVersion ?? to, to) > 0;
    const paused = namesOf(pausedWorkers(plan)).filter(isNewer);
    const changing = [
        ...namesOf(masters).filter((name) => !previous.joined.has(name)),
        ...namesOf(leavingNodes(plan, previous)).filter(isNewer),
        ...takenOut,
    ];
    const { generation = 1, rotate } = previous.applied?.config.pki ?? {};
    const hasOtherCas = previous.applied && (generation !== pki.generation || rotate !== pki.rotate);
    return [
        paused.length > 0 &&
            `${someNames(paused)}: a paused worker would be newer than the API servers. Remove 'paused', or set 'lost: true' on it`,
        changing.length > 0 &&
            `${someNames(changing)} would join, leave or get another machine. Do that in a run of its own`,
        (hasOtherCas || endpoint !== (previous.endpoint ?? endpoint)) &&
            "The endpoint or the CAs would change. Do that in a run of its own",
        !isDeepStrictEqual(forKubelets(applied), forKubelets(previous.applied ?? applied)) &&
            "kubeadm.kubeletConfiguration or the profile would change. Do that in a run of its own",
    ].flatMap((reason) => reason || []);
}

/** The settings behind the ConfigMap that the masters write for all kubelets. As in the state, undefined values are dropped. */
function forKubelets({ config }: AppliedConfig): unknown {
    return JSON.parse(JSON.stringify([config.profile, config.kubeadm?.kubeletConfiguration ?? {}]));
}
