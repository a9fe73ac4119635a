import * as pulumi from "@pulumi/pulumi";
import { pausedWorkers } from "../../../config/pools";
import { showPhase } from "../../pulumi/status";
import { allSucceed } from "../../pulumi/waiting";
import { leavingHosts } from "../previousCluster";
import { phaseOf, reportProgress, type Work } from "../progress";
import type { Run } from "../run";
import { someNames } from "../someNames";
import { recordChanges } from "./recordChanges";

/** Shows the phases of a run that changes hosts. */
export async function showProgress(run: Run): Promise<void> {
    const { inputs, plan, previous, cluster } = run;
    const { recorded } = run.of(recordChanges);
    // The cluster's outputs report a failure.
    const { hosts = [] } = (await recorded.catch(() => undefined)) ?? {};
    if (hosts.length === 0 || !run.work.mayConnect) {
        return;
    }
    const work = new Map<pulumi.Resource, Work>();
    const follow = async (resource: pulumi.Resource, one: Work): Promise<void> => {
        work.set(resource, one);
        one.isDone = await allSucceed([resource]);
    };
    const workers = new Set(plan.workers.map(({ name }) => name));
    for (const { step, host, name, resource } of hosts.flatMap(({ steps }) => steps)) {
        const isWorker = workers.has(host);
        const phase = phaseOf(step, isWorker, run.runPlan.isRollback);
        // One master removes all lost hosts.
        void follow(resource, { phase, unit: phase === "remove lost hosts" ? name : host, isWorker });
    }
    // These are not among the due steps, and the objects of manifests are registered late.
    const withOthers = (): Work[] => {
        for (const resource of run.resourcesSoFar().filter((one) => !work.has(one))) {
            const unit = pulumi.resourceName(resource);
            if (unit === `${inputs.name}-first-master-found` && !previous.isInitialized) {
                void follow(resource, { phase: plan.adopted ? "adopt the cluster" : "run kubeadm init", unit });
            } else if (/^kubernetes:(?!.*:NodePatch$)/.test(pulumi.resourceType(resource))) {
                void follow(resource, { phase: "apply add-ons", unit });
            }
        }
        return [...work.values()];
    };
    const timer = reportProgress(cluster, withOthers, pausedWorkers(plan).length);
    const hasSucceeded = await allSucceed(run.resourcesSoFar());
    clearInterval(timer);
    if (hasSucceeded) {
        const leaving = leavingHosts(plan, previous).map(({ name }) => name);
        showPhase(`check the cluster${leaving.length > 0 ? `, then remove ${someNames(leaving)}` : ""}`, [], cluster);
    }
}
