import { strict as assert } from "node:assert";
import { setImmediate } from "node:timers/promises";
import { RolloutWaits } from "../../../components/workloads/rolloutWaits";
import { Standby } from "../../../components/workloads/standby";
import { planCluster } from "../../../config/clusterPlan";
import { hostKey, pairCluster, smallCluster } from "../../support/configs/examples";

describe("the standby of nodes in a rollout", () => {
    let events: string[];
    let warnings: string[];
    const { warn, debug } = console;
    beforeEach(() => {
        events = [];
        warnings = [];
        Object.assign(console, { warn: (text: string) => warnings.push(text), debug: () => {} });
    });
    afterEach(() => Object.assign(console, { warn, debug }));

    /** Its load balancers have no login, so that each command fails. */
    function standbyOf(forward = [{ port: 80, nodePort: 30080 }]): Standby {
        const workers = ["w1", "w2"].map((name, index) => ({ name, host: `192.0.2.2${index}`, hostKey }));
        const commandOf = async (command: string) => {
            events.push(command);
            return { command, stdin: "" };
        };
        return new Standby(planCluster(pairCluster({ workers, forward })), { login: () => ({}) } as never, commandOf);
    }

    /** Upgrades these nodes, one after another. */
    async function upgrade(standby: Standby, nodes: string[], failing?: string): Promise<void> {
        const work = {
            mayConnect: true,
            start: (promise) => promise,
            mayFollow: async (steps) => (await Promise.all(steps.map(({ ended }) => ended))).every(Boolean),
        };
        const watch = {
            nodes: async (name) => [{ name }],
            untilReturned: async () => {},
            inspect: async (node) => ({ node, record: {}, footprint: { node: node.name } }),
            save: async () => {},
            afterTurn: async (name) => events.push(`${name} is back`),
        };
        const due = Promise.resolve({ upgrade: { name: "upgrade", nodes, isActive: true, needNoApi: [] } });
        const returning = { beforeDrain: async () => {} };
        const waits = new RolloutWaits(work as never, watch as never, returning as never, standby, due as never);
        let after = [];
        for (const name of nodes) {
            const register = (dependsOn) => {
                const ended = dependsOn
                    .then((earlier) => work.mayFollow(earlier))
                    .then((mayRun) => mayRun && events.push(`${name} is drained`) && name !== failing);
                return { ended } as never;
            };
            after = [waits.around("upgrade", name, after, register)];
        }
        await waits.finished();
    }

    it("lasts from before the drain of a backend until it is back, and a load balancer that fails is named once", async () => {
        await upgrade(standbyOf(), ["m1", "w1", "w2"]);
        const turnOf = (name: string) => [`standby ${name}`, `${name} is drained`, `${name} is back`, "standby"];
        assert.deepEqual(events, ["m1 is drained", "m1 is back", ...turnOf("w1"), ...turnOf("w2")]);
        assert.deepEqual(
            warnings.map((words) => /(\w+) was not told/.exec(words)[1]),
            ["lb1", "lb2"],
        );
    });

    it("stays for a node whose step fails", async () => {
        await upgrade(standbyOf(), ["w1", "w2"], "w1");
        assert.deepEqual(events, ["standby w1", "w1 is drained"]);
    });

    it("has all nodes of a batch", async () => {
        const standby = standbyOf();
        await Promise.all([standby.add("w1"), standby.add("w2")]);
        await standby.remove("w1");
        assert.deepEqual(events.slice(1), ["standby w1 w2", "standby w2"]);
    });

    it("waits only once for a load balancer that is off, and tells it again at the end", async () => {
        const tries: (() => void)[] = [];
        // The first login fails at once. The later ones fail when the test says so.
        const login = () => ({
            connection: new Promise((_, reject) => {
                tries.push(() => reject(new Error("off")));
                if (tries.length === 1) {
                    tries[0]();
                }
            }),
        });
        const plan = planCluster(smallCluster({ forward: [{ port: 80, nodePort: 30080 }] }));
        const standby = new Standby(plan, { login } as never, async (command) => ({ command, stdin: "" }));
        for (const _ of [1, 2, 3]) {
            await standby.add("w1");
            await standby.remove("w1");
        }
        assert.equal(tries.length, 2);

        const ended = standby.publish();
        tries[1]();
        while (tries.length < 3) {
            await setImmediate();
        }
        tries[2]();
        await ended;
        assert.equal(warnings.length, 1);
    });

    it("gives a load balancer that comes back the list that has changed meanwhile", async () => {
        const answers: ((outcomes: object[]) => void)[] = [];
        const run = async (commands) => {
            events.push(...commands.map(({ command }) => command));
            if (commands.length === 0 || events.length === 1) {
                return commands.map(() => ({ failed: "off" }));
            }
            return new Promise((resolve) => answers.push(resolve));
        };
        const plan = planCluster(smallCluster({ forward: [{ port: 80, nodePort: 30080 }] }));
        const commandOf = async (command: string) => ({ command, stdin: "" });
        const standby = new Standby(plan, { login: () => ({}) } as never, commandOf, undefined, run);
        await standby.add("w1");
        await standby.remove("w1");
        await standby.add("w1");
        answers[0]([{ stdout: "" }]);
        await setImmediate();
        assert.deepEqual(events, ["standby w1", "standby", "standby w1"]);
    });

    it("asks no load balancer without the setting", async () => {
        const standby = standbyOf([]);
        await upgrade(standby, ["w1"]);
        await standby.publish();
        assert.deepEqual(events, ["w1 is drained", "w1 is back"]);
    });
});
