import { strict as assert } from "node:assert";
import { hostKey, smallCluster } from "../../support/configs/examples";
import { type Registered, register } from "../../support/engine/register";
import { recordOf } from "../../support/records";

const hosts = (prefix: string, first: number) =>
    [1, 2, 3, 4, 5].map((number) => ({ name: `${prefix}${number}`, host: `192.0.2.${first + number}`, hostKey }));
const masters = hosts("m", 10);
const members = hosts("e", 30);
const resourcesOfMaster = (name: string) =>
    ["", "-host", "-join", "-node", "-record", "-stage"].map((end) => `c-${name}${end}`);

describe("components on Pulumi's mocks", () => {
    let three: Registered[];
    let five: Registered[];
    before(async () => {
        three = await register(["c", { ...smallCluster({ masters }), masterCount: 3 }]);
        five = await register(["c", { ...smallCluster({ masters }), masterCount: 5 }]);
    });

    it("create a cluster with one initialization, and the first masterCount masters as backends", () => {
        assert.deepEqual(namesOf(three, "FirstMaster"), ["c-first-master"]);
        assert.deepEqual(namesOf(three, "JoiningMaster"), ["c-m1", "c-m2", "c-m3"]);
        assert.deepEqual(namesOf(three, "LoadBalancer"), ["c-lb"]);
        assert.deepEqual(creating(three, "found"), ["c-first-master-found"]);
        assert.deepEqual(backends(three), ["192.0.2.11", "192.0.2.12", "192.0.2.13"]);
    });

    it("grow by the new masters' resources and backends only", () => {
        assert.deepEqual(onlyIn(five, three), ["m4", "m5"].flatMap(resourcesOfMaster));
        assert.deepEqual(onlyIn(three, five), []);
        assert.deepEqual(backends(five), [...backends(three), "192.0.2.14", "192.0.2.15"]);
        for (const name of ["c-m1-host", "c-m1-node", "c-w1-host", "c-w1-node"]) {
            assert.deepEqual(inputsOf(five, name), inputsOf(three, name), name);
        }
    });

    it("shrink by the first master, which leaves and is reset, without a second initialization", async () => {
        const four = await register(["c", smallCluster({ masters: masters.slice(1) })]);
        assert.deepEqual(onlyIn(five, four), resourcesOfMaster("m1"));
        assert.deepEqual(onlyIn(four, five), []);
        assert.deepEqual(backends(four), backends(five).slice(1));
        const { role, login, lost } = recordOf(five, "c-m1-record");
        assert.deepEqual([role, login.connection.host, lost], ["master", "192.0.2.11", undefined]);
        assert.equal(inputsOf(four, "c-first-master-found").update, undefined);
    });

    describe("with external etcd", () => {
        const withMembers = (count: number) =>
            register(["c", smallCluster({ etcd: { topology: "external", hosts: members.slice(0, count) } })]);
        let small: Registered[];
        before(async () => {
            small = await withMembers(3);
        });

        it("initialize etcd once, and point the API servers to all members", () => {
            assert.deepEqual(namesOf(small, "ExternalEtcd"), ["c-etcd"]);
            assert.deepEqual(namesOf(small, "EtcdMember"), ["c-e1", "c-e2", "c-e3"]);
            assert.deepEqual(creating(small, "found-etcd"), ["c-etcd-found"]);
            assert.deepEqual(etcdEndpoints(small), ["192.0.2.31", "192.0.2.32", "192.0.2.33"]);
        });

        it("grow by the new members' resources and endpoints only", async () => {
            const large = await withMembers(5);
            assert.deepEqual([...new Set(onlyIn(large, small).map((name) => name.split("-")[1]))], ["e4", "e5"]);
            assert.deepEqual(onlyIn(small, large), []);
            assert.deepEqual(etcdEndpoints(large), [...etcdEndpoints(small), "192.0.2.34", "192.0.2.35"]);
        });
    });
});

const sortedNames = (resources: Registered[]) => resources.map(({ name }) => name).sort();

function namesOf(resources: Registered[], component: string) {
    return sortedNames(resources.filter(({ type }) => type === `kubeadm:index:${component}`));
}

function creating(resources: Registered[], step: string) {
    return sortedNames(resources.filter(({ inputs }) => `${inputs.create}`.endsWith(`/step ${step}`)));
}

function onlyIn(resources: Registered[], others: Registered[]) {
    return sortedNames(
        resources.filter((one) => !others.some(({ type, name }) => type === one.type && name === one.name)),
    );
}

function inputsOf(resources: Registered[], name: string) {
    const resource = resources.find((one) => one.name === name);
    assert.ok(resource, `${name} is not registered`);
    return resource.inputs;
}

function backends(resources: Registered[]) {
    return addressesIn(inputsOf(resources, "c-lb-back-ends").stdin, /server ([\d.]+):6443/g);
}

function etcdEndpoints(resources: Registered[]) {
    return addressesIn(inputsOf(resources, "c-m2-etcd-endpoints").stdin, /https:\/\/([\d.]+):2379/g);
}

function addressesIn(stdin: unknown, pattern: RegExp) {
    return [...new Set([...JSON.stringify(stdin).matchAll(pattern)].map(([, address]) => address))];
}
