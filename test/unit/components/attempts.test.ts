import { strict as assert } from "node:assert";
import { previousCluster } from "../../../components/cluster/previousCluster";
import { interruptedHosts } from "../../../components/cluster/work/changedHosts";
import { clusterType } from "../../../components/pulumi/clusterTypes";
import { revealed } from "../../../components/pulumi/markedSecrets";
import { stashType } from "../../../components/pulumi/pluginTypes";
import type { ResourceOutputs } from "../../../components/pulumi/state";
import type { HostRecord } from "../../../components/state/hostRecord";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { hostKey, smallCluster } from "../../support/configs/examples";
import { registerAfter, registeredState } from "../../support/engine/register";
import { recordOf, recordsIn } from "../../support/records";

describe("the attempts in a host's record", () => {
    const { masters, workers } = smallCluster();
    const changed = { kubeadm: { kubeletConfiguration: { maxPods: 99 } } };
    const newAdministrator = { pki: { administrator: 2 } };

    async function runAfter(former: ResourceOutputs, settings: Partial<ClusterConfig> = {}) {
        const resources = await registerAfter(former, ["c", smallCluster({ runner: "command", ...settings })]);
        const stepsOf = (host: string) => recordOf(resources, `c-${host}-record`).steps;
        /** Requires that the step gets the number that its record saves. */
        const numberOf = (host: string, step: string): number => {
            const { number } = stepsOf(host)[step];
            const { inputs } = resources.find(({ name }) => name === `c-${step}`);
            assert.match(revealed(inputs.stdin) as string, new RegExp(`#attempt ${number}\n\n$`));
            return number;
        };
        return { resources, state: registeredState(), stepsOf, numberOf };
    }

    /** The state after a run that has saved its records, and in which no step has succeeded. */
    function withRecordsOf(failed: ResourceOutputs, former: ResourceOutputs): ResourceOutputs {
        return { ...former, ...Object.fromEntries(Object.entries(failed).filter(([urn]) => urn.endsWith("-record"))) };
    }

    let first: Awaited<ReturnType<typeof runAfter>>;
    let second: typeof first;
    before(async () => {
        first = await runAfter({});
        second = await runAfter(first.state, changed);
    });

    it("begin with 1, and stay while nothing changes", async () => {
        assert.equal(first.numberOf("w1", "w1-node"), 1);
        const again = await runAfter(first.state);
        for (const host of ["lb", "m1", "m2", "w1"]) {
            assert.deepEqual(again.stepsOf(host), first.stepsOf(host));
        }
    });

    it("are saved before the host's first step, with secret digests and without a resource of their own", () => {
        const find = (wanted: string) => first.resources.find(({ name }) => name === wanted);
        assert.ok(find("c-w1-host").dependencies.some((urn) => urn.endsWith("::c-w1-record")));
        const { input } = find("c-w1-record").inputs;
        assert.equal(typeof first.stepsOf("w1")["w1-node"].digest, "string");
        assert.notEqual(typeof input.steps?.["w1-node"].digest, "string");
        assert.ok(!first.resources.some(({ name }) => name.endsWith("-attempt")));
    });

    it("show which hosts a failed run may have reached: the first master, or else the first batch of workers", () => {
        const interrupted = (state: ResourceOutputs) =>
            interruptedHosts(planCluster(smallCluster()), previousCluster(state, "c"));
        const failed = withRecordsOf(second.state, first.state);
        const ofMasters = Object.entries(second.state).filter(([urn]) => /::c-m\d-/.test(urn));
        assert.deepEqual(interrupted(failed), ["m1"]);
        assert.deepEqual(interrupted({ ...failed, ...Object.fromEntries(ofMasters) }), ["w1"]);
        assert.deepEqual(interrupted(second.state), []);
    });

    it("rise for the steps that change", () => {
        assert.deepEqual([second.numberOf("w1", "w1-node"), second.numberOf("lb", "lb-back-ends")], [2, 1]);
    });

    it("rise again when a failed change is taken back", async () => {
        const reverted = await runAfter(withRecordsOf(second.state, first.state));
        assert.deepEqual([reverted.numberOf("w1", "w1-node"), reverted.numberOf("lb", "lb-back-ends")], [3, 1]);
    });

    it("stay when a failed change is repeated", async () => {
        const repeated = await runAfter(withRecordsOf(second.state, first.state), changed);
        assert.equal(repeated.numberOf("w1", "w1-node"), 2);
    });

    it("continue from the Stashes of an earlier state", async () => {
        const state = structuredClone(first.state);
        for (const [urn, { outputs }] of Object.entries(state).filter(([urn]) => urn.endsWith("-record"))) {
            const record = outputs.input as HostRecord;
            for (const [step, attempt] of Object.entries(record.steps)) {
                const stash = `${urn.split(clusterType)[0]}${clusterType}$${stashType}::c-${step}-attempt`;
                state[stash] = { outputs: { input: { ...attempt, number: 7 } } };
            }
            delete record.steps;
        }
        assert.equal((await runAfter(state)).numberOf("w1", "w1-node"), 7);
        assert.equal((await runAfter(state, changed)).numberOf("w1", "w1-node"), 8);
    });

    it("follow a step of the whole cluster to the record of another master", async () => {
        const before = await runAfter(first.state, newAdministrator);
        assert.equal(before.numberOf("m1", "access"), 2);
        const m4 = { name: "m4", host: "192.0.2.14", hostKey };
        const moved = await runAfter(before.state, { ...newAdministrator, masters: [...masters.slice(1), m4] });
        assert.equal(moved.stepsOf("m2").access.digest, before.stepsOf("m1").access.digest);
        assert.equal(moved.numberOf("m2", "access"), 2);
    });

    it("are kept for a paused worker, which continues from them", async () => {
        const paused = await runAfter(second.state, { ...changed, workers: [{ ...workers[0], paused: true }] });
        assert.deepEqual(paused.stepsOf("w1"), second.stepsOf("w1"));
        assert.equal((await runAfter(paused.state)).numberOf("w1", "w1-node"), 3);
    });

    it("are absent with the plugin, also after a change to it", async () => {
        for (const state of [{}, first.state]) {
            const { resources } = await runAfter(state, { runner: "plugin" });
            const records = [...recordsIn(resources).values()];
            assert.ok(records.length > 0 && records.every((record) => !("steps" in record)));
        }
    });
});
