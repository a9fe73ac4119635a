import { strict as assert } from "node:assert";
import { chmodSync, readFileSync, statSync } from "node:fs";
import { StandInCluster } from "../support/engine/standInCluster";

describe("the command kubeconfig", function () {
    this.timeout(600_000);

    let cluster: StandInCluster;
    before(async () => {
        cluster = await StandInCluster.start("prod");
        const users = [
            { name: "deploy", role: "edit" },
            { name: "former", role: "view", until: "2026-01-31" },
        ];
        cluster.configure(cluster.config({ users }, ["m1"], []));
        cluster.stack.upOrThrow();
    });
    after(() => cluster?.remove());

    it("writes a file that only its owner can read, also over one that others could", () => {
        const file = cluster.stack.command("kubeconfig", "deploy").stdout.trim();
        assert.match(file, /\/kubeconfigs\/deploy-prod\.yaml$/);
        chmodSync(file, 0o644);
        cluster.stack.command("kubeconfig", "deploy");
        assert.equal(statSync(file).mode & 0o777, 0o600);
        const [{ name, user }] = JSON.parse(readFileSync(file, "utf8")).users;
        assert.equal(name, "deploy");
        assert.ok(!cluster.stack.stateFile().includes(user["client-key-data"]));
    });

    it("refuses a name that is unknown or has ended", () => {
        assert.match(cluster.stack.command("kubeconfig", "other").stderr, /no user other. Its users: deploy, former/);
        assert.match(cluster.stack.command("kubeconfig", "former").stderr, /has ended at 2026-01-31/);
    });
});
