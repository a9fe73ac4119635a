import { strict as assert } from "node:assert";
import { hostsInState } from "../../../cli/stack/clusterHosts";
import { placesOf } from "../../../components/hostFiles/places";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";

describe("the hosts in the state of a replacement that has stopped", () => {
    const worker = (number, more = {}) => ({ name: `w${number}`, host: `192.0.2.2${number}`, ...more });
    const saved = (changes) => ({ config: smallCluster(changes), secrets: [] });
    const workersOf = (before, after) => {
        const parts = { masters: [], workers: [], loadBalancers: [], etcdHosts: [] };
        const { plan } = hostsInState({ name: "prod", ...parts, applied: saved(before), newestConfig: saved(after) });
        return placesOf(plan).flatMap(({ role, name, node }) => (role === "worker" ? `${[name, ...node.labels]}` : []));
    };

    it("are the new ones and the old ones, each with its latest settings", () => {
        const before = {
            pools: { old: { labels: { age: "old" } } },
            workers: [worker(1, { pool: "old" }), worker(2, { labels: { gone: "yes" } })],
        };
        const [kept, added, leaving] = workersOf(before, { workers: [worker(2), worker(3)] });
        assert.deepEqual([kept, added], ["w2", "w3"]);
        assert.match(leaving, /^w1,.*age=old/);
    });

    it("lack one that this run has marked as lost", () => {
        const after = { workers: [worker(2, { lost: true }), worker(3)] };
        assert.deepEqual(workersOf({ workers: [worker(1), worker(2)] }, after), ["w3", "w1"]);
    });
});

describe("the hosts in a state whose configuration 0.6.0 has accepted", () => {
    const removedArgument = { apiServer: { extraArgs: [{ name: "cloud-provider", value: "external" }] } };
    for (const [title, settings] of Object.entries({
        drift: { drift: true },
        "all preflight errors": { kubeadm: { ignorePreflightErrors: ["all"] } },
        "an argument that Kubernetes has removed": { kubeadm: { clusterConfiguration: removedArgument } },
    })) {
        it(`are read with ${title}, which a stack file may no longer have`, () => {
            const saved = { config: { ...smallCluster(), ...settings }, secrets: [] };
            const parts = { masters: [], workers: [], loadBalancers: [], etcdHosts: [] };
            assert.throws(() => planCluster(saved.config as never), /mistake/);
            const { plan } = hostsInState({ name: "prod", ...parts, applied: saved, newestConfig: saved } as never);
            assert.equal(plan.masters[0].name, "m1");
        });
    }
});
