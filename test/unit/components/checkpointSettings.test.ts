import { strict as assert } from "node:assert";
import type { ChangedHost } from "../../../components/cluster/work/changedHosts";
import { dueRollouts } from "../../../components/cluster/work/dueRollouts";
import { checkpointDigest } from "../../../components/hostFiles/checkpointSettings";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { previousWith } from "../../support/previousState";
import { stacked } from "../../support/steps/configs";

describe("a change that kubelet's checkpoints do not survive", () => {
    function digestOf(changes: Partial<ClusterConfig>): string {
        const plan = planCluster({ ...stacked({ hosts: changes.pools ? { w1: { pool: "it" } } : {} }), ...changes });
        return checkpointDigest(plan, plan.workers[0]).join();
    }
    const withSettings = (kubeletConfiguration: object): string => digestOf({ kubeadm: { kubeletConfiguration } });
    const cpus = { cpuManagerPolicy: "static", kubeReserved: { cpu: "1" } };
    const memory = (amount: string): object => ({
        memoryManagerPolicy: "Static",
        reservedMemory: [{ numaNode: 0, limits: { memory: amount } }],
    });

    it("is one of a policy, or of the reservations of a static one", () => {
        const digests = [
            {},
            cpus,
            { ...cpus, kubeReserved: { cpu: "2" } },
            { ...cpus, reservedSystemCPUs: "1" },
            { ...cpus, cpuManagerPolicyOptions: { "strict-cpu-reservation": "true" } },
            memory("100Mi"),
            memory("200Mi"),
        ].map(withSettings);
        assert.equal(new Set(digests).size, digests.length);
    });

    it("is no other one", () => {
        assert.equal(withSettings({ ...cpus, cpuManagerPolicy: "none" }), "");
        assert.equal(withSettings({ ...cpus, maxPods: 200, systemReserved: { memory: "1Gi" } }), withSettings(cpus));
    });

    it("is found in pools, arguments and patches", () => {
        const patch = '[{ "op": "add", "path": "/cpuManagerPolicy", "value": "static" }]';
        const places: Partial<ClusterConfig>[] = [
            { pools: { it: { kubeletConfiguration: cpus } } },
            { pools: { it: { kubeletExtraArgs: [{ name: "memory-manager-policy", value: "Static" }] } } },
            { kubeadm: { patches: { "kubeletconfiguration+json.json": patch } } },
        ];
        assert.ok(places.map(digestOf).every(Boolean));
    });

    it("gives the node a turn in which the run waits for its workloads", () => {
        const isDrained = (former: string | undefined, present: string): boolean => {
            const [formerUpdate, update] = [former, present].map((one) => one && `/step maintain 1.36.3 ${one}`);
            const changed = [{ steps: [{ host: "w1", step: "node", update, formerUpdate }] }] as ChangedHost[];
            return dueRollouts(planCluster(stacked()), previousWith(["m1", "w1"]), changed).upgrade.isActive;
        };
        assert.deepEqual([isDrained("a", "b static"), isDrained("b static", "a")], [true, true]);
        const others = [
            isDrained("a static", "b static"),
            isDrained("a", "a static"),
            isDrained(undefined, "a static"),
        ];
        assert.deepEqual(others, [false, false, false]);
    });
});
