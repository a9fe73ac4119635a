import { strict as assert } from "node:assert";
import { machineRefusals, machineWarnings } from "../../../components/cluster/plan/machines";
import { checkMasterReplacement, refuseLeavingTogether } from "../../../components/cluster/plan/masterReplacement";
import { reusedMachines } from "../../../components/cluster/plan/reusedMachines";
import { volumesOn } from "../../../components/cluster/work/localVolumes";
import { Machine } from "../../../components/machines/machine";
import { nextRecord, notKnown } from "../../../components/machines/machineRecord";
import { resolved } from "../../../components/pulumi/resolved";
import { planCluster } from "../../../config/clusterPlan";
import { pairCluster, smallCluster } from "../../support/configs/examples";
import { register, registeredClusters } from "../../support/engine/register";
import { previousWith } from "../../support/previousState";
import { volumeList } from "../../support/volumes";

const roles = { m: "master", e: "etcd", w: "worker", l: "load-balancer" };
const former = { instance: "a", changes: 1, rebuilds: 1 };
const changed = (name, more = {}) => ({
    name,
    role: roles[name[0]],
    instance: "b",
    former,
    isPrepared: true,
    isInUse: true,
    ...more,
});
const refused = (config, ...machines) => machineRefusals(planCluster(config), machines).join();

