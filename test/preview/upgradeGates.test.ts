import { strict as assert } from "node:assert";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { StandInCluster } from "../support/engine/standInCluster";

/** Upgrades with the real engine. The hosts only pretend to do their steps. */
describe("commands before and after the upgrade of a node @long", function () {
    this.timeout(300_000);
    this.bail(true);

    const folder = mkdtempSync(join(tmpdir(), "gates-"));
    const calls = () => readFileSync(join(folder, "calls"), "utf8").trim().split("\n");
    let cluster: StandInCluster;

    function declare(kubernetesVersion: string, after: string): void {
        const note = (words: string) => `echo "${words} $NODE from $FROM to $TO" >>${folder}/calls`;
        const before = `grep -q client-key-data "$KUBECONFIG" && ${note("before")}`;
        const upgrade = { before, after: `${note("after")}; ${after}` };
        cluster.configure(cluster.config({ kubernetesVersion, upgrade }));
    }

    before(async () => {
        cluster = await StandInCluster.start("gates");
        cluster.configure(cluster.config({ kubernetesVersion: "1.37.1" }));
        cluster.stack.upOrThrow();
        for (const address of ["127.0.0.11", "127.0.0.12", "127.0.0.13", "127.0.0.21"]) {
            cluster.hosts.answer(address, "from=1.37.1\n2030-01-01T00:00:00Z\n");
        }
    });
    after(() => {
        cluster?.remove();
        rmSync(folder, { recursive: true });
    });

    it("stop the upgrade after the node whose command fails, and the error has its output", () => {
        declare("1.37.2", '[ "$NODE" != m2 ] || { echo "too many errors"; exit 3; }');
        const { status, output } = cluster.stack.up();
        assert.notEqual(status, 0);
        assert.match(output, /gates-upgrade-after-m2[\s\S]*too many errors/);
        assert.deepEqual(calls(), [
            "before  from 1.37.1 to 1.37.2",
            "after m1 from 1.37.1 to 1.37.2",
            "after m2 from 1.37.1 to 1.37.2",
        ]);
        assert.doesNotMatch(output, /gates-m3-node updat/);
    });

    it("run again in the next run until they succeed, and then not again", () => {
        declare("1.37.2", "true");
        cluster.stack.upOrThrow();
        const names = calls()
            .slice(3)
            .map((call) => call.replace(/ from.*/, ""));
        assert.deepEqual(names, ["after m2", "after m3", "after w1"]);
        assert.deepEqual(cluster.stack.plan(), []);
        declare("1.37.2", "false");
        cluster.stack.upOrThrow();
        assert.equal(calls().length, 6);
    });

    it("stop the later masters with --continue-on-error, although the first one is upgraded already", () => {
        const upgradeWith = (upgrade) => {
            cluster.configure(cluster.config({ kubernetesVersion: "1.37.3", upgrade }));
            return cluster.stack.up("--continue-on-error").output;
        };
        cluster.configure(cluster.config({ kubernetesVersion: "1.37.2" }));
        cluster.stack.upOrThrow();
        assert.match(upgradeWith({ after: "false" }), /gates-m1-node updated/);
        const output = upgradeWith({ before: "echo 'not now'; false" });
        assert.match(output, /gates-upgrade-before[\s\S]*not now/);
        assert.doesNotMatch(output, /-node updat/);
    });
});
