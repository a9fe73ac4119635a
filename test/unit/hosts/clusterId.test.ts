import { strict as assert } from "node:assert";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { HostFolder } from "../../support/hostFolder";

describe("cluster ID of a host", () => {
    let host: HostFolder;
    let folder: string;
    beforeEach(() => {
        host = new HostFolder();
        folder = join(host.path, "var/lib/kubeadm-ha/cluster-id");
    });
    afterEach(() => host.remove());

    it("is stored from a step's first line, and matches later steps of that cluster", () => {
        step("#cluster one\n#last\n", "carry_cluster_id");
        assert.equal(readFileSync(join(folder, "node"), "utf8"), "one\n");
        assert.equal(step("#cluster one\n", "refuse_other_cluster_id; echo passes"), "passes");
    });

    it("refuses a step of another cluster, with both IDs and the file to remove", () => {
        step("#cluster one\n", "carry_cluster_id");
        const words = step("#cluster two\n", "refuse_other_cluster_id; echo passes");
        assert.match(
            words,
            /^dies: this host belongs to another cluster of kubeadm-ha \(its cluster id is one, this cluster's is two\)/,
        );
        assert.match(words, /remove \S+\/node on it/);
    });

    it("differs by role: a node can be the load balancer of another cluster", () => {
        step("#cluster one\n", "carry_cluster_id", "prepare");
        assert.equal(
            step("#cluster two\n", "refuse_other_cluster_id; carry_cluster_id; echo passes", "departures"),
            "passes",
        );
        assert.match(
            step("#cluster one\n", "refuse_other_cluster_id", "back-ends"),
            /^dies: .*\n.*remove-load-balancer <\/dev\/null/,
        );
    });

    it("is optional for steps of older states, which can still read their first line", () => {
        step("#cluster one\n", "carry_cluster_id");
        assert.equal(
            step("#file 0600 /x\nrest\n", 'refuse_other_cluster_id; echo "$STEP_FIRST_LINE"; cat'),
            "#file 0600 /x\nrest",
        );
        assert.equal(step("", "refuse_other_cluster_id; carry_cluster_id; echo passes"), "passes");
    });

    it("is not taken as missing if the connection hangs", () => {
        // The status of bash's `read` after its time limit.
        const words = step("", "echo passes", "reset", "read() { return 142; }");
        assert.match(words, /^dies: no input came for 60 s/);
    });

    it("is the only first line that a step's environment shows, because others may be secrets", () => {
        assert.equal(step("a password\nanother\n", 'echo "$STEP_FIRST_LINE"'), "(not shown)");
    });

    it("is found after the scripts in the stdin of a host's first step", () => {
        assert.equal(step("H4sIAAAA\n#cluster one\n#last\n", 'echo "$CLUSTER_ID"'), "one");
    });

    it("stops delete steps on a host that now belongs to another cluster", () => {
        step("#cluster two\n", "carry_cluster_id", "prepare");
        const alone = "leaves_other_cluster_alone && echo alone || echo goes on";
        assert.equal(step("H4sIAAAA\n#cluster one\n", alone, "reset"), "alone");
        assert.equal(step("H4sIAAAA\n#cluster two\n", alone, "reset"), "goes on");
        assert.equal(step("#cluster one\n", alone, "join"), "goes on");
    });

    it("is removed for one role, and kept for the other", () => {
        step("#cluster one\n", "carry_cluster_id", "prepare");
        step("#cluster one\n", "carry_cluster_id", "departures");
        step("#cluster one\n", "drop_cluster_id", "reset");
        assert.ok(!existsSync(join(folder, "node")));
        assert.ok(existsSync(join(folder, "load-balancer")));
    });

    it("does not change how a step receives files", () => {
        const files = `#file 0600 ${folder}/a\n1\n#end\n#file 0600 ${folder}/b\n2\n#end\n#last\n`;
        for (const first of ["", "#cluster one\n"]) {
            const receive = `receive_files; cat ${folder}/a ${folder}/b; rm ${folder}/a ${folder}/b`;
            assert.equal(step(first + files, receive), "1\n2", JSON.stringify(first));
        }
    });

    /** Output of a script in a step with this stdin, followed by the message of `die` if it fails. */
    function step(input: string, script: string, name = "join", before = ""): string {
        const words = `
            ${before}
            die() { printf 'dies: %s\\n%s\\n' "$1" "\${2:-}" && exit 1; }
            . "$STEP_LIB/../migrations/older-states.sh"
            read_first_line && skip_stored_scripts && take_cluster_id
            ${script}`;
        const env = { STEP_NAME: name };
        const { stdout, stderr } = host.run(["core/cluster-id", "core/receive"], words, { env, input });
        assert.equal(stderr, "");
        return stdout.trim();
    }
});
