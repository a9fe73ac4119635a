import { strict as assert } from "node:assert";
import { defragment } from "../../../cli/defragment/defragment";
import { inWords } from "../../../cli/defragment/inWords";
import type { Outcome, StepRun } from "../../../cli/hostSteps";
import type { ClusterInState, HostInState } from "../../../cli/stack/clusterInState";

const mebibyte = 1024 ** 2;
const masters = ["m1", "m2", "m3"].map((name) => ({ name }) as HostInState);
const stacked: ClusterInState = { name: "prod", masters, etcdHosts: masters, workers: [], loadBalancers: [] };
const down = { failed: "connect EHOSTUNREACH" };

const measured = ({ leader = "no", full = "no", free = 1 } = {}): Outcome => ({
    stdout: `Welcome!\nsize=${90 * mebibyte} quota=${100 * mebibyte} free=${free} leader=${leader} full=${full}`,
});

describe("defragment", () => {
    let ran: string[];
    let said: string[];

    /** @param outcomes by "HOST STEP" or "STEP"; the others succeed */
    function run(outcomes: Record<string, Outcome>, cluster = stacked) {
        const usual: Record<string, Outcome> = {
            "measure-etcd": measured(),
            "compact-etcd": { stdout: "1234" },
            defragment: { stdout: `${10 * mebibyte}` },
            "clear-alarm": { stdout: "" },
            ...outcomes,
        };
        ran = [];
        said = [];
        const runStep = async ({ hosts, step, files = [], say }: StepRun): Promise<Map<string, Outcome>> => {
            ran.push([hosts.map(({ name }) => name), step, ...files.map(({ content }) => content)].join(" ").trim());
            say("free disk space, then run 'pulumi up' again");
            return new Map(hosts.map(({ name }) => [name, outcomes[`${name} ${step}`] ?? usual[step]]));
        };
        return defragment(cluster, { keepHistory: 60, runStep, say: (words) => said.push(words) });
    }

    it("takes the snapshot where there is most room, then one member at a time with the leader last", async () => {
        const result = await run({
            "m1 measure-etcd": measured({ leader: "yes" }),
            "m3 measure-etcd": measured({ free: 2 }),
        });
        assert.deepEqual(ran, [
            "m1,m2,m3 measure-etcd",
            "m3 compact-etcd HISTORY_SECONDS='60'",
            "m2 defragment REVISION='1234'",
            "m3 defragment REVISION='1234'",
            "m1 defragment REVISION='1234'",
            "m2 clear-alarm",
        ]);
        assert.match(inWords(result), /\nm1 +90 MiB +10 MiB +10 % of 100 MiB$/);
    });

    it("stops at the first step that fails, and advises itself instead of 'pulumi up'", async () => {
        await assert.rejects(
            run({ "m2 defragment": { failed: "no room" } }),
            /defragment did not succeed on m2: no room/,
        );
        assert.match(ran.at(-1) ?? "", /^m2 defragment/);
        assert.equal(said[0], "free disk space, then run the same command again");
    });

    it("refuses while a host is down", async () => {
        await assert.rejects(run({ "m3 measure-etcd": down }), /Nothing was defragmented.*\nm3: connect EHOSTUNREACH/);
        assert.equal(ran.length, 1);
    });

    it("goes on without that host if etcd is full, and names it", async () => {
        const result = await run({ "measure-etcd": measured({ full: "yes" }), "m3 measure-etcd": down });
        assert.equal(ran.at(-1), "m1 clear-alarm");
        assert.match(inWords(result), /\nm2 .*\nm3 was not defragmented: connect EHOSTUNREACH/);
    });

    it("still reports the members if the alarm stays", async () => {
        const result = await run({ "clear-alarm": { failed: "a member has no room" } });
        assert.match(inWords(result), /\nm3 .*\nThe step clear-alarm did not succeed on m1: a member has no room$/);
    });

    it("leaves out hosts that have not joined", async () => {
        const { members, skipped } = await run({ "m2 measure-etcd": { stdout: "" } });
        assert.deepEqual([members.map(({ name }) => name), skipped], [["m1", "m3"], []]);
        await assert.rejects(run({ "measure-etcd": { stdout: "" } }), /No host of this cluster has an etcd member/);
    });

    it("says if the data itself nearly fills the quota", async () => {
        const result = await run({ defragment: { stdout: `${80 * mebibyte}` } });
        assert.match(inWords(result), /The data itself nearly fills the quota\. Raise it/);
    });

    it("refuses an etcd that the user manages", async () => {
        await assert.rejects(run({}, { ...stacked, hasExternalEtcd: true }), /your own etcd/);
        assert.deepEqual(ran, []);
    });
});
