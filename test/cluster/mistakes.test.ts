import { strict as assert } from "node:assert";
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import type { ClusterConfig } from "../../config/schema/cluster";
import { pieceFolder } from "../../toolchain/locate";
import { projectFolder } from "../../toolchain/projectState";
import { runIn } from "../support/engine/freshClone";
import { LabCluster } from "../support/lab/labCluster";

const masters = ["m1", "m2", "m3"];
const program = "components config hosts index.ts package package.json status tsconfig.json Pulumi.yaml".split(" ");

describe("mistakes in Pulumi commands on a cluster that 05c9130 has created @long", function () {
    this.timeout(900_000);
    this.bail(true);

    let cluster: LabCluster;
    let uids: string;

    before(async () => {
        cluster = new LabCluster("mistakes");
        await cluster.lab.up(["lb", ...masters, "w1"]);
        cluster.stack.variables = { PULUMI_NODEJS_TRANSPILE_ONLY: "true" };
        // On the PATH, today's plugin also serves a library that asks for an earlier patch release.
        cluster.stack.paths = [join(projectFolder, "package"), pieceFolder("pulumi-resource-random")];
        withRelease("05c9130", () => cluster.stack.upOrThrow());
        await cluster.consistsOf(masters, ["w1"]);
        cluster.kubectl("create", "secret", "generic", "precious", "--from-literal=word=kept");
        cluster.stack.takeSnapshot();
        uids = objectUids();
    });
    after(() => cluster?.remove());

    it("refuses --replace in the first run of this version, and wipes nothing with it later", async () => {
        await cluster.underWrites(() => {
            const { status, output } = cluster.stack.up("--replace", "**-m*-host");
            assert.notEqual(status, 0, output);
            assert.match(output, /error: .*state migration/);
            cluster.stack.upOrThrow();
            const more = ["**-host", "**-found", "**-join", "**-node", "**-record", "**-lb-*"];
            cluster.stack.upOrThrow(...more.flatMap((urn) => ["--replace", urn]));
        });
        await assertUnharmed();
    });

    for (const commit of ["d2142f8", "b669bc3", "05c9130"]) {
        it(`stops ${commit} before it changes a host, twice`, async () => {
            const before = await scripts();
            await cluster.underWrites(() =>
                withRelease(commit, () => {
                    for (const { status, output } of [cluster.stack.up(), cluster.stack.up()]) {
                        assert.notEqual(status, 0, output);
                        assert.match(output, /Operation not permitted/);
                    }
                }),
            );
            assert.deepEqual(await scripts(), before);
            cluster.stack.upOrThrow();
            await assertUnharmed();
        });
    }

    it("comes back after 'pulumi destroy' with the commands in the docs", async () => {
        const state = cluster.stack.export();
        assert.match(cluster.stack.destroyOrThrow().output, /m1: keeps its etcd data, keys and snapshots for 7 days/);
        for (const master of masters) {
            await cluster.lab.ssh(
                master,
                "systemctl is-active kubeadm-ha-retention.timer && systemctl start kubeadm-ha-retention && /usr/local/lib/kubeadm-ha/step undo-reset </dev/null",
            );
        }
        cluster.stack.import(state);
        const docs = readFileSync(join(projectFolder, "docs/emergencies.md"), "utf8");
        const options = /^ +pulumi up (--replace .*)$/m.exec(docs)[1].replaceAll("'", "").split(" ");
        cluster.stack.upOrThrow(...options);
        await assertUnharmed();
    });

    async function assertUnharmed() {
        await cluster.consistsOf(masters, ["w1"]);
        assert.equal(cluster.kubectl("get", "nodes", "--selector=example.com/disk=ssd", "--output=name"), "node/w1");
        assert.equal(objectUids(), uids);
        assert.equal(atob(cluster.kubectl("get", "secret", "precious", "--output=jsonpath={.data.word}")), "kept");
        await cluster.lab.ssh("m1", "ls /var/lib/kubeadm-ha/snapshots/*.conf");
        assert.deepEqual(cluster.stack.plan(), []);
    }

    function objectUids() {
        return cluster.kubectl("get", "nodes,daemonsets", "-A", "--output=jsonpath={.items[*].metadata.uid}");
    }

    function scripts() {
        const digest = "find /usr/local/lib/kubeadm-ha -type f -exec sha256sum {} + | sort | sha256sum";
        return Promise.all(cluster.hostsOn().map(async (host) => (await cluster.lab.ssh(host, digest)).stdout));
    }

    function configure(changes: Partial<ClusterConfig> = {}) {
        // The newest version that d2142f8 accepts.
        const packages = { source: "bundle" as const, url: "file:///media/kubeadm-ha/1.36.3" };
        cluster.stack.configure({
            cluster: cluster.config(masters, ["w1"], { kubernetesVersion: "1.36.3", packages, ...changes }),
        });
    }

    /** Uses a commit's program, with the libraries of its lock file, and without the lab's settings that it does not know. */
    function withRelease(commit, act) {
        const folder = join(cluster.stack.folder, commit);
        if (!existsSync(folder)) {
            mkdirSync(folder);
            runIn(projectFolder, "sh", "-c", 'git archive "$0" | tar -xC "$1"', commit, folder);
            runIn(folder, "npm", "ci", "--prefer-offline", "--no-audit", "--no-fund", "--ignore-scripts");
        }
        useProgram(folder);
        configure({ network: undefined, protect: undefined, runner: undefined });
        try {
            act();
        } finally {
            useProgram(projectFolder);
            configure();
        }
    }

    function useProgram(folder) {
        for (const part of program.filter((name) => existsSync(join(folder, name)))) {
            rmSync(join(cluster.stack.folder, part), { recursive: true, force: true });
            cpSync(join(folder, part), join(cluster.stack.folder, part), { recursive: true });
        }
        rmSync(join(cluster.stack.folder, "node_modules"));
        symlinkSync(join(folder, "node_modules"), join(cluster.stack.folder, "node_modules"));
    }
});
