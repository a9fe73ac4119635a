import { strict as assert } from "node:assert";
import { mock } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { leave } from "../../../components/cluster/phases/leave";
import { HostRunner, NotReached } from "../../../components/ssh/hostRunner";
import { allScripts, hostScripts } from "../../../components/ssh/hostScripts";
import { RefusedLogin } from "../../../components/ssh/loginFailure";
import { type HostRecord, recordName } from "../../../components/state/hostRecord";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { hostKey, pairCluster, smallCluster } from "../../support/configs/examples";
import { register } from "../../support/engine/register";
import { recordsIn } from "../../support/records";
import { inputIn, trustedCasIn } from "../../support/steps/steps";

interface Situation {
    /** Default: m1, m2, m3, w1 and lb, without protection. */
    config?: Partial<ClusterConfig>;
    /** The IDs of the records that the program has registered. That of one which the engine has left out is empty. */
    registered?: Record<string, string>;
    /** The records of the last run. */
    former?: HostRecord[];
    mayRemove?: boolean;
    trustedCas?: string;
    /** Whether the state has the deletion guard. */
    isGuarded?: boolean;
    /** Names of the cluster's Nodes. */
    nodes?: string[];
}

const cluster = "c-id RESULT";

function recordOf(host: string, more: Partial<HostRecord> = {}): HostRecord {
    const role = ({ m: "master", w: "worker", e: "etcd", l: "load-balancer" } as const)[host[0]];
    return { cluster, host, role, login: { connection: { host }, elevation: { how: "root" } }, ...more };
}

function hookIn({ config, registered = {}, former = [], mayRemove = true, trustedCas, ...more }: Situation = {}) {
    const outputs = new Map(more.isGuarded ? [["deletion-guard", {}]] : []);
    const hook = leave({
        plan: planCluster(smallCluster({ protect: false, ...config })),
        records: { idOf: async (name) => registered[name] ?? "", has: (name) => name in registered },
        firstMaster: { id: { result: cluster } },
        previous: { outputs, records: new Map(former.map((one) => [recordName(one), one])) },
        anyMaster: { kubectl: async (args) => (more.nodes?.includes(args.split(" ")[2]) ? "node/one\n" : "") },
        work: { mayConnect: true },
        mayRemove,
        of: () => ({ pki: { clusterFile: { content: trustedCas } } }),
    } as never);
    return {
        deleteRecord: async (input: HostRecord) => hook({ id: "old", urn: "URN", oldInputs: { input } } as never),
        deleteGuard: async () => hook({ id: "guard", oldInputs: { delete: "step refuse-deletion" } } as never),
    };
}

