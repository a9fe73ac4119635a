import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../../config/clusterPlan";
import { activeWorkers, pausedWorkers } from "../../../config/pools";
import type { NodeConfig } from "../../../config/schema/cluster";
import { minorOf } from "../../../config/schema/kubernetesVersions";
import { mostMinorsBehind } from "../../../config/upgradePolicy";
import { kubeletSettings } from "../../hostFiles/kubeadmConfiguration";
import { hasNewInstance, type MachineFacts } from "../../machines/machineRecord";
import { settingsDigest } from "../../nodes/node";
import { type Foundations, type PauseRecord, pauseInWords, settingsOfWorker } from "../../nodes/pauseRecord";
import { revealed } from "../../pulumi/markedSecrets";
import { stepResource, undoSuffix } from "../../pulumi/resourceNames";
import { storedArguments } from "../../pulumi/steps";
import type { ClusterInputs } from "../clusterInputs";
import { isDue } from "../maintenanceProgress";
import { leavingNodes, type PreviousCluster } from "../previousCluster";
import { someNames } from "../someNames";

/** A node can be one phase away from the masters. */
const phases = [undefined, "trust", "sign"];

/** A run that has stopped may not have reached a node, although the masters have accepted its settings. */
export function reachedFoundations({ changes, applied, endpoint }: PreviousCluster): Foundations | undefined {
    const { generation = 1, rotate } = applied?.config.pki ?? {};
    const ofLastRun = applied && { ...(endpoint && { endpoint }), generation, ...(rotate && { rotate }) };
    return (changes.ended === changes.attempt ? undefined : changes.from) ?? ofLastRun;
}

/** The records of the paused workers that have joined, by their names. */
export function pauseRecords(inputs: ClusterInputs, previous: PreviousCluster): Map<string, PauseRecord> {
    const joined = pausedWorkers(inputs.plan).filter(({ name }) => previous.joined.has(name));
    return new Map(joined.map((worker) => [worker.name, recordOf(worker, inputs, previous)]));
}

function recordOf(worker: NodeConfig, { plan, applied }: ClusterInputs, previous: PreviousCluster): PauseRecord {
    const { name } = worker;
    const {
        foundations = reachedFoundations(previous),
        settings = settingsOfWorker((previous.applied ?? applied).config, name),
    } = previous.paused.get(name) ?? {};
    const now = settingsOfWorker(applied.config, name);
    const changed = Object.keys({ ...settings, ...now }).filter((path) => settings[path] !== now[path]);
    return {
        ...(foundations && { foundations }),
        settings,
        lacks: lacksOf(worker, changed.length, foundations, plan, previous),
    };
}

function lacksOf(
    worker: NodeConfig,
    settings: number,
    has: Foundations | undefined,
    plan: ClusterPlan,
    previous: PreviousCluster,
): string[] {
    const { kubernetesVersion, maintenance, pki } = plan;
    const saved = previous.steps.find(({ name }) => name === stepResource(worker.name, "node"));
    const [version = kubernetesVersion, digest] = storedArguments(
        "node",
        revealed(saved?.outputs.update) as string | undefined,
    );
    // A file may have changed, or the worker was paused after a run that had not reached it.
    const hasOthers =
        version === kubernetesVersion &&
        digest &&
        digest !== settingsDigest(plan, worker, "worker", kubeletSettings(plan));
    return [
        version !== kubernetesVersion && `Kubernetes ${kubernetesVersion}`,
        settings > 0
            ? `${["one", "two", "three"][settings - 1] ?? settings} setting${settings > 1 ? "s" : ""}`
            : hasOthers && "new settings",
        maintenance &&
            isDue({ name: worker.name, role: "worker" }, maintenance.generation, previous) &&
            `patch round ${maintenance.generation}`,
        has && has.rotate !== pki.rotate && "a phase of the CA rotation",
    ].filter((words): words is string => Boolean(words));
}

