import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { judgePlan } from "../../cli/checkPlan/judgement";
import { useMachines } from "../support/engine/machines";
import { StandInCluster } from "../support/engine/standInCluster";
import { volumeList } from "../support/volumes";

describe("machines in the same program @long", function () {
    this.timeout(300_000);
    this.bail(true);

    const runner = process.env.RUNNER ?? "command";
    let cluster: StandInCluster;
    let changeMachines: ReturnType<typeof useMachines>;
    let settings = {};

    before(async () => {
        cluster = await StandInCluster.start("machines");
        const wipe = (what) => `rm -f $ADDRESS && echo "\${ADDRESS##*.} ${what}" >>ran`;
        changeMachines = useMachines(cluster.stack, {
            create: wipe("created"),
            update: wipe("rebuilt"),
            delete: wipe("deleted"),
        });
        cluster.hosts.runWith(`bash ${join(__dirname, "../support/engine/hostWithDisk.sh")} ${cluster.stack.folder}`);
        write("failing", "");
        write("volumes", volumeList(["w1"], ["w2"]));
        changeMachines({});
        change({ ...cluster.config({}, ["m1"]), runner, protect: false });
        up();
    });
    after(() => cluster?.remove());

    it("warns of a new image, and fails for as long as the node is gone", () => {
        changeMachines({ lb: "b", m1: "b" });
        const { words } = judgePlan(cluster.stack.planFile(), {});
        assert.match(words, /\*\*Warning:\*\* lb, m1: a resource that the host comes from changes/);
        assert.match(words, /Kubernetes \S+ at \[unknown\], with 1 master/);
        up(/m1 has lost its node: its machine has a new disk/);
        changeMachines({ m1: "a" });
        assert.doesNotMatch(up(/m1 has lost its node/).ran, /join|found/);
        write("127.0.0.11", "");
        up();
    });

    it("keeps the machine of a master whose provider deletes first, also without a preview", () => {
        changeMachines({ m1: "b" }, { replacement: "deletes first" });
        assert.equal(up(/This run would delete the machine of m1/).ran, "");
        const preview = cluster.stack.pulumi(["preview"]);
        assert.ok(preview.status !== 0 && /The machine of m1 \(m1\) is replaced/.test(preview.output), preview.output);
    });

    it("keeps it if the program drops it", () => {
        changeMachines({ m1: "a" }, { resources: { m1: null } });
        assert.equal(up(/The machine of m1 \(m1\) is replaced, or the host no longer comes from/).ran, "");
    });

    it("keeps it if its provider creates first, and has a way back", () => {
        changeMachines({ m1: "b" }, { replacement: "creates first", resources: {} });
        const before = machineOfM1();
        assert.equal(up(/The machine of m1 \(m1\) is replaced/).ran, "11 created\n");
        changeMachines({ m1: "a" });
        assert.equal(up(/The machine of m1 \(m1\) is replaced/).ran, "11 created\n");
        const script = join(__dirname, "../../examples/machines/keep-old-machines.js");
        const input = cluster.stack.export();
        cluster.stack.import(execFileSync("node", [script], { input, encoding: "utf8", stdio: "pipe" }));
        assert.equal(up().ran, "11 deleted\n11 deleted\n");
        assert.deepEqual(machineOfM1(), before);
        write("127.0.0.11", ""); // all three machines had the same stand-in for their disks
    });

    for (const [replacement, image] of [
        ["deletes first", "b"],
        ["creates first", "a"],
    ] as const) {
        it(`does the same for a worker whose provider ${replacement}`, () => {
            changeMachines({ w1: image }, { replacement });
            const { output, ran } = up(/w1 has lost its node.*set lost: true on w1/);
            assert.match(output, /w1: a resource that the host comes from changes/);
            assert.doesNotMatch(ran, /join|leave|reset/);
            write("127.0.0.21", "");
        });
    }

    it("only records the first 'instance', and then opens no connection", () => {
        up(); // deletes the former machine, which has the same stand-in for its disk
        write("127.0.0.21", "");
        changeMachines({}, { withInstance: true, replacement: undefined });
        assert.equal(up().ran, "");
        const connections = cluster.hosts.connections();
        assert.doesNotMatch(up().output, /docs\/own-program|updated/);
        assert.equal(cluster.hosts.connections(), connections);
    });

    it("sets a worker and a load balancer up again whose machines are deleted first, also after a failure", () => {
        changeMachines({ lb: "c", w1: "b" }, { replacement: "deletes first" });
        change({ allowLossOf: ["lb"] });
        assert.match(cluster.stack.pulumi(["preview"]).output, /w1 would get a new disk .* add w1 to allowLossOf/);
        change({ allowLossOf: ["lb", "w1"] });
        const { words } = judgePlan(cluster.stack.planFile(), {});
        assert.match(words, /lb is set up again.*w1 is set up again.*w1: .* not drained, loses its local volumes/s);
        assert.doesNotMatch(words, /new address/);
        const ran = upFailingAt("21 join").ran + up().ran;
        assert.match(ran, /21 deleted.*21 created.*10 install-load-balancer.*11 forget.*21 prepare.*21 join/s);
        assert.equal(ran.match(/10 back-ends|11 forget/g).length, 2, ran);
        assert.doesNotMatch(ran, /leave|reset|release|remove/);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("lets a worker leave from its former machine if that still ran, and the new one has got a new name", () => {
        changeMachines({ w1: "c" }, { replacement: "creates first" });
        change({ allowLossOf: undefined, workers: [{ ...cluster.config().workers[0], host: "127.0.0.29" }] });
        const refused = upFailingAt("11 forget").ran;
        change(cluster.config({}, ["m1", "m2", "m3"], ["w2"]));
        const ran = refused + up().ran;
        assert.match(ran, /22 join.*21 leave.*21 reset.*21 deleted/s);
        assert.deepEqual(ran.match(/^29 .*/gm), ["29 created", "29 deleted"]);
    });

    it("replaces three masters and a worker, after an interruption and the consent to lose a volume", () => {
        write("volumes", volumeList(["w2"]));
        change(cluster.config({}, ["m4", "m5", "m6"], ["w3"]));
        const interrupted = upFailingAt("16 join");
        assert.match(interrupted.output, /their local snapshots go with them/);
        const before =
            interrupted.ran + up(/With w2, the cluster loses the local volume store of the claim shop\/data/).ran;
        assert.doesNotMatch(before, /leave|release|deleted/);
        change({ allowLossOf: ["w2"] });
        const ran = before + up().ran;
        for (const old of [11, 12, 13]) {
            assert.match(
                ran,
                new RegExp(`16 join.*10 back-ends.*14 snapshot.*${old} leave.*${old} reset.*${old} deleted`, "s"),
            );
        }
        assert.match(ran, /14 snapshot.*22 leave.*22 reset.*22 deleted/s);
        assert.doesNotMatch(ran, /found/);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("keeps the old worker and its machine with --continue-on-error, if a resource after the cluster fails", () => {
        change({ workers: cluster.config({}, [], ["w2"]).workers });
        changeMachines({}, { withFailingApplication: true });
        const { ran, output } = up(/has failed, so no host leaves/, "--continue-on-error");
        assert.doesNotMatch(ran, /leave|release|reset|deleted/);
        assert.doesNotMatch(output, /integrity/);
    });

    it("is destroyed, each host before its machine, also by a second run when some machines are gone", () => {
        write("ran", "");
        write("failing", "14 reset");
        const first = cluster.stack.pulumi([
            "destroy",
            "--run-program",
            "--continue-on-error",
            "--yes",
            "--skip-preview",
        ]);
        assert.match(read("ran"), /15 reset.*15 deleted/s, first.output);
        assert.doesNotMatch(read("ran"), /14 deleted/);
        write("ran", "");
        write("failing", "");
        cluster.stack.destroyOrThrow();
        assert.match(read("ran"), /14 reset.*14 deleted/s);
    });

    function machineOfM1(): string[] {
        const { resources } = JSON.parse(cluster.stack.export()).deployment;
        return resources.filter(({ urn }) => urn.endsWith("::m1")).map(({ id }) => id);
    }

    function change(changes) {
        settings = { ...settings, ...changes };
        cluster.configure(cluster.config(settings));
    }

    /** Returns what ran, as lines with the last number of the address: "11 join". */
    function up(error?: RegExp, ...options: string[]) {
        write("ran", "");
        const { status, output } = cluster.stack.up(...options);
        assert.ok(error ? status !== 0 && error.test(output) : status === 0, output);
        assert.doesNotMatch(output, /^ +at \w+ \(/m);
        return { output, ran: read("ran") };
    }

    function upFailingAt(step) {
        write("failing", step);
        const run = up(/status 1/);
        assert.doesNotMatch(run.output, /o host leaves/);
        write("failing", "");
        return run;
    }

    const write = (name, text) => writeFileSync(join(cluster.stack.folder, name), text);
    const read = (name) => readFileSync(join(cluster.stack.folder, name), "utf8");
});