describe("the hook that runs before a record is deleted", () => {
    let sent: { host: string; script: string; command: string; stdin: string }[];
    let answer: (script: string) => unknown;
    let mostAtOnce: number;
    let warnings: string[];
    const ran = () => sent.map(({ host, script }) => `${host}: ${script}`);
    const scripts = () => sent.map(({ script }) => script.split(" ")[0]);

    beforeEach(() => {
        let running = 0;
        sent = [];
        answer = () => {};
        mostAtOnce = 0;
        warnings = [];
        mock.method(pulumi.log, "warn", async (message: string) => void warnings.push(message));
        mock.method(HostRunner.prototype, "run", async ({ host }, command, stdin) => {
            const script = /\/step ([^']+)'$/.exec(command)[1];
            sent.push({ host, script, command, stdin });
            mostAtOnce = Math.max(mostAtOnce, ++running);
            try {
                return (await answer(script)) ?? "";
            } finally {
                running--;
            }
        });
    });
    afterEach(() => mock.restoreAll());

    describe("in a removal", () => {
        for (const [host, expected] of Object.entries({
            m4: ["leave", "reset"],
            w2: ["leave", "reset"],
            e4: ["leave-etcd", "reset"],
            lb2: ["remove-load-balancer"],
        })) {
            it(`runs ${expected.join(" and ")} on ${host}, with consent in its name`, async () => {
                await hookIn({ config: { protect: true } }).deleteRecord(recordOf(host));
                assert.deepEqual(
                    ran(),
                    expected.map((script) => `${host}: ${script} --confirmed=${host}`),
                );
            });
        }

        it("sends today's scripts, the cluster's id, its CAs and today's settings for the drain", async () => {
            await hookIn({ config: { drain: { timeoutSeconds: 77 } }, trustedCas: "CA\n" }).deleteRecord(
                recordOf("w2"),
            );
            const [archive, ...rest] = sent[0].stdin.split("\n");
            assert.equal(archive, await hostScripts(allScripts()));
            assert.deepEqual(rest.slice(0, 3), [
                `#cluster ${cluster}`,
                "#file 0644 /run/kubeadm-ha/cas-of-run.crt",
                "CA",
            ]);
            assert.ok(rest.includes("DRAIN_TIMEOUT=77"));
        });

        it("becomes root as the record says", async () => {
            const login = { connection: { host: "w2" }, elevation: { how: "password", password: "horse" } } as const;
            await hookIn().deleteRecord(recordOf("w2", { login }));
            assert.match(sent[0].command, /sudo -k -S/);
            assert.doesNotMatch(sent[0].command, /horse/);
            assert.ok(sent[0].stdin.startsWith("horse\nhorse\n\n"));
        });

        it("accepts the record of a state that has no cluster id", async () => {
            await hookIn().deleteRecord(recordOf("w2", { cluster: undefined }));
            assert.deepEqual(scripts(), ["leave", "reset"]);
            assert.ok(sent[0].stdin.includes(`\n#cluster ${cluster}\n`));
        });

        it("removes a host once if the state has its record twice", async () => {
            const { deleteRecord } = hookIn();
            await Promise.all([deleteRecord(recordOf("m4")), deleteRecord(recordOf("m4"))]);
            assert.deepEqual(scripts(), ["leave", "reset"]);
        });

        it("takes masters, etcd members and load balancers one at a time", async () => {
            answer = () => sleep(5);
            const hosts = ["m4", "m5", "e4", "lb2"];
            await Promise.all(hosts.map((host) => recordOf(host)).map(hookIn().deleteRecord));
            assert.equal(mostAtOnce, 1);
            assert.deepEqual(
                sent.map(({ host }) => host),
                ["m4", "m4", "m5", "m5", "e4", "e4", "lb2"],
            );
        });

        it("takes workers at the same time", async () => {
            answer = () => sleep(50);
            await Promise.all(["w2", "w3", "w4"].map((host) => recordOf(host)).map(hookIn().deleteRecord));
            assert.equal(mostAtOnce, 3);
        });

        it("does not wipe a host that could not leave", async () => {
            answer = () => assert.fail("etcd would lose its quorum");
            await assert.rejects(hookIn().deleteRecord(recordOf("m4")), { message: "m4: etcd would lose its quorum" });
            assert.deepEqual(scripts(), ["leave"]);
        });

        it("keeps the other masters if one could not leave", async () => {
            answer = () => assert.fail("the drain has failed");
            const [, second] = await Promise.allSettled([recordOf("m4"), recordOf("m5")].map(hookIn().deleteRecord));
            assert.match((second as PromiseRejectedResult).reason.message, /m5 is not changed/);
            assert.deepEqual(ran(), ["m4: leave --confirmed=m4"]);
        });

        it("fails if another host has the address, for as long as the Node exists", async () => {
            answer = () => "ignored\n";
            await assert.rejects(hookIn({ nodes: ["w2"] }).deleteRecord(recordOf("w2")), /still a Node.*'lost: true'/);
            await assert.doesNotReject(hookIn().deleteRecord(recordOf("w2")));
        });

        for (const [title, cause, advice] of [
            ["does not answer", new Error("connect ECONNREFUSED"), /give its entry 'lost: true'/],
            ["refuses the login", new RefusedLogin("refused"), /logs in as the last 'pulumi up' did/],
        ] as const) {
            it(`says what to do about a host that ${title}`, async () => {
                answer = () => Promise.reject(new NotReached("no login", { cause }));
                await assert.rejects(hookIn().deleteRecord(recordOf("w2")), advice);
                assert.deepEqual(scripts(), ["leave"]);
            });
        }
    });

    describe("for the record of a step", () => {
        const drain = (host: string) => recordOf(host, { step: "drain" });
        const peer = (host: string, lost?: boolean) => recordOf(host, { step: "peer", args: ["192.0.2.8"], lost });

        it("undoes the step on a host that stays", async () => {
            const { deleteRecord } = hookIn({ registered: { "w1-record": "old", "lb-record": "old" } });
            for (const record of [drain("w1"), recordOf("m1", { step: "store-snapshots" }), peer("lb")]) {
                await deleteRecord(record);
            }
            assert.deepEqual(ran(), [
                "w1: uncordon --confirmed=w1",
                "m1: forget-snapshot-store --confirmed=m1",
                "lb: remove-peer 192.0.2.8 --confirmed=lb",
            ]);
        });

        it("only hands the virtual IP address over on a host that leaves", async () => {
            const address = recordOf("lb2", { step: "virtual-ip", args: ["192.0.2.100", "6443"] });
            await Promise.all([drain("w2"), peer("lb2"), address].map(hookIn().deleteRecord));
            assert.deepEqual(ran(), ["lb2: leave-virtual-ip 192.0.2.100 6443 --confirmed=lb2"]);
        });

        it("still accepts a peer that was lost", async () => {
            await hookIn().deleteRecord(peer("lb", true));
            assert.deepEqual(ran(), []);
        });

        it("undoes nothing in a destroy", async () => {
            const { deleteGuard, deleteRecord } = hookIn();
            await deleteGuard();
            await Promise.all([drain("w1"), peer("lb"), recordOf("lb", { step: "virtual-ip" })].map(deleteRecord));
            assert.deepEqual(ran(), []);
        });
    });

    describe("in a destroy", () => {
        const hosts = ["m1", "w1", "e1", "lb"];
        const wipes = ["reset", "reset", "reset", "remove-load-balancer"];

        it("wipes all hosts at the same time, and none leaves first", async () => {
            answer = () => sleep(50);
            const { deleteGuard, deleteRecord } = hookIn({ mayRemove: false });
            await deleteGuard();
            await Promise.all(hosts.map((host) => deleteRecord(recordOf(host))));
            assert.deepEqual([scripts().sort(), mostAtOnce], [wipes.toSorted(), 4]);
        });

        it("says once that the summary does not apply, which a removal does not", async () => {
            await hookIn().deleteRecord(recordOf("w2"));
            assert.deepEqual(warnings, []);
            const { deleteGuard, deleteRecord } = hookIn({ mayRemove: false });
            await deleteGuard();
            await Promise.all(hosts.map((host) => deleteRecord(recordOf(host))));
            assert.equal(warnings.length, 1);
            assert.match(warnings[0], /^This is a destroy, which wipes the hosts\. Ignore the summary/);
        });

        it("wipes the registered hosts of a cluster that has no guard yet", async () => {
            await hookIn({ registered: { "m1-record": "old" }, mayRemove: false }).deleteRecord(recordOf("m1"));
            assert.deepEqual(ran(), ["m1: reset --confirmed=m1"]);
        });

        it("refuses a host while the guard stays, as with --target", async () => {
            const { deleteRecord } = hookIn({ registered: { "m1-record": "old" }, isGuarded: true, mayRemove: false });
            await assert.rejects(deleteRecord(recordOf("m1")), /only a part of the cluster is destroyed/);
            assert.deepEqual(ran(), []);
        });

        it("says how to forget a host that does not answer", async () => {
            answer = () => Promise.reject(new NotReached("no login", { cause: new Error("connect ECONNREFUSED") }));
            const { deleteRecord } = hookIn({ registered: { "lb-record": "old" } });
            await assert.rejects(deleteRecord(recordOf("lb")), /pulumi state delete 'URN'/);
        });

        it("refuses a protected cluster, with or without its guard", async () => {
            const { deleteGuard, deleteRecord } = hookIn({
                config: { protect: true },
                registered: { "m1-record": "old" },
            });
            await assert.rejects(deleteRecord(recordOf("m1")), /m1 is not changed, because the cluster is protected/);
            await deleteGuard();
            await assert.rejects(deleteRecord(recordOf("w2")), /w2 is not changed, because the cluster is protected/);
            assert.deepEqual(ran(), []);
        });
    });

    describe("connects to no host", () => {
        afterEach(() => assert.deepEqual(ran(), []));

        it("for a record that is replaced, even if the run has failed", async () => {
            const registered = { "m1-record": "new", "w1-drain-undo": "new" };
            const { deleteRecord } = hookIn({ config: { protect: true }, registered, mayRemove: false });
            await assert.doesNotReject(deleteRecord(recordOf("m1")));
            await assert.doesNotReject(deleteRecord(recordOf("w1", { step: "drain" })));
        });

        it("that was lost in the last run", async () => {
            const lost = recordOf("lb2", { lost: true, login: undefined });
            const { deleteRecord } = hookIn({ former: [lost] });
            await assert.doesNotReject(deleteRecord(lost));
            await assert.doesNotReject(deleteRecord(recordOf("lb2", { step: "virtual-ip" })));
        });

        it("that is lost in the configuration", async () => {
            const workers = [{ name: "w1", host: "192.0.2.21", hostKey, lost: true }];
            const { deleteGuard, deleteRecord } = hookIn({ config: { workers }, mayRemove: false });
            await assert.doesNotReject(deleteRecord(recordOf("w1", { step: "drain" })));
            await deleteGuard();
            await assert.doesNotReject(deleteRecord(recordOf("w1")));
        });

        it("unless the whole run has succeeded", async () => {
            const { deleteRecord } = hookIn({ mayRemove: false });
            await assert.rejects(deleteRecord(recordOf("w2")), /w2 is not changed, because steps of this run have/);
            await assert.rejects(deleteRecord(recordOf("w1", { step: "drain" })), /w1 is not changed/);
        });

        it("whose record the engine has left out", async () => {
            const { deleteRecord } = hookIn({ registered: { "w1-record": "" } });
            await assert.rejects(deleteRecord(recordOf("w1")), /without --target or --exclude/);
        });

        it("whose record is of another cluster, also in a destroy", async () => {
            const { deleteGuard, deleteRecord } = hookIn();
            const foreign = recordOf("w2", { cluster: "other" });
            await assert.rejects(deleteRecord(foreign), /its record is of another cluster/);
            await deleteGuard();
            await assert.rejects(deleteRecord(foreign), /its record is of another cluster/);
        });
    });

    it("sends for each record on the mocks what the step tests give the scripts", async () => {
        const workers = [{ name: "w1", host: "192.0.2.21", hostKey, drained: true }];
        const config = pairCluster({ workers, drain: { timeoutSeconds: 77 } });
        const resources = await register(["c", config]);
        const { deleteRecord } = hookIn({ config, trustedCas: trustedCasIn(resources) });
        await Promise.all([...recordsIn(resources).values()].map(deleteRecord));
        assert.deepEqual(
            new Set(scripts()),
            new Set(["leave", "reset", "uncordon", "remove-peer", "leave-virtual-ip", "remove-load-balancer"]),
        );
        for (const { host, script, stdin } of sent) {
            const [name, ...args] = script.split(" ");
            assert.deepEqual({ args, stdin: stdin.slice(stdin.indexOf("#")) }, inputIn(resources, config, host, name));
        }
    });
});
