import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { judgePlan } from "../../../cli/checkPlan/judgement";
import { latestRound, type Progress } from "../../../components/cluster/maintenanceProgress";
import { maintenanceInWords } from "../../../components/cluster/plan/maintenanceInWords";
import { maintenanceOrder } from "../../../components/cluster/plan/maintenanceOrder";
import { clusterType } from "../../../components/pulumi/clusterTypes";
import { revealed } from "../../../components/pulumi/markedSecrets";
import { nameInUrn } from "../../../components/pulumi/nameInUrn";
import { masterType } from "../../../components/pulumi/nodeTypes";
import { hostStepType } from "../../../components/pulumi/pluginTypes";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { maintenance } from "../../../config/schema/maintenance";
import { hostKey, smallCluster } from "../../support/configs/examples";
import { type Registered, register } from "../../support/engine/register";

const host = (name: string, number: number, more = {}) => ({ name, host: `192.0.2.${number}`, hostKey, ...more });
const virtualIp = { address: "192.0.2.100" };
const pair = { loadBalancer: undefined, loadBalancers: [host("lb2", 9), host("lb1", 8)], virtualIp };
const onMasters = { loadBalancer: undefined, virtualIp };
const workers = [host("w3", 23), host("w1", 21), host("w2", 22)];
const etcdOf = (count: number): Partial<ClusterConfig> => ({
    etcd: { topology: "external", hosts: [host("e1", 31), host("e2", 32), host("e3", 33)].slice(0, count) },
});

describe("order of a round of maintenance", () => {
    const order = (changes: Partial<ClusterConfig>) =>
        maintenanceOrder(planCluster(smallCluster(changes))).map(({ hosts, size }) => {
            const names = hosts.map(({ name, loadBalancer }) => `${name}${loadBalancer ? "*" : ""}`);
            return `${names.join(" ")} / ${size}`;
        });

    it("is etcd, masters, workers in batches, load balancers, each by name", () => {
        assert.deepEqual(order({ ...pair, ...etcdOf(3), workers, upgrade: { maxUnavailable: 2 } }), [
            "e1 e2 e3 / 1",
            "m1 m2 m3 / 1",
            "w1 w2 w3 / 2",
            "lb1* lb2* / 1",
        ]);
    });

    it("gives a node with a load balancer one turn, and never in a batch", () => {
        assert.deepEqual(order(onMasters), ["m1* m2* m3* / 1", "w1 / 1"]);
        const loadBalancers = [host("lb1", 21), host("lb2", 22)];
        assert.deepEqual(order({ ...pair, loadBalancers, workers, upgrade: { maxUnavailable: 3 } }).slice(1), [
            "w3 / 3",
            "w1* w2* / 1",
        ]);
    });

    it("leaves out lost hosts", () => {
        const lost = { lost: true };
        const changes = { loadBalancers: [host("lb1", 8, lost), host("lb2", 9)], workers: [host("w1", 21, lost)] };
        assert.deepEqual(order({ ...pair, ...changes }), ["m1 m2 m3 / 1", "lb2* / 1"]);
    });
});

describe("resources of a round of maintenance", () => {
    const upgrade = { maxUnavailable: 2, before: "echo ran", after: "exit 3" };
    let resources: Registered[];
    before(async () => {
        resources = await register(["c", smallCluster({ ...pair, workers, upgrade, maintenance: { generation: 2 } })]);
    });
    const named = (name: string) => resources.find((one) => one.name === `c-${name}`) as Registered;
    const inputsOf = (name: string) => revealed(named(name).inputs) as Registered["inputs"];
    const waitsFor = (name: string) => named(name).dependencies.map((urn) => nameInUrn(urn).slice(2));
    const inRound = (name: string) => waitsFor(name).filter((other) => /patch$|resume$|^maintenance/.test(other));

    it("begin after all other steps, and wait for the previous host and its gate", () => {
        for (const step of ["w3-node", "w3-join", "lb2-back-ends", "kubeadm-addons", "maintenance-before"]) {
            assert.ok(waitsFor("m1-patch").includes(step), step);
        }
        assert.deepEqual(inRound("m1-resume"), ["m1-patch"]);
        const previous = { m2: ["m1"], w1: ["m3"], w2: ["m3"], w3: ["w1"], lb1: ["w2", "w3"] };
        for (const [name, hosts] of Object.entries(previous)) {
            const expected = hosts.flatMap((one) => [`${one}-resume`, `maintenance-after-${one}`]);
            assert.deepEqual(inRound(`${name}-patch`).sort(), expected.sort());
        }
        assert.deepEqual(inRound("lb2-patch"), ["lb1-resume"]);
    });

    it("wait longer for a host that reboots, and tell new hosts the generation", () => {
        assert.equal(inputsOf("w1-resume").connection.dialErrorLimit, 130);
        assert.match(inputsOf("w1-join").create, /step join 2$/);
        assert.match(inputsOf("first-master-found").create, /step found 2$/);
        assert.match(inputsOf("lb1-first-back-end").create, /step first-back-end 2$/);
    });

    it("run the user's commands once for each generation", () => {
        const gate = (name: string, previous: string) => {
            const { create, environment } = inputsOf(name);
            const round = { UPGRADE: "1.37.2 1.37.2", MAINTENANCE_GENERATION: "2", PULUMI_COMMAND_STDOUT: previous };
            const env = { PATH: process.env.PATH, ...environment, ...round };
            const { status, stdout, stderr } = spawnSync("sh", ["-c", create], { env, input: "", encoding: "utf8" });
            return `${status} ${stdout} ${stderr}`;
        };
        assert.equal(inputsOf("maintenance-before").environment.UPGRADE, ""); // the cluster is new
        assert.equal(gate("maintenance-before", "1"), "0 2 ran\n");
        assert.equal(gate("maintenance-before", "2"), "0 2 ");
        assert.match(gate("maintenance-after-w1", ""), /^1 .*failed for w1 \(status 3\), so no other host is patched/);
    });
});