describe("a new instance", () => {
    it("is refused for a master or etcd host, unless it is the first, or the host has not joined", () => {
        const config = smallCluster({ allowLossOf: ["m1"] });
        assert.match(refused(config, changed("m1"), changed("e1", { instance: notKnown })), /of m1, e1 changes/);
        for (const more of [{ former: undefined }, { isInUse: false }, { instance: undefined }]) {
            assert.equal(refused(config, changed("m1", more)), "");
        }
    });

    it("is refused with advice for a resize that does not lead to the refusal of a dropped machine", () => {
        assert.match(refused(smallCluster(), changed("m1")), /remove the host's 'instance'.*derive its 'host' from/);
    });

    it("is refused for a worker and for all load balancers, unless that is allowed", () => {
        const all = ["w1", "w2", "lb1", "lb2"].map((name) => changed(name));
        assert.match(refused(pairCluster(), ...all), /w1, w2 would .*add w1, w2 to allowLossOf.*Every load balancer/);
        assert.match(refused(pairCluster(), all[0]), /^w1 would get a new disk/);
        assert.equal(refused(pairCluster(), all[2]), "");
        assert.equal(refused({ ...pairCluster(), allowLossOf: ["w1", "w2", "lb1", "lb2"] }, ...all), "");
    });

    it("is not needed to refuse a worker whose machine is replaced, unlike one that only comes from a new resource", () => {
        const worker = (ids) =>
            changed("w1", { instance: undefined, former: { sources: ["w1"] }, ownSources: Object.keys(ids), ids });
        assert.match(refused(pairCluster(), worker({ w1: notKnown })), /^w1 would get a new disk/);
        assert.equal(refused(pairCluster(), worker({ w1: "7", w3: notKnown })), "");
    });

    it("sets up again all but joined masters and etcd hosts, and no worker that was recovered or has lost the setting", () => {
        const rebuilds = (...machines) => machines.map((machine) => nextRecord(machine).rebuilds);
        assert.deepEqual(rebuilds(changed("w1"), changed("lb"), changed("m1", { isInUse: false })), [2, 2, 2]);
        assert.deepEqual(rebuilds(changed("m1"), changed("e1")), [1, 1]);
        assert.deepEqual(
            rebuilds(changed("w1", { isPrepared: false }), changed("w1", { instance: undefined })),
            [0, 0],
        );
    });
});

describe("machines that change, but keep their instance", () => {
    const resized = (...names) =>
        machineWarnings(names.map((name) => changed(name, { instance: "a", resources: "2", resourcesBefore: "1" })));

    it("are warned of if they are those of several masters or etcd hosts", () => {
        assert.match(resized("m1", "m2", "w1").join(), /^m1, m2: their machines change at the same time/);
        assert.match(resized("m1", "e1", "e2").join(), /^e1, e2: their machines/);
        assert.deepEqual(resized("m1", "e1", "w1", "w2"), []);
    });
});

describe("the machine of a host that leaves", () => {
    const masters = [{ name: "m1", host: "192.0.2.11" }];
    const ofServer = "w2 gets the resource server of w1, which changes";
    /** w1 at 192.0.2.21 leaves, and w2 is listed. */
    function successors(host, records = {}, machine = undefined) {
        const input = { host: "w1", role: "worker", login: { connection: { host: "192.0.2.21", port: 22 } } };
        const previous = previousWith(["m1", "w1"], { "w1-record": { input } });
        const plan = planCluster(smallCluster({ masters, workers: [{ name: "w2", host }] }));
        const machines = machine ? [{ name: "w2", role: "worker", ...machine }] : [];
        return reusedMachines(plan, { ...previous, machines: new Map(Object.entries(records)) }, machines);
    }

    it("is recognized by its address", () => {
        assert.deepEqual([successors("192.0.2.21"), successors("192.0.2.22")], [["w2 gets the address of w1"], []]);
    });

    it("is recognized by a resource that changes, but not by one that stays or that a staying host comes from", () => {
        const records = {
            m1: { sources: ["bastion"] },
            w0: { sources: ["server"] },
            w1: { sources: ["bastion", "key", "server"] },
        };
        const changing = (...changedSources) => successors("192.0.2.22", records, { changedSources });
        assert.deepEqual([changing("server"), changing("bastion"), changing()], [[ofServer], [], []]);
    });

    it("is recognized in a record of version 0.4.0", () => {
        const machine = { resources: "new", resourcesBefore: "old", changedSources: ["server"] };
        assert.deepEqual(successors("192.0.2.22", { w1: { resources: "old" } }, machine), [ofServer]);
        assert.deepEqual(successors("192.0.2.22", { w1: { resources: "old" }, m1: { resources: "old" } }, machine), []);
    });
});

describe("nodes that leave", () => {
    it("take only bound volumes with them that no other node can use", () => {
        const count = (list) => volumesOn(["w1", "w2"], list).length;
        assert.deepEqual([volumeList(["w1"]), volumeList(["w1"], ["w2"])].map(count), [1, 1]);
        const others = [
            volumeList(),
            volumeList(["w1", "w3"]),
            volumeList(["w1"], ["w3"]),
            volumeList(["w1"]).replace("Bound", "Released"),
        ];
        assert.deepEqual(others.map(count), [0, 0, 0, 0]);
    });

    it("cannot be all masters if the version changes, but a default may be written out", () => {
        const config = smallCluster({ masters: [{ name: "m9", host: "192.0.2.19" }], encryption: {} });
        const check = (changes, ...machines) =>
            checkMasterReplacement(
                planCluster(smallCluster(changes)),
                smallCluster(changes),
                {
                    ...previousWith(["m9"]),
                    applied: { config, secrets: [] },
                },
                machines,
            );
        assert.match(check({ encryption: { generation: 1 } }).join(), /All masters are replaced/);
        assert.throws(() => check({ encryption: {} }, changed("lb")), /every load balancer gets a new disk/);
        assert.throws(() => check({ kubernetesVersion: "1.37.9" }), /kubernetesVersion: changes while all masters/);
    });

    it("are refused if a separate load balancer leaves with a master", () => {
        const leave = (hosts: string[], balancer: string) => {
            const previous = previousWith(hosts);
            previous.hosts.set(balancer, { name: balancer, role: "load-balancer" });
            refuseLeavingTogether(planCluster(smallCluster()), previous);
        };
        assert.throws(() => leave(["m1", "m9"], "lb9"), /lb9 would go on forwarding to m9/);
        assert.doesNotThrow(() => leave(["m1", "m9"], "m9-lb"));
        assert.doesNotThrow(() => leave(["m1", "w9"], "lb9"));
    });
});

describe("clientAccess", () => {
    it("is in the exported kubeconfig and the provider, and reaches no host", async () => {
        const clientAccess = { endpoint: "outside.test:443", proxyUrl: "socks5://127.0.0.1:1080" };
        const resources = await register(["c", smallCluster({ clientAccess })]);
        const { cluster } = JSON.parse(await resolved(registeredClusters()[0].kubeconfig)).clusters[0];
        assert.deepEqual(
            [cluster.server, cluster["tls-server-name"], cluster["proxy-url"]],
            ["https://outside.test:443", "kubernetes", clientAccess.proxyUrl],
        );
        const users = resources.filter(({ inputs }) => JSON.stringify(inputs).includes("outside.test"));
        assert.deepEqual(
            users.map(({ type }) => type),
            ["pulumi:providers:kubernetes"],
        );
    });
});

describe("a load balancer on a master", () => {
    const { booted } = Machine.prototype;
    after(() => Object.assign(Machine.prototype, { booted }));

    it("waits until the machine has booted", async () => {
        const waiting = [];
        Machine.prototype.booted = async (parent) => void waiting.push(parent);
        const masters = smallCluster().masters.map((host) => ({ ...host, instance: "a" }));
        await register(["c", { ...pairCluster(), masters, loadBalancers: undefined }]);
        const balancers = Object.values(registeredClusters()[0].loadBalancers);
        assert.deepEqual(
            balancers.map((one) => waiting.includes(one)),
            [true, true, true],
        );
    });
});
