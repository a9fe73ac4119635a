import type * as pulumi from "@pulumi/pulumi";
import { Addons } from "../../addons/addons";
import type { JoiningMaster } from "../../nodes/joiningMaster";
import type { Rollout } from "../../nodes/rollout";
import type { Worker } from "../../nodes/worker";
import type { HostStep } from "../../ssh/hostStep";
import type { Run } from "../run";
import { NetworkGuard } from "./networkGuard";
import type { PausedWorker } from "./pausedWorkers";
import type { SharedResources } from "./sharedResources";

/** Each add-on waits for those of these steps that it needs. */
export interface StepsBeforeAddons {
    initialized: HostStep;
    granted: HostStep;
    updated: Rollout<JoiningMaster>;
    allJoined: Rollout<JoiningMaster | Worker>;
    paused: PausedWorker[];
}

export interface InstalledAddons {
    addons: Addons;
    /** A dependency that the program holds back until the network add-on has survived its change. */
    networkWorks: Promise<pulumi.Resource>;
}

/** Installs the pod network and then the user's add-ons, and labels the nodes. */
export function installAddons(
    run: Run,
    { kubeconfig, wholeCluster, machines }: SharedResources,
    { initialized, granted, updated, allJoined, paused }: StepsBeforeAddons,
): InstalledAddons {
    const { inputs, cluster, checked, work, anyMaster } = run;
    const { name, plan, manifest, manifests, values } = inputs;
    const steps = {
        initialized,
        granted,
        paused,
        prepared: updated.map(({ prepared }) => prepared),
        reconciled: updated.all,
        nodes: allJoined.map(({ config }, joined) => ({ ...config, joined })),
    };
    const guard = new NetworkGuard(run);
    const addons = new Addons(
        `${name}-addons`,
        { plan, manifest, manifests, values, checked, work, anyMaster, kubeconfig, wholeCluster, machines, ...steps },
        { parent: cluster, transformations: [guard.transformation] },
    );
    const survived = guard.watch(addons.networkAddon, [
        granted,
        ...updated.all,
        ...allJoined.map((node) => node.prepared),
    ]);
    return { addons, networkWorks: work.start(survived.then(() => initialized)) };
}
