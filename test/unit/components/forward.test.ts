import { strict as assert } from "node:assert";
import { filesIn } from "../../../components/hostFiles/delivery";
import { placesOf } from "../../../components/hostFiles/places";
import { planCluster } from "../../../config/clusterPlan";
import { nodesBehind } from "../../../config/forwarding";
import { hostKey, pairCluster } from "../../support/configs/examples";
import { differences, effectsOf } from "../../support/engine/effects";
import { register } from "../../support/engine/register";
import { assertGolden } from "../../support/golden";

const node = (name: string, number: number, more = {}) => ({ name, host: `192.0.2.${number}`, hostKey, ...more });
const forward = [
    { port: 443, nodePort: 30443, proxyProtocol: true, pool: "edge" },
    { port: 80, nodePort: 30080 },
];
const workers = [node("w2", 22, { pool: "edge" }), node("w1", 21, { drained: true })];
const cluster = (changes = {}) =>
    pairCluster({
        network: { cni: "none" },
        masters: [node("m1", 11, { taints: [] }), node("m2", 12), node("m3", 13)],
        pools: { edge: { taints: [{ key: "edge", effect: "NoSchedule" }] } },
        workers,
        forward,
        ...changes,
    });

describe("forward", () => {
    it("uses the nodes that take pods, also paused ones, or those of the pool", () => {
        const preferring = { taints: [{ key: "a", effect: "PreferNoSchedule" }] };
        const more = [node("w3", 23, { paused: true }), node("w4", 24, { lost: true }), node("w5", 25, preferring)];
        const plan = planCluster(cluster({ workers: [...workers, ...more] }));
        const names = forward.map((entry) => nodesBehind(entry, plan).map(({ name }) => name));
        assert.deepEqual(names, [["w2"], ["m1", "w1", "w3", "w5"]]);
    });

    it("warns of a port without backends", () => {
        const { warnings } = planCluster(cluster({ masters: [node("m1", 11)], workers: [] }));
        assert.deepEqual(
            warnings.flatMap((words) => /^cluster.forward.*(?=;)/.exec(words)?.[0] ?? []),
            [
                "cluster.forward[0]: port 443 has no backend, because no worker is in the pool edge",
                "cluster.forward[1]: port 80 has no backend, because all nodes have taints",
            ],
        );
    });

    it("opens the firewall of the load balancers, and has their ports checked", () => {
        const [{ settings }] = placesOf(planCluster(cluster({ firewall: "open" })));
        assert.match(settings, /^FIREWALL_OPENINGS='6443\/tcp 80\/tcp 443\/tcp vrrp'$/m);
        assert.match(settings, /^FORWARDED_PORTS='80 443'$/m);
    });

    it("changes only the load balancers, and nothing if it is empty", async () => {
        const { inputs, updates } = await effectsOf(cluster({ forward: undefined }));
        assert.deepEqual(differences(updates, (await effectsOf(cluster({ forward: [] }))).updates), []);
        const forwarding = await effectsOf(cluster());
        assert.deepEqual(Object.keys(forwarding.inputs).sort(), Object.keys(inputs).sort());
        assert.deepEqual(
            differences(updates, forwarding.updates).sort(),
            ["lb1", "lb2"].flatMap((name) => [`c-${name}-back-ends`, `c-${name}-install-load-balancer`]),
        );
        const [, stdin] = forwarding.updates["c-lb1-back-ends"] as string[];
        assertGolden("forward.conf", filesIn(stdin)[1].content);
    });

    it("gets a new worker without a change of another node", async () => {
        const { applied } = await effectsOf(cluster());
        const grown = await effectsOf(cluster({ workers: [...workers, node("w3", 23)] }));
        assert.deepEqual(
            differences(applied, grown.applied)
                .filter((name) => name in applied && !name.includes("Stash"))
                .sort(),
            ["lb1", "lb2"].flatMap((name) => [`c-${name}-back-ends`, `c-${name}-departures`]),
        );
    });

    it("gets a node after its join, and before its drain", async () => {
        const resources = await register(["c", cluster()]);
        const stepsBefore = (step: string) =>
            resources.find(({ name }) => name === `c-${step}`).dependencies.map((urn) => urn.split("::c-").at(-1));
        assert.deepEqual(
            stepsBefore("lb1-back-ends")
                .filter((name) => name.endsWith("-join"))
                .sort(),
            ["m1-join", "m2-join", "m3-join", "w1-join", "w2-join"],
        );
        assert.deepEqual(
            stepsBefore("w1-drain").filter((name) => name.startsWith("lb")),
            ["lb1-back-ends", "lb2-back-ends"],
        );
    });
});
