import { strict as assert } from "node:assert";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { LabCluster } from "../support/lab/labCluster";
import { S3Server } from "../support/lab/s3Server";

describe("snapshots in S3 @long", function () {
    this.timeout(900_000);
    this.bail(true);

    let cluster: LabCluster;
    let server: S3Server;

    before(async () => {
        cluster = new LabCluster("snapshots");
        await cluster.lab.up(["lb", "m1", "m2", "m3", "w1", "e1"]);
        server = await S3Server.start(cluster.lab, "e1");
    });
    after(() => cluster?.remove());

    it("need the right secret", () => {
        declare(["m1"], "wrong");
        assert.match(
            cluster.stack.up().output,
            /a test object cannot be stored at http.*, bucket snapshots: SignatureDoesNotMatch/,
        );
        declare(["m1"]);
        cluster.stack.upOrThrow();
    });

    it("are encrypted, and a changed byte is noticed", async () => {
        cluster.kubectl("create", "secret", "generic", "kept", "--from-literal=word=unmistakable");
        const name = cluster.stack.takeSnapshot();
        const file = `snapshots/${name}.tar.gz.age`;
        assert.equal(await server.inBucket(`grep -rlaE 'unmistakable|kube-system' . | wc -l`), "0");
        assert.match(await server.inBucket(`head -c 21 ${file}`), /^age-encryption.org\/v1/);

        await cluster.lab.ssh("m1", `rm /var/lib/kubeadm-ha/snapshots/${name}.*`);
        await server.inBucket(`cp ${file} /srv/whole && printf xxxx | dd of=${file} bs=1 seek=3000 conv=notrunc`);
        assert.match(cluster.stack.restore(name).output, /the stored snapshot .* is damaged/);
        await server.inBucket(`cat /srv/whole >${file}`);
        assert.equal(cluster.kubectl("get", "secret", "kept", "--output=jsonpath={.data.word}"), "dW5taXN0YWthYmxl");
    });

    it("can be restored in a temporary etcd", async () => {
        const { status, output } = cluster.stack.testRestore();
        assert.equal(status, 0, output);
        assert.match(output, /^The snapshot \S+ in S3 can be restored: \d{3,} objects/m);
        const { stdout } = await cluster.lab.ssh("m1", "ls /var/lib/kubeadm-ha/snapshots; ctr -n k8s.io containers ls");
        assert.doesNotMatch(stdout, /test-restore/);
    });

    it("are complete, and can be restored, if power is lost at any time", async () => {
        cluster.kubectl("create", "configmap", "numbers", "--from-literal=last=1");
        const losePower = (seconds: number) => async () => {
            await setTimeout(seconds * 1000);
            await cluster.lab.crash("m1");
            await cluster.lab.start("m1");
        };
        for (const seconds of [0, 0.4, 0.8]) {
            await cluster.stack.interrupted("snapshot", [], "saves a snapshot of etcd", losePower(seconds));
            await cluster.consistsOf(["m1"], ["w1"]);
        }
        const name = cluster.stack.takeSnapshot();
        const { stdout } = await cluster.lab.ssh(
            "m1",
            `cd /var/lib/kubeadm-ha/snapshots && ls *.tmp; for file in *.db; do grep -q "$(sha256sum <$file | cut -c1-64)" "\${file%.db}.conf" || echo damaged $file; done`,
        );
        assert.equal(stdout.trim(), "");
        cluster.kubectl("delete", "configmap", "numbers");
        const restore = ["--snapshot", name, "--yes"];
        await cluster.stack.interrupted("recover", restore, "replaces etcd's data", losePower(1.5));
        const { status, output } = cluster.stack.restore(name);
        assert.equal(status, 0, output);
        assert.equal(cluster.kubectl("get", "configmap", "numbers", "--output=jsonpath={.data.last}"), "1");
        cluster.stack.upOrThrow("--refresh");
    });

    it("bring the cluster back after all of its hosts were lost", async () => {
        const name = /\d{4}-\S+(?=\.tar\.gz\.age)/.exec(await server.inBucket("ls snapshots"))?.[0] ?? "";
        const namespace = () => cluster.kubectl("get", "namespace", "kube-system", "--output=jsonpath={.metadata.uid}");
        const former = namespace();
        assert.match(cluster.stack.forgetLostCluster().output, /The cluster is not lost/);
        for (const host of ["lb", "m1", "w1"]) {
            await cluster.lab.crash(host);
            rmSync(join(cluster.lab.folder, "hosts", host), { recursive: true });
        }
        const { status, output } = cluster.stack.forgetLostCluster();
        assert.equal(status, 0, output);

        await cluster.lab.up(["lb", "w1"]);
        declare(["m2", "m3"]);
        cluster.stack.upOrThrow();
        const restored = cluster.stack.restore(name);
        assert.equal(restored.status, 0, restored.output);
        assert.equal(namespace(), former);
        cluster.stack.upOrThrow("--refresh");
        await cluster.consistsOf(["m2", "m3"], ["w1"]);
        assert.equal(cluster.kubectl("get", "secret", "kept", "--output=jsonpath={.data.word}"), "dW5taXN0YWthYmxl");
        assert.deepEqual(cluster.stack.plan(), []);
    });

    function declare(masters: string[], s3SecretAccessKey = server.secretAccessKey): void {
        cluster.stack.configure({
            cluster: cluster.config(masters, ["w1"], { snapshots: { s3: server.settings } }),
            secrets: { s3SecretAccessKey },
        });
    }
});
