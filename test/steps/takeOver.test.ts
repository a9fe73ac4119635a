import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Ownership, ownershipOf } from "../../cli/recover/ownership";
import { projectFolder } from "../../toolchain/projectState";
import { externalCa } from "../support/configs/examples";
import { assertConsistsOf, assertRefused } from "../support/steps/checks";
import type { Cluster } from "../support/steps/cluster";
import { versions } from "../support/steps/configs";
import { describeChange } from "../support/steps/describeChange";
import { afterSteps, oneMaster, onStacked, situation } from "../support/steps/situations";
import type { Step } from "../support/steps/steps";

const newId = "0a0a0a0a-0000-4000-8000-00000000000b";
/** As the mocks make it. */
const formerId = "ours-id RESULT";
const idFile = "var/lib/kubeadm-ha/cluster-id/node";

const step = (host: string, name: string, args: string[], stdin = "#last\n"): Step => ({
    host,
    name,
    input: async () => ({ args, stdin }),
});
const takeOver = (host: string, former = formerId, role = "node"): Step =>
    step(host, "take-over", [role, newId, former]);

const joined = afterSteps(oneMaster, onStacked("w1", "join"));
/** The first version leaves no id. */
const ofOldest = situation(joined, (cluster) => cluster.shell("m1", "rm -r /var/lib/kubeadm-ha/{cluster-id,format}"));

describeChange("take-over: a master", {
    given: joined,
    steps: [takeOver("m1")],
    check(cluster) {
        assert.equal(cluster.host("m1").read(idFile), `${newId}\n`);
        assertConsistsOf(cluster, ["m1"], ["m1", "w1"]);
    },
});

describe("a host that a new stack has taken over", function () {
    this.timeout(120_000);

    const taken = afterSteps(joined, [takeOver("m1")]);

    it("refuses the steps of the former stack", async () => {
        const cluster = await taken();
        for (const name of ["prepare", "maintain", "grant-access"]) {
            await assertRefused(cluster, onStacked("m1", name), /belongs to another cluster.*recover --state/s);
        }
    });

    it("ignores its deletes, also those of 0.1.0 and 0.2.0, which have the scripts in their first line", async () => {
        const cluster = await taken();
        const before = cluster.save();
        const stdin = `#cluster ${formerId}\n#last\n`;
        for (const one of [
            step("m1", "leave", [], stdin),
            step("m1", "reset", [], stdin),
            step("m1", "reset", ["--confirmed"], stdin),
            step("m1", "reset", ["--confirmed=m1"], stdin),
            step("m1", "reset", [], `H4sIAAAAAAAC\n${stdin}`),
        ]) {
            assert.match(await cluster.run(one), /is left unchanged/);
        }
        assert.deepEqual(cluster.changes(before), []);
    });

    it("refuses the deletes of a state without an id", async () => {
        const cluster = await ofOldest();
        await cluster.run(takeOver("m1", ""));
        for (const name of ["leave", "reset"]) {
            await assertRefused(cluster, [step("m1", name, [], "H4sIAAAAAAAC\n#last\n")], /nobody has confirmed this/);
        }
        assert.ok(cluster.host("m1").has("scripts/new"), "the scripts are not protected from that version");
    });

    it("is not reset by a state without an id that has another CA, or whose CA is cut off", async () => {
        const cluster = await ofOldest();
        const file = `H4sIAAAAAAAC\n#file 0644 /run/kubeadm-ha/cluster-ca.crt\n${readFileSync(join(projectFolder, externalCa.caFile), "utf8")}`;
        for (const stdin of [file, `${file}#end\n#last\n`]) {
            await assertRefused(cluster, [step("m1", "reset", [], stdin)], /nobody has confirmed this/);
        }
        assertConsistsOf(cluster, ["m1"], ["m1", "w1"]);
    });

    it("is not taken by a stack that knows another former id", async () => {
        await assertRefused(await joined(), [takeOver("m1", "0c")], /now belongs to another stack/);
    });

    it("refuses the former stack's maintenance if it is only a load balancer", async () => {
        const cluster = await joined();
        await cluster.run(takeOver("lb", formerId, "load-balancer"));
        for (const name of ["back-ends", "patch", "resume", "survey"]) {
            await assertRefused(cluster, [step("lb", name, ["1"], `#cluster ${formerId}\n#last\n`)], /another cluster/);
        }
    });

    it("has an id for each role", async () => {
        const cluster = await joined();
        await cluster.run(takeOver("m1", formerId, "load-balancer"));
        assert.equal(cluster.host("m1").read(idFile), `${formerId}\n`);
        const removal = step("m1", "remove-load-balancer", [], `#cluster ${formerId}\n#last\n`);
        assert.match(await cluster.run(removal), /is left unchanged/);
    });
});

describe("what 'recover --state' asks a host", function () {
    this.timeout(120_000);

    function ask(cluster: Cluster, host: string, role: string): Ownership {
        const folder = cluster.host(host);
        const script = readFileSync(join(projectFolder, "hosts/discover/ownership.sh"), "utf8");
        // The stand-ins are on the test's PATH, and the steps' user cannot write to a folder of the test's.
        folder.write(
            "scripts/ownership.sh",
            folder.relocate(script.replace(/ PATH=\S+/, "").replace("/../lib", "/lib")),
        );
        return ownershipOf(cluster.shell(host, `bash $HOST_ROOT/scripts/ownership.sh <<<${role}`));
    }

    it("is answered by a master whose API server is down, without a key and without a change", async () => {
        const cluster = await joined();
        cluster.switchOff("m1");
        const before = cluster.save();
        const answer = ask(cluster, "m1", "master");
        const { role, name, id, version, etcd, endpoint, node } = answer;
        assert.deepEqual(
            [role, name, id, version, etcd, endpoint, node],
            [["master"], ["m1"], [formerId], [versions.old], ["stacked"], ["192.0.2.10:6443"], []],
        );
        assert.deepEqual([answer.ca.length, answer.digest.length, answer.until.length], [1, 8, 1]);
        assert.doesNotMatch(JSON.stringify(answer), /KEY/);
        assert.deepEqual(
            cluster.changes(before).filter((path) => !path.startsWith("m1/scripts/")),
            [],
        );
    });

    it("has no role for a host that has not joined, or is no load balancer", async () => {
        const cluster = await joined();
        assert.deepEqual([ask(cluster, "m2", "master").role, ask(cluster, "m1", "load-balancer").role], [[], []]);
    });
});