describe("preview of a round of maintenance", () => {
    const all = ["e1", "e2", "e3", "m1", "m2", "m3", "w1", "w2", "w3", "lb", "lb1", "lb2"];
    const stateOf = (joined: string[], resumed: Record<string, string> = {}, others = {}): Progress => {
        const joins = joined.flatMap((name) =>
            ["join", "join-etcd", "back-ends"].map((step) => [`${name}-${step}`, ""]),
        );
        const turns = Object.entries(resumed).map(([name, report]) => [`${name}-resume`, report]);
        const reports = { ...Object.fromEntries([...joins, ...turns]), ...others };
        return { reports: new Map(Object.entries(reports)) };
    };
    const everywhere = (report: string) => Object.fromEntries(all.map((name) => [name, report]));
    const words = (changes: Partial<ClusterConfig>, state = stateOf(all), settings = {}) =>
        maintenanceInWords(
            planCluster(smallCluster(changes)),
            maintenance.parse({ generation: 2, ...settings }),
            state,
        );
    const warnings = (changes: Partial<ClusterConfig>) => words(changes)?.warnings.map((one) => one.split(":")[0]);

    it("says what happens, and in which order", () => {
        assert.deepEqual(words({ ...pair, workers, upgrade: { maxUnavailable: 2 } }), {
            round: "Maintenance round 2 upgrades the packages of hosts, and reboots each host that needs it: m1, m2, m3 (one at a time); then w1, w2, w3 (2 at a time); then lb1, lb2 (one at a time).",
            warnings: [],
        });
    });

    it("names only the hosts that are left, and no new ones", () => {
        const state = stateOf(["m1", "m2", "m3", "lb"], { m1: "2 patched", m2: "2 joined", m3: "1 patched" });
        assert.equal(
            words({}, state, { packages: "none", reboot: "always" })?.round,
            "Maintenance round 2 reboots each host: m3; then lb.",
        );
    });

    it("says nothing for a new cluster, a finished round or a lower generation", () => {
        assert.equal(words({}, stateOf([])), undefined);
        assert.equal(words({}, stateOf(all, everywhere("2 patched"))), undefined);
        assert.equal(words({}, stateOf(all, everywhere("3 patched"))), undefined);
        assert.equal(words({}, stateOf(all), { generation: 0 }), undefined);
    });

    it("warns of each outage", () => {
        const [m1, m2] = smallCluster().masters;
        const fewMembers = "etcd has fewer than three members";
        assert.deepEqual(words({})?.warnings, [
            "lb is the only load balancer: the API is unreachable while it reboots or restarts nginx. Pods on other hosts continue to run.",
        ]);
        const oneLost = [host("lb1", 8, { lost: true }), host("lb2", 9)];
        assert.deepEqual(warnings({ ...pair, loadBalancers: oneLost }), ["lb2 is the only load balancer"]);
        assert.deepEqual(warnings({ ...pair, virtualIp: undefined, endpoint: "api.example.com:6443" }), [
            "The load balancers have no virtualIp",
        ]);
        assert.deepEqual(warnings({ ...pair, masters: [m1] }), ["m1 is the only master"]);
        assert.deepEqual(warnings({ ...pair, masters: [m1, m2] }), [fewMembers]);
        assert.deepEqual(warnings({ ...pair, ...etcdOf(1) }), [fewMembers]);
        assert.deepEqual(warnings({ ...onMasters, ...etcdOf(3), masters: [m1, m2] }), []);
    });

    it("says nothing if the run that creates the cluster is repeated", () => {
        const reports = { "m1-join": "2 joined\n2035-01-01T00:00:00Z", "lb-first-back-end": "2 joined" };
        assert.equal(words({}, stateOf(["m1", "lb"], {}, reports)), undefined);
    });

    it("names the hosts that were left when the state was lost", () => {
        const found = words({}, { ...stateOf([]), recovered: { m1: 2, m2: 2, m3: 1, lb: 0 } });
        assert.match(found?.round ?? "", /: m3; then lb\.$/);
        assert.equal(found?.warnings.length, 1);
        assert.equal(words({}, { ...stateOf([]), recovered: { m1: 2, lb: 2 } }), undefined);
    });

    it("gives upgrade.before the same generation during a round, after it, and if it is taken back", () => {
        const hosts = maintenanceOrder(planCluster(smallCluster())).flatMap((group) => group.hosts);
        const ran = (report: string, last: string) => stateOf(all, everywhere(report), { "maintenance-before": last });
        assert.equal(latestRound(hosts, 2, ran("1 patched", "1")), 2);
        assert.equal(latestRound(hosts, 2, ran("2 patched", "2")), 2);
        assert.equal(latestRound(hosts, 1, ran("1 patched", "2")), 2);
        assert.equal(latestRound(hosts, 2, stateOf([])), 0);
        assert.equal(latestRound(hosts, 2, ran("2 joined", "")), 0);
    });

    it("passes check-plan", () => {
        const parent = `urn:pulumi:s::p::${clusterType}$${masterType}::c-m1`;
        const step = {
            op: "update",
            urn: `urn:pulumi:s::p::${clusterType}$${masterType}$${hostStepType}::c-m1-patch`,
            oldState: { parent, inputs: { update: "step patch 1" } },
            newState: { parent, inputs: { update: "step patch 2" } },
        };
        const judged = judgePlan(JSON.stringify({ steps: [step], changeSummary: {} }), {});
        assert.ok(judged.passes);
    });
});
