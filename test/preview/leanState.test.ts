import { strict as assert } from "node:assert";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { StandInCluster } from "../support/engine/standInCluster";
import { withStateWrites } from "../support/engine/stateWrites";

describe("the state with 'runner: command' @long", function () {
    this.timeout(400_000);

    let cluster: StandInCluster;
    before(async () => {
        cluster = await StandInCluster.start("lean");
    });
    after(() => cluster?.remove());

    const names = (letter, count) => Array.from({ length: count }, (_, index) => `${letter}${index + 1}`);
    const configure = (masters, workers) =>
        cluster.configure(cluster.config({ runner: "command" }, names("m", masters), names("w", workers)));
    const kilobytesOf = (host) => {
        const { resources } = JSON.parse(cluster.stack.stateFile()).checkpoint.latest;
        const own = resources.filter(({ urn }) => `${urn}-`.includes(`::lean-${host}-`));
        return JSON.stringify(own).length / 1000;
    };
    const deliveries = () => cluster.hosts.commands().filter((line) => line.includes("/var/cache/"));

    async function writesOfGrowth(workers) {
        const { stack } = cluster;
        configure(3, workers);
        stack.upOrThrow();
        const before = stack.export();
        configure(5, workers);
        stack.variables.PULUMI_SKIP_CHECKPOINTS = undefined;
        const file = join(stack.folder, "state/.pulumi/stacks/kubeadm-ha/lean.json");
        const { writes } = await withStateWrites(file, () => stack.upOrThrow());
        stack.variables.PULUMI_SKIP_CHECKPOINTS = "true";
        stack.import(before);
        return writes;
    }

    it("is written as often in a growth with four workers as with one", async () => {
        const [few, many] = [await writesOfGrowth(1), await writesOfGrowth(4)];
        assert.ok(few > 20, `${few} writes`);
        assert.equal(many, few);
    });

    it("has at most 60 KB for a worker, and 130 KB for a master", () => {
        const [worker, master] = [kilobytesOf("w1"), kilobytesOf("m2")];
        assert.ok(worker > 10 && worker <= 60 && master <= 130, `${worker} KB, ${master} KB`);
    });

    it("keeps the scripts of a host that cannot store them, and the next run changes nothing", () => {
        const { hosts, stack } = cluster;
        configure(3, 5);
        hosts.runWith(
            `cat >/dev/null; case $SSH_ORIGINAL_COMMAND in */var/cache/*) echo full >&2; exit 1 ;; *persistentvolumes*) echo '{"items":[]}' ;; esac`,
        );
        const { output } = stack.upOrThrow();
        hosts.thaw();
        assert.match(output, /warning: The scripts could not be stored on the host before lean-w5-host.*: full/);
        assert.ok(kilobytesOf("w5") > 200);
        const before = hosts.connections();
        stack.upOrThrow("--expect-no-changes");
        assert.equal(hosts.connections(), before);
    });

    it("stays as it is if the user has the scripts sent again", () => {
        const { stack } = cluster;
        const before = deliveries().length;
        stack.variables.KUBEADM_HA_SEND_SCRIPTS = "true";
        stack.upOrThrow("--expect-no-changes");
        stack.variables.KUBEADM_HA_SEND_SCRIPTS = undefined;
        assert.equal(deliveries().length - before, 8, "all hosts but w5");
    });

    it("gets a run with --target, which sends scripts to no other host", () => {
        const { stack } = cluster;
        const config = cluster.config({ runner: "command" }, names("m", 3), names("w", 5));
        cluster.configure({
            ...config,
            kubeadm: { kubeletConfiguration: { maxPods: 120 } },
            containerd: { debug: { level: "warn" } },
        });
        const before = deliveries().length;
        stack.upOrThrow("--target=**lean-w5-host", "--target=**lean-w5-record");
        assert.deepEqual(
            deliveries()
                .slice(before)
                .map((line) => line.split(" ")[0]),
            ["127.0.0.25"],
        );
        assert.ok(kilobytesOf("w5") <= 60);
    });

    it("keeps its steps if the cluster is renamed", async () => {
        const own = await StandInCluster.start("renamed");
        const program = (name, opts) => {
            const args = [name, own.config({ runner: "command" }, ["m1"], []), opts].map((one) => JSON.stringify(one));
            writeFileSync(join(own.stack.folder, "index.js"), `new (require("kubeadm-ha").KubeadmCluster)(${args});`);
        };
        try {
            program("old", {});
            own.stack.upOrThrow();
            program("new", { aliases: [{ name: "old" }] });
            assert.deepEqual(
                own.stack.plan().filter(({ type }) => type === "command:remote:Command"),
                [],
            );
        } finally {
            own.remove();
        }
    });
});
