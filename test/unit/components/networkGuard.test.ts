import { strict as assert } from "node:assert";
import * as pulumi from "@pulumi/pulumi";
import { createKeys } from "../../../components/cluster/phases/createKeys";
import { grantAccess } from "../../../components/cluster/phases/grantAccess";
import { initializeCluster } from "../../../components/cluster/phases/initializeCluster";
import { installAddons } from "../../../components/cluster/phases/installAddons";
import { joinWorkers } from "../../../components/cluster/phases/joinWorkers";
import { keepPausedWorkers } from "../../../components/cluster/phases/keepPausedWorkers";
import { updateMasters } from "../../../components/cluster/phases/updateMasters";
import type { Phase, Run } from "../../../components/cluster/run";
import { ProgramWork } from "../../../components/pulumi/programWork";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";

describe("the guard of the network add-on", function () {
    this.timeout(20_000);

    /** Installs flannel and its policy agent as a real run does. Returns the guard's scripts and the DaemonSets, in their order. */
    async function install(hasFlannel: boolean): Promise<string[]> {
        const events: string[] = [];
        await pulumi.runtime.setMocks({
            call: () => ({}),
            newResource: ({ name, inputs }) => {
                if (inputs.kind === "DaemonSet") {
                    events.push(inputs.metadata.name);
                }
                return { id: name, state: inputs };
            },
        });
        const flannel = { type: "kubernetes:apps/v1:DaemonSet", outputs: { kind: "DaemonSet", metadata: {} } };
        const network = hasFlannel ? [flannel] : [];
        const previous = { hasRun: hasFlannel, network, addons: [], outputs: new Map(), hosts: new Map() };
        const checked = Promise.resolve({});
        const plan = planCluster(smallCluster());
        const step = new pulumi.ComponentResource("test:index:Step", "step");
        const none = { all: [], map: () => [] };
        // On mocks, the real cluster reaches no host, so its guard would run no script.
        const earlier = new Map<Phase, unknown>([
            [createKeys, { kubeconfig: "", wholeCluster: step }],
            [initializeCluster, { initialized: step }],
            [grantAccess, step],
            [updateMasters, { updated: none }],
            [joinWorkers, none],
            [keepPausedWorkers, []],
        ]);
        const run = {
            plan,
            inputs: { name: "c", plan },
            cluster: new pulumi.ComponentResource("test:index:Cluster", "c"),
            previous,
            checked,
            of: (phase: Phase) => earlier.get(phase),
            work: Object.assign(new ProgramWork(), { mayConnect: true }),
            afterChecks: (work: (state: unknown) => unknown) => checked.then(work),
            scriptCommand: async (script: string) => script,
            anyMaster: {
                kubectl: async () => "",
                shell: async () => "",
                list: async () => [],
                runOnce: async (script: string) => events.push(script),
            },
        };
        const { addons, installed } = installAddons(run as unknown as Run);
        await Promise.all(installed);
        await run.work.mayFollow(await addons.objectResources());
        return events;
    }

    it("runs no script for a new cluster", async () => {
        assert.deepEqual(await install(false), ["kube-flannel-ds", "kube-network-policies"]);
    });

    it("does not wait for a new policy agent, which waits for the add-on", async () => {
        const events = await install(true);
        assert.deepEqual(
            events.filter((one) => one !== "kube-network-policies"),
            ["guard-network begin", "kube-flannel-ds", "guard-network end"],
        );
        assert.ok(events.includes("kube-network-policies"));
    });
});
