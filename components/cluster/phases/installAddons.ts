import type * as pulumi from "@pulumi/pulumi";
import { Addons } from "../../addons/addons";
import type { Run } from "../run";
import { NetworkGuard } from "../work/networkGuard";
import { nameUnusableClaims } from "../work/unusableClaims";
import { createKeys } from "./createKeys";
import { grantAccess } from "./grantAccess";
import { initializeCluster } from "./initializeCluster";
import { joinWorkers } from "./joinWorkers";
import { keepPausedWorkers } from "./keepPausedWorkers";
import { startRestoredPods } from "./startRestoredPods";
import { updateMasters } from "./updateMasters";

export interface InstalledAddons {
    addons: Addons;
    /** What has to wait for all add-ons. The program holds it back until the network add-on has survived its change. */
    installed: pulumi.Input<pulumi.Resource>[];
}

/** Installs the pod network and then the user's add-ons, each as soon as it can, and labels the nodes. */
export function installAddons(run: Run): InstalledAddons {
    const { kubeconfig, wholeCluster, machines } = run.of(createKeys);
    const { initialized } = run.of(initializeCluster);
    const { updated } = run.of(updateMasters);
    const [granted, allJoined, paused] = [run.of(grantAccess), run.of(joinWorkers), run.of(keepPausedWorkers)];
    const { inputs, previous, cluster, checked, work, anyMaster } = run;
    const { name, plan, manifest, manifests, values } = inputs;
    const steps = {
        initialized,
        granted,
        paused,
        prepared: updated.map(({ prepared }) => prepared),
        reconciled: updated.all,
        admitsPods: inputs.restore && work.start(run.of(startRestoredPods).then(() => initialized)),
        nodes: allJoined.map(({ config }, joined) => ({ ...config, joined })),
    };
    const guard = new NetworkGuard(run);
    const addons = new Addons(
        `${name}-addons`,
        {
            plan,
            manifest,
            manifests,
            values,
            previous,
            checked,
            work,
            anyMaster,
            kubeconfig,
            wholeCluster,
            machines,
            ...steps,
        },
        { parent: cluster, transformations: [guard.transformation, nameUnusableClaims(run)] },
    );
    const survived = guard.watch(addons.networkAddon, [
        granted,
        ...updated.all,
        ...allJoined.map((node) => node.prepared),
    ]);
    const networkWorks = work.start(survived.then(() => initialized));
    return { addons, installed: [...addons.podNetwork, networkWorks, ...addons.listed] };
}
