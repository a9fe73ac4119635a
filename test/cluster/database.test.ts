import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { certManagerImages } from "../../lab/exampleImages";
import { useBuiltManifests } from "../../lab/examples";
import { S3Server } from "../../lab/s3Server";
import { writeImageArchive } from "../../toolchain/kubernetes/ociImage";
import { pieceFolder } from "../../toolchain/locate";
import { withBuiltChart } from "../support/lab/builtAddons";
import { eventually, masters, ServingCluster } from "../support/lab/servingCluster";
import { atVersion, to } from "../support/lab/upgradeCluster";

describe("three machines that keep an application's data @long", function () {
    this.timeout(1_800_000);
    this.bail(true);

    let cluster: ServingCluster;
    let curl: string;
    const inNotes = (...args) => cluster.kubectl("--namespace=notes", ...args);

    before(async () => {
        cluster = new ServingCluster("database");
        await cluster.create();
        await cluster.lab.up(["lb2"]);
        const server = await S3Server.start(cluster.lab, "lb2");
        cluster.secrets.s3SecretAccessKey = server.secretAccessKey;
        await cluster.serveHello({ snapshots: { s3: server.settings } });
        const address = cluster.settings.virtualIp.address;
        curl = `curl --silent --max-time 10 --noproxy '*' --cacert notes.crt --resolve notes.example.com:443:${address} https://notes.example.com/`;
    });
    after(() => cluster?.remove());

    it("store a note over HTTPS after the commands of the page", async () => {
        const heading = "Add a database and HTTPS";
        const [generate, apply] = cluster.commandsBelow(heading);
        const [copy, ...kustomize] = generate.split("\n");
        cluster.run(copy);
        useBuiltManifests(cluster.file("database"));
        cluster.run(kustomize.join("\n"));
        cluster.neverPull("storage.yaml", "operator.yaml", "database/postgres.yaml", "database/notes.yaml");
        await writeImageArchive(cluster.file("cert-manager.tar"), await Promise.all(certManagerImages()));
        cluster.archives.push(cluster.file("cert-manager.tar"), join(pieceFolder("database"), "images.tar"));
        await cluster.provideImages(...masters);
        const { forward, addons } = cluster.settingsBelow(heading);
        cluster.change({
            forward: [...cluster.settings.forward, ...forward],
            addons: [...cluster.settings.addons, ...addons.map((one) => (one.chart ? builtCertManager(one) : one))],
        });
        assert.match(await timed("the installation", () => cluster.run(apply)), /A first note\n/);
        await allReplicasRun();
        const volumes = "--output=jsonpath={.items[?(@.spec.local)].spec.persistentVolumeReclaimPolicy}";
        assert.equal(cluster.kubectl("get", "pv", volumes), "Retain Retain Retain");
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("lose no row in an upgrade", async () => {
        await losesNoRow("the upgrade", () => up(atVersion(to)));
        assert.deepEqual(cluster.kubeletVersions(), [`v${to}`]);
        await allReplicasRun();
    });

    it("lose no row in a patch round with reboots", async () => {
        const maintenance = { generation: 1, packages: "none", reboot: "always" };
        await losesNoRow("the patch round", () => up({ maintenance }));
        await allReplicasRun();
    });

    it("lose no row when the primary's machine loses power and is replaced", async () => {
        const node = "--output=jsonpath={.items[0].spec.nodeName}";
        const lost = inNotes("get", "pods", "--selector=cnpg.io/instanceRole=primary", node);
        await losesNoRow("the failover", async () => {
            await cluster.lose(lost);
            await eventually(() => cluster.run(`${curl} --fail --data 'After the failover'`), 480);
        });
        await cluster.lab.up(["m4"]);
        await losesNoRow("the replacement", async () => {
            const images = cluster.provideImages("m4");
            const hosts = cluster.hostsWith({ [lost]: { taints: [], lost: true }, m4: { taints: [] } });
            assert.match(
                up({ ...hosts, allowLossOf: [lost] }),
                /has deleted the local volume \S+ of the claim notes\//,
            );
            await images;
            await allReplicasRun();
        });
        up({ ...cluster.hostsWith({ [lost]: null }), allowLossOf: undefined });
        assert.doesNotMatch(cluster.stack.status().output, /claim/);
        await cluster.isSettled();
    });

    it("get their objects back from the bucket and the key, without the state and all hosts", async () => {
        const { stack } = cluster;
        const objects = () => inNotes("get", "cluster,certificate,ingress,pvc", "-o=jsonpath={.items[*].metadata.uid}");
        const before = objects();
        stack.takeSnapshot();
        writeFileSync(cluster.file("key.txt"), stack.command("snapshot", "--key").stdout);
        await cluster.lose(...cluster.masters);
        stack.pulumiOrThrow(["stack", "rm", "--force", "--yes"]);
        writeFileSync(cluster.file("passphrase"), "the former one is lost");
        stack.pulumiOrThrow(["stack", "init"]);
        cluster.change({});
        await cluster.lab.up(cluster.masters);

        const images = cluster.provideImages(...cluster.masters);
        const output = await timed("the restore", () => cluster.recover("--key", cluster.file("key.txt")));
        await images;
        assert.match(output, /claim notes\/postgres-\d+ is lost with m/);
        assert.equal(objects(), before);
        // The application has its certificate again. Its database does not start empty.
        await eventually(() => assert.equal(cluster.run(`${curl} --write-out '%{http_code}'`), "\n503"));
        await cluster.isSettled();
    });

    /** The program that starts the controllers has no endpoint for the liveness probe. */
    function builtCertManager(addon) {
        const never = { image: { pullPolicy: "Never" } };
        const ofLab = { ...never, webhook: never, cainjector: never, livenessProbe: { enabled: false } };
        return { ...withBuiltChart(addon), values: { ...addon.values, ...ofLab } };
    }

    function up(changes: object): string {
        const output = cluster.up(changes);
        assert.doesNotMatch(output, /in vain|It goes on/);
        return output;
    }

    function allReplicasRun(): Promise<void> {
        const state = "--output=jsonpath={.status.readyInstances} {.status.phase}";
        return eventually(
            () => assert.equal(inNotes("get", "cluster/postgres", state), "3 Cluster in healthy state"),
            600,
        );
    }

    /** Posts two notes a second during a change. Each that got its answer must be in the database afterwards. */
    async function losesNoRow(what: string, change: () => unknown): Promise<void> {
        const log = cluster.file("committed");
        const committed = () => readFileSync(log, "utf8").split("\n").slice(0, -1);
        const commitsAgain = (since: number) => eventually(() => assert.ok(Number(committed().at(-1)) > since));
        const posting = `while sleep 0.5; do now=$(date +%s%3N); [ "$(${curl} --fail --data $now)" != $now ] || echo $now >>${log}; done`;
        const writer = spawn("sh", ["-c", posting], { cwd: cluster.stack.folder, stdio: "ignore" });
        const began = Date.now();
        try {
            await commitsAgain(began);
            await timed(what, change);
            await commitsAgain(Date.now());
        } finally {
            writer.kill();
        }
        const notes = committed();
        const stored = new Set(cluster.run(`${curl} --fail --retry 20 --retry-delay 3 --retry-all-errors`).split("\n"));
        const missing = notes.filter((note) => !stored.has(note));
        assert.deepEqual(missing, []);
        const times = notes.map(Number).filter((time) => time > began);
        const pause = Math.max(...times.slice(1).map((time, index) => time - times[index]));
        console.log(`      (${times.length} rows, with a pause of at most ${Math.round(pause / 1000)} s)`);
    }

    async function timed<Result>(what: string, work: () => Result): Promise<Result> {
        const began = Date.now();
        const result = await work();
        console.log(`      (${what} took ${Math.round((Date.now() - began) / 1000)} s)`);
        return result;
    }
});
