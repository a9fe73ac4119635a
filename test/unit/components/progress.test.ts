import { strict as assert } from "node:assert";
import { mock } from "node:test";
import * as pulumi from "@pulumi/pulumi";
import type { LogRequest } from "@pulumi/pulumi/proto/engine_pb";
import { currentPhases, phaseOf, reportProgress, type Work } from "../../../components/cluster/progress";
import { showPhase, showStatus } from "../../../components/pulumi/status";
import type { StepName } from "../../../components/pulumi/steps";
import { parseUrn } from "../../../components/pulumi/urn";

function useMocks(isPreview: boolean): Promise<void> {
    const mocks = { newResource: () => ({ id: "id", state: {} }), call: () => ({}) };
    return pulumi.runtime.setMocks(mocks, "project", "stack", isPreview);
}

describe("progress of a run", () => {
    let cluster: pulumi.Resource;
    let logged: { message: string; urn: string }[];
    const { env } = process;
    beforeEach(async () => {
        await useMocks(false);
        cluster = { __name: "prod", urn: "the cluster's" } as unknown as pulumi.Resource;
        logged = [];
        process.env = { ...env, CI: "", TERM: "xterm" };
        mock.timers.enable({ apis: ["setInterval"] });
        const log = (request: LogRequest) => logged.push({ message: request.getMessage(), urn: request.getUrn() });
        mock.method(require("@pulumi/pulumi/runtime/settings"), "getEngine", () => ({ log }));
        mock.method(pulumi.log, "info", async (message: string, { urn }: pulumi.Resource) => {
            logged.push({ message, urn: String(urn) });
        });
    });
    afterEach(async () => {
        process.env = env;
        mock.restoreAll();
        mock.timers.reset();
        await useMocks(false);
    });

    /** @param words "HOST STEP". The names of workers begin with w. */
    function steps(...words: string[]): Work[] {
        return words.map((one) => {
            const [unit, step] = one.split(" ");
            const isWorker = unit.startsWith("w");
            return { phase: phaseOf(step as StepName, isWorker, false), unit, isWorker };
        });
    }

    /** The line at the beginning, and after each step, if they end in their order. */
    function linesOf(work: Work[]): string[] {
        const line = (): string => [...currentPhases(work).values()].join(", ");
        return [line(), ...work.map((one) => Object.assign(one, { isDone: true }) && line())];
    }

    async function pass(seconds: number): Promise<void> {
        for (let tenths = 0; tenths < seconds * 10; tenths++) {
            mock.timers.tick(100);
            await new Promise(setImmediate);
        }
    }

    it("names the phases of a creation, which overlap", () => {
        const init: Work = { phase: "run kubeadm init", unit: "init" };
        const later = steps("w1 host", "m1 join", "w2 host", "w1 join", "w2 join", "lb back-ends");
        assert.deepEqual(linesOf([...steps("m1 host"), init, ...later]), [
            "prepare hosts 0/3",
            "prepare hosts 1/3, run kubeadm init 0/1",
            "prepare hosts 1/3, join masters 0/1",
            "prepare hosts 2/3, join masters 0/1, join workers 0/2",
            "prepare hosts 2/3, join workers 0/2",
            "join workers 0/2",
            "join workers 1/2",
            "configure hosts 0/1",
            "",
        ]);
    });

    it("counts a host when all its steps of the phase have ended", () => {
        assert.deepEqual(linesOf(steps("m1 host", "m1 stage", "m1 node", "w1 node", "m1 patch", "m1 resume")), [
            "prepare hosts 0/1",
            "prepare hosts 0/1",
            "update masters 0/1",
            "update workers 0/1",
            "patch hosts 0/1",
            "patch hosts 0/1",
            "",
        ]);
    });

    it("names the workers before the masters in a rollback", () => {
        const work = steps("w1 node", "m1 node").map((one) => ({ ...one, phase: phaseOf("node", one.isWorker, true) }));
        assert.deepEqual(linesOf(work), ["roll back workers 0/1", "update masters 0/1", ""]);
    });

    it("shows a new phase at once, and other changes every 5 seconds", async () => {
        const work = steps("m1 node", "m2 node", "m3 node", "w1 node");
        reportProgress(cluster, () => work, 1);
        await pass(1);
        work[0].isDone = true;
        await pass(1);
        work[1].isDone = true;
        await pass(14);
        work[2].isDone = true;
        await pass(1);
        await pass(5);
        assert.deepEqual(
            logged.map(({ message }) => message),
            ["update masters 0/3, 1 paused", "update masters 2/3, 1 paused", "update workers 0/1, 1 paused"],
        );
    });

    it("gives each status a row of its own, with the phase, and with any characters", () => {
        showPhase("join workers 2/8", ["1 paused"], cluster);
        const wait = `waits for sshd at fd77::11: $HOME ${"x".repeat(80)}`;
        showStatus(wait, cluster);
        showStatus(wait, cluster);
        const urns = logged.map(({ urn }) => urn);
        assert.equal(new Set(urns).size, 3);
        assert.deepEqual(
            urns.slice(0, 2).map((urn) => [parseUrn(urn).type, parseUrn(urn).name]),
            [
                ["prod: join workers 2/8, 1 paused", ""],
                ["prod: join workers 2/8, ", `waits for sshd at fd77::11: $HOME ${"x".repeat(9)}…`],
            ],
        );
        assert.equal(logged[1].message, wait);
    });

    it("adds no row to a preview", async () => {
        await useMocks(true);
        logged.splice(0); // the SDK's own
        showStatus("waits", cluster);
        assert.deepEqual(logged, [{ message: "waits", urn: cluster.urn }]);
    });

    it("adds no row to the log of a CI system", () => {
        process.env.CI = "true";
        showPhase("join workers 2/8", ["1 paused"], cluster);
        assert.deepEqual(logged, [{ message: "join workers 2/8, 1 paused", urn: cluster.urn }]);
    });
});
