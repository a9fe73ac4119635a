import { strict as assert } from "node:assert";
import { findingsOf, waitForChangedHosts } from "../../../components/cluster/phases/waitForChangedHosts";
import { HostRunner, NotReached } from "../../../components/ssh/hostRunner";
import { UnusableKey } from "../../../components/ssh/loginKey";
import { planCluster } from "../../../config/clusterPlan";
import { hostKey, smallCluster } from "../../support/configs/examples";

describe("the last check of a run", () => {
    const original = { run: HostRunner.prototype.run, now: Date.now, log: console.log, warn: console.warn };
    afterEach(() => {
        HostRunner.prototype.run = original.run;
        Date.now = original.now;
        Object.assign(console, { log: original.log, warn: original.warn });
    });

    const joined = "fact\tmembership\tjoined\n";
    const node = (name: string, ready = "Ready") => `node\t${name}\tv1.37.2\t\t\t\t${ready}\n`;
    const withoutNetwork = (name: string) => `${node(name, "")}node-detail\t${name}\t\t"runtime network not ready"\n`;
    const master = (...nodes: string[]) => `${joined}fact\tapi-server\t200\n${nodes.join("")}fact\tnodes\tlisted\n`;

    /**
     * Checks a run with `cni: none`. The time to wait is over after the first answer.
     * @param reports by host. The others end the command without one
     */
    function check(
        reports: Record<string, string>,
        {
            mustWork = ["w3"],
            leaving = [] as string[],
            drained = false,
            isExcluded = false,
            steps = [],
            isRecorded = true,
        },
    ) {
        const workers = [{ name: "w3", host: "192.0.2.23", hostKey, drained }];
        const plan = planCluster(smallCluster({ workers, network: { cni: "none" } }));
        const former = ["m1", "m2", "m3", ...leaving];
        const previous = {
            joined: new Set(former),
            hosts: new Map(former.map((name) => [name, { name, role: name[0] === "m" ? "master" : "worker" }])),
        };
        let skipped = 0;
        Date.now = () => original.now() + skipped;
        HostRunner.prototype.run = async ({ host }) => {
            skipped += 301_000;
            if (reports.all === "refuse") {
                throw new NotReached("refused", { cause: new UnusableKey() });
            }
            return reports[host] ?? "";
        };
        Object.assign(console, { log() {}, warn() {} }); // where Pulumi writes without an engine
        const login = (host: string) => ({ connection: { host }, elevation: { how: "root" } });
        const recorded = { hosts: [{ name: "w3", steps, isExcluded }], mustWork, record: { isRecorded } };
        const inputs = { access: { login } };
        const done = waitForChangedHosts({
            plan,
            inputs,
            previous,
            of: ({ name }) => (name === "freeLostClaims" ? [] : { recorded }),
        });
        return done.finally(() => Object.assign(console, { log: original.log, warn: original.warn }));
    }

    it("fails if no master gives a report", async () => {
        await assert.rejects(check({ w3: joined }, {}), /in vain for a master that lists the Nodes/);
        await assert.rejects(check({ w3: joined }, { mustWork: [] }), /in vain for the report of a master/);
    });

    it("fails if all hosts refuse its login", () => assert.rejects(check({ all: "refuse" }, {}), /allows no login/));

    it("needs no API server if the run has restarted nothing", () =>
        check({ w3: joined, m3: joined }, { mustWork: [] }));

    it("leaves the hosts of an unfinished run to the next one if it is not recorded, as a destroy", async () => {
        const reports = { m1: master(node("w3")), w3: joined };
        await assert.rejects(check(reports, { mustWork: ["lb"] }), /in vain for lb to work/);
        await check(reports, { mustWork: ["lb"], isRecorded: false });
    });

    it("does not wait for a host that is off, and whose steps are excluded", () => check({}, { isExcluded: true }));

    it("keeps the former nodes if their successor is off, and its step is excluded", async () => {
        const steps = [{ host: "w3", step: "node", resource: { update: "former" }, update: "new" }];
        await assert.rejects(check({ m2: joined }, { leaving: ["w1"], steps }), /w3 to .*, so no node was drained/);
    });

    it("keeps the former nodes until the Node of their successor is seen", async () => {
        const replacing = (m2: string) => check({ w3: joined, m2 }, { leaving: ["w1", "w2"] });
        await assert.rejects(replacing(""), /lists the Nodes, so no node was drained/);
        await assert.rejects(replacing(master(node("w1"))), /w3 to work, so no node was drained/);
        await assert.rejects(replacing(master(node("w1"), withoutNetwork("w3"))), /w3 to become Ready/);
        await replacing(master(node("w1"), node("w3")));
        await replacing(master(withoutNetwork("w1"), withoutNetwork("w3")));
    });

    it("keeps the former nodes until the cloud controller has initialized their successor", async () => {
        const tainted =
            "node\tw3\tv1.37.2\t\t\tnode.cloudprovider.kubernetes.io/uninitialized=true:NoSchedule\tReady\n";
        const reports = { w3: joined, m1: master(node("w1"), tainted) };
        await assert.rejects(check(reports, { leaving: ["w1"] }), /no node was drained.\nw3: no cloud controller has/);
        await check(reports, {});
    });

    it("fails if a load balancer or a master that must work gives no report", async () => {
        const m1 = master(node("m1"), node("m2"));
        await assert.rejects(check({ m1 }, { mustWork: ["lb"] }), /in vain for lb to work/);
        await assert.rejects(check({ m1 }, { mustWork: ["m2"] }), /in vain for m2 to work/);
    });

    it("accepts a Ready Node in place of a worker's report", () => check({ m1: master(node("w3")) }, {}));

    it("only warns of a node that lacks the user's network, or is drained", async () => {
        await check({ w3: joined, m1: master(node("m1"), withoutNetwork("w3")) }, {});
        const reports = { w3: joined, m1: master(node("w3", "")) };
        await check(reports, { drained: true });
        await assert.rejects(check(reports, {}), /w3 to become Ready/);
    });
});

describe("the findings at the end of a run", () => {
    const balancer = (name, hasVirtualIp) => ({
        name,
        role: "load-balancer",
        membership: "joined",
        loadBalancer: { hasVirtualIp, backends: [], down: [], forwards: true },
        stoppedUnits: [],
        disabledUnits: [],
        faults: [],
        differences: [],
    });
    const ofCluster = (hosts, leaving) =>
        findingsOf({ virtualIp: "192.0.2.100", hosts, unknownNodes: [], unknownMembers: [] }, [leaving])
            .filter(({ name }) => name === "")
            .map(({ words }) => words);
    const lb1 = { name: "lb1", role: "load-balancer" };

    it("say that nobody has the virtual IP address, unless a load balancer leaves that may have it", () => {
        const hosts = [balancer("lb2", false)];
        assert.deepEqual(ofCluster(hosts, { name: "w1", role: "worker" }), [
            "no load balancer has the virtual IP address 192.0.2.100",
        ]);
        assert.deepEqual(ofCluster(hosts, lb1), []);
    });

    it("name two holders also if a load balancer leaves", () => {
        assert.deepEqual(ofCluster([balancer("lb2", true), balancer("lb3", true)], lb1), [
            "lb2 and lb3 have the virtual IP address 192.0.2.100",
        ]);
    });
});
