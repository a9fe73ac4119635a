import { strict as assert } from "node:assert";
import * as pulumi from "@pulumi/pulumi";
import { installAddons, type StepsBeforeAddons } from "../../../components/cluster/phases/addons";
import type { SharedResources } from "../../../components/cluster/phases/sharedResources";
import type { Run } from "../../../components/cluster/run";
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
        const checked = Promise.resolve({
            previous: { hasRun: hasFlannel, network, addons: [], outputs: new Map(), hosts: new Map() },
        });
        const plan = planCluster(smallCluster());
        const run = {
            plan,
            inputs: { name: "c", plan },
            cluster: new pulumi.ComponentResource("test:index:Cluster", "c"),
            checked,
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
        const step = new pulumi.ComponentResource("test:index:Step", "step");
        const none = { all: [], map: () => [] };
        const { addons, networkWorks } = installAddons(
            run as unknown as Run,
            { kubeconfig: "", wholeCluster: step } as unknown as SharedResources,
            { initialized: step, granted: step, updated: none, allJoined: none } as unknown as StepsBeforeAddons,
        );
        await networkWorks;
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