/** @throws RunError if a paused worker would be lost for the cluster */
export function refuseMissedChanges(
    plan: ClusterPlan,
    previous: PreviousCluster,
    records: Map<string, PauseRecord>,
    machines: MachineFacts[],
): void {
    const { kubernetesVersion, endpoint, pki } = plan;
    const where = (matches: (name: string, has?: Foundations) => unknown, among = [...records]): string[] =>
        among.filter(([name, { foundations }]) => matches(name, foundations)).map(([name]) => name);
    // Workers catch up after the masters have changed, which is too late for these.
    const resumed = [...previous.paused].filter(([name]) => activeWorkers(plan).some((worker) => worker.name === name));
    const behind = [...records, ...resumed];
    const listed = new Set(previous.applied?.config.workers?.map(({ name }) => name));
    const isReplacing = leavingNodes(plan, previous).some(({ role }) => role === "worker");
    const successors = pausedWorkers(plan).filter(
        ({ name }) => isReplacing && !listed.has(name) && !previous.joined.has(name),
    );
    const minorsBehind = (name: string): number =>
        minorOf(kubernetesVersion) - minorOf(previous.hosts.get(name)?.kubernetesVersion ?? kubernetesVersion);
    const missesPhase = ({ generation, rotate }: Foundations): boolean =>
        generation !== pki.generation || Math.abs(phases.indexOf(rotate) - phases.indexOf(pki.rotate)) > 1;
    const earlier = "Take that change back, and let it catch up in a run of its own";
    const refusals: [workers: string[], what: string, ways: string][] = [
        [where((_, has) => has && missesPhase(has), behind), "this phase of the CA rotation", earlier],
        [
            where((_, has) => has?.endpoint && has.endpoint !== endpoint),
            `the new endpoint ${endpoint}`,
            "Remove 'paused' in this run, or keep the former endpoint",
        ],
        [
            where((name) => minorsBehind(name) > mostMinorsBehind, behind),
            `Kubernetes ${kubernetesVersion}, which is more than ${mostMinorsBehind} minor versions ahead of its own`,
            earlier,
        ],
        [
            where((name) => machines.some((one) => one.name === name && hasNewInstance(one))),
            "a new instance, with which its Node is gone",
            "Remove 'paused' in this run, or keep the former instance",
        ],
    ];
    const lines = refusals
        .filter(([workers]) => workers.length > 0)
        .map(
            ([workers, what, ways]) =>
                `${someNames(workers)}: a paused worker cannot miss ${what}. ${ways}. To give it up, set 'lost: true' on it.`,
        );
    if (successors.length > 0) {
        const names = someNames(successors.map(({ name }) => name));
        lines.push(
            `${names}: a new worker that is paused does not join, so it cannot replace one that leaves. Set 'paused: false' on it, or keep the former one.`,
        );
    }
    if (lines.length > 0) {
        throw new pulumi.RunError([...lines, "No host was changed. See docs/upgrades.md, Pause workers."].join("\n"));
    }
}

/**
 * Returns a warning for the paused workers that have `drained: true`, but are not drained.
 * @throws RunError if this run would pause one before its drain has begun
 */
export function checkPausedDrains(plan: ClusterPlan, { joined, paused, outputs }: PreviousCluster): string[] {
    const drainOf = (name: string): string => stepResource(name, "drain");
    // Of a drain that has failed, the plugin saves an empty digest, and `runner: command` only the undo.
    const undrained = pausedWorkers(plan)
        .filter(({ name, drained }) => drained && joined.has(name))
        .map(({ name }) => name)
        .filter((name) => !outputs.has(drainOf(name)) || outputs.get(drainOf(name))?.digest === "");
    const refused = undrained.filter(
        (name) => !paused.has(name) && !outputs.has(drainOf(name)) && !outputs.has(drainOf(name) + undoSuffix),
    );
    if (refused.length > 0) {
        throw new pulumi.RunError(
            `${someNames(refused)}: a paused worker is not drained, because no run connects to it. Run 'pulumi up' with 'drained: true' first, and add 'paused: true' in a second run. To pause it without a drain, remove 'drained'. No host was changed.`,
        );
    }
    return undrained.length > 0
        ? [
              `${someNames(undrained)}: a paused worker is not drained, so its pods may still run in spite of 'drained: true'. To drain it, remove 'paused' for one run`,
          ]
        : [];
}

/** Workers that lack the same share a sentence. */
export function pauseMessages(
    inputs: ClusterInputs,
    previous: PreviousCluster,
    records: Map<string, PauseRecord>,
): string[] {
    const { plan } = inputs;
    const groups = new Map<string, string[]>();
    const add = (name: string, words: string): unknown => groups.set(words, [...(groups.get(words) ?? []), name]);
    for (const { name } of pausedWorkers(plan)) {
        const record = records.get(name);
        add(name, record ? pauseInWords(record.lacks) : "is paused, and does not join yet");
    }
    for (const worker of activeWorkers(plan).filter(({ name }) => previous.paused.has(name))) {
        const { lacks } = recordOf(worker, inputs, previous);
        add(worker.name, `is no longer paused${lacks.length > 0 ? `, and gets ${lacks.join(", ")}` : ""}`);
    }
    for (const { name } of leavingNodes(plan, previous).filter((host) => previous.paused.has(host.name))) {
        add(name, "was paused, and leaves, because its entry is gone. It must be on for that");
    }
    return [...groups].map(([words, names]) => `${names.length > 1 ? "Each of " : ""}${names.join(", ")} ${words}.`);
}
