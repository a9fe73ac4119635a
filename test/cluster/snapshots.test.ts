import { strict as assert } from "node:assert";
import { setTimeout } from "node:timers/promises";
import { S3Server } from "../../lab/s3Server";
import { cluster, describePart } from "../support/lab/parts";

describePart("snapshots in S3", { hosts: ["m1", "w1"] }, () => {
    let server: S3Server;
    /** Of the latest snapshot. */
    let name: string;

    it("need the right secret", async () => {
        await cluster.lab.up(["lb2"]);
        server = await S3Server.start(cluster.lab, "lb2");
        const snapshots = { s3: server.settings };
        cluster.secrets.s3SecretAccessKey = "wrong";
        cluster.upFails(
            { snapshots },
            /a test object cannot be stored at http.*, bucket snapshots: SignatureDoesNotMatch/,
        );
        cluster.secrets.s3SecretAccessKey = server.secretAccessKey;
        cluster.up({ snapshots });
    });

    it("are encrypted, and a changed byte is noticed", async () => {
        cluster.kubectl("create", "secret", "generic", "kept", "--from-literal=word=unmistakable");
        name = cluster.stack.takeSnapshot();
        const file = `${cluster.stack.name}/${name}.tar.gz.age`;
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
        name = cluster.stack.takeSnapshot();
        const { stdout } = await cluster.lab.ssh(
            "m1",
            `cd /var/lib/kubeadm-ha/snapshots && ls *.tmp; for file in *.db; do grep -q "$(sha256sum <$file | cut -c1-64)" "\${file%.db}.conf" || echo damaged $file; done`,
        );
        assert.equal(stdout.trim(), "");
        cluster.kubectl("delete", "configmap", "numbers");
        const restore = ["--snapshot", name, "--yes"];
        await cluster.stack.interrupted("recover", restore, "replaces etcd's data", losePower(1.5));
        cluster.recover("--snapshot", name);
        assert.equal(cluster.kubectl("get", "configmap", "numbers", "--output=jsonpath={.data.last}"), "1");
        cluster.stack.upOrThrow("--refresh");
    });

    it("bring the cluster back after all of its hosts were lost", async () => {
        const uid = cluster.uid();
        assert.match(cluster.stack.forgetLostCluster().output, /The cluster is not lost/);
        await cluster.lose("lb", "m1", "w1");
        const { status, stdout, stderr } = cluster.stack.command("snapshot", "--list");
        assert.equal(status, 0, stderr);
        assert.match(stdout, new RegExp(`^${name} +\\(S3\\)`, "m"));
        assert.match(cluster.recover("--all-lost"), /^Snapshot to restore: \d{4}-\S+Z, the newest of \d+ in S3/m);

        await cluster.lab.up(["lb", "w1"]);
        await cluster.keepOnly(["m2", "m3", "w1"]);
        cluster.up();
        assert.equal(cluster.uid(), uid);
        await cluster.isSettled();
        assert.equal(cluster.kubectl("get", "secret", "kept", "--output=jsonpath={.data.word}"), "dW5taXN0YWthYmxl");
    });
});
