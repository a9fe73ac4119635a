import { strict as assert } from "node:assert";
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { S3Server } from "../../lab/s3Server";
import { installed } from "../support/engine/projects";
import { TestStack } from "../support/engine/stack";
import { deployment } from "../support/lab/deployment";
import { cluster, describePart } from "../support/lab/parts";
import { addVolume, store, storeCannotMount } from "../support/lab/store";

describePart("a cluster from its bucket", { hosts: ["m1"] }, () => {
    let server: S3Server;
    let snapshot: string;
    let uid: string;
    let firstUploads: string;
    const file = (name: string) => join(cluster.stack.folder, name);
    const word = "--output=jsonpath={.data.word}";

    before(async () => {
        await cluster.lab.up(["lb2"]);
        server = await S3Server.start(cluster.lab, "lb2");
        cluster.secrets.s3SecretAccessKey = server.secretAccessKey;
        const own = await generateX25519Identity();
        writeFileSync(file("own.txt"), `# created by the user\r\n${own}\r\n`);
        mkdirSync(file("web/templates"), { recursive: true });
        writeFileSync(file("web/Chart.yaml"), "{ apiVersion: v2, name: web, version: 1.0.0 }");
        const container = { name: "web", imagePullPolicy: "Never", command: ["sleep", "infinity"] };
        writeFileSync(file("web/templates/web.yaml"), deployment("web", { container }));
        writeFileSync(file("store.yaml"), store);
        addVolume(cluster, "rows", "m1");
        cluster.upWithHosts(
            { m1: { taints: [] } },
            {
                snapshots: { s3: server.settings, recipients: [await identityToRecipient(own)] },
                addons: [
                    { name: "store", manifest: file("store.yaml") },
                    { name: "web", chart: file("web"), namespace: "default", waitSeconds: 240 },
                ],
            },
        );
        firstUploads = await server.inBucket("find . -name '*.tar.gz.age' | wc -l");
        cluster.kubectl("rollout", "status", "statefulset/store", "--timeout=120s");
        cluster.kubectl("create", "secret", "generic", "kept", "--from-literal=word=unmistakable");
        snapshot = cluster.stack.takeSnapshot();
        writeFileSync(file("key.txt"), cluster.stack.command("snapshot", "--key").stdout);
        uid = cluster.uid();
    });

    it("has its first upload after the run that names the bucket", () => assert.equal(firstUploads, "1"));

    it("is rehearsed on spare machines, without workloads, and without a trace at the original", async () => {
        await cluster.lab.up(["m2", "m3"]);
        const drill = new TestStack("drill", installed);
        try {
            const configure = (master: string, loadBalancer: string) =>
                drill.configure({
                    cluster: {
                        ...cluster.settings,
                        ssh: { ...cluster.settings.ssh, knownHosts: file("known_hosts") },
                        loadBalancer: { host: cluster.addressOf(loadBalancer) },
                        masters: [{ name: "m1", host: cluster.addressOf(master), taints: [] }],
                    },
                    secrets: cluster.secrets,
                });
            const options = ["--key", file("own.txt"), "--rehearse", `${cluster.stack.name}/`];
            configure("m2", "lb");
            refuses(drill, [...options.slice(0, 3), "drill/"], /has the original's prefix/);
            refuses(drill, options, /is the address of the original cluster/);
            configure("m1", "m3");
            refuses(drill, options, /m1 is a master of a cluster/);
            configure("m2", "m3");
            const objects = await server.inBucket("find . -printf '%p %T@\\n'");
            const logins = await cluster.logins(["m1", "lb"]);
            timed("the rehearsal", () => recovers(drill, options));

            const kubectl = async (words: string) =>
                (await cluster.lab.ssh("m2", `kubectl --kubeconfig /etc/kubernetes/admin.conf ${words}`)).stdout.trim();
            assert.equal(atob(await kubectl(`get secret kept ${word}`)), "unmistakable");
            assert.equal(await kubectl("get deployments,pods --output=name"), "deployment.apps/web");
            assert.equal(drill.verify("--wait=120").status, 0);
            drill.takeSnapshot();
            assert.deepEqual(drill.plan(), []);
            assert.equal(await server.inBucket("find . -printf '%p %T@\\n'"), objects);
            assert.equal(await cluster.logins(["m1", "lb"]), logins + 2);
        } finally {
            drill.remove();
            await cluster.lose("m2", "m3");
        }
    });

    it("is refused for a stack that is not empty, a living cluster, a wrong key and a damaged upload", async () => {
        const { stack } = cluster;
        const key = ["--key", file("key.txt")];
        refuses(stack, key, /is not empty/);
        copyFileSync(cluster.kubeconfigFile(), file("former-kubeconfig"));
        stack.pulumiOrThrow(["stack", "rm", "--force", "--yes"]);
        writeFileSync(file("passphrase"), "the former one is lost");
        stack.pulumiOrThrow(["stack", "init"]);
        cluster.change({});
        refuses(stack, key, /The cluster is not lost: it answers at/);

        await cluster.lose("lb", "m1");
        await cluster.lab.up(["lb", "m1"]);
        writeFileSync(file("wrong.txt"), await generateX25519Identity());
        refuses(stack, ["--key", file("wrong.txt")], /is not encrypted for this key/);
        const object = `${stack.name}/${snapshot}.tar.gz.age`;
        await server.inBucket(`cp ${object} /srv/whole && printf xxxx | dd of=${object} bs=1 seek=3000 conv=notrunc`);
        refuses(stack, key, /The snapshot \S+ is damaged/);
        await server.inBucket(`cat /srv/whole >${object}`);
    });

    it("comes back without state, passphrase and hosts, and starts no pod on an empty folder", async () => {
        const output = timed("the restore", () => recovers(cluster.stack, ["--key", file("key.txt")]));
        assert.match(output, /claim default\/data-store-0 is lost with m1/);
        await isRestored();
        cluster.kubectl("get", "nodes", `--kubeconfig=${file("former-kubeconfig")}`);
        await storeCannotMount(cluster);
        assert.match(cluster.stack.status().output, /data-store-0 cannot be mounted/);
        assert.equal(cluster.stack.command("snapshot", "--key").stdout, readFileSync(file("key.txt"), "utf8"));
        assert.equal(cluster.stack.testRestore().status, 0);
    });

    it("comes back with its state in one run, from an upload whose encryption key is retired", async () => {
        for (const encryption of [{ rotate: "read" }, { rotate: "write" }, { generation: 2 }] as const) {
            cluster.up({ encryption });
        }
        await cluster.lose("m1");
        assert.match(cluster.recover("--all-lost", "--snapshot", snapshot), /Snapshot to restore: /);
        await cluster.keepOnly(["m2"]);
        timed("the run", () => cluster.upWithHosts({ m2: { taints: [] } }, { allowLossOf: ["m1"] }));
        await isRestored();
        assert.equal(cluster.kubectl("get", "pv", "--output=name"), "");
        assert.match(await cluster.etcdctl("m2", "get /registry/secrets/default/kept"), /secretbox:v1:key2-/);
    });

    async function isRestored(): Promise<void> {
        assert.equal(cluster.uid(), uid);
        assert.equal(atob(cluster.kubectl("get", "secret", "kept", word)), "unmistakable");
        cluster.kubectl("rollout", "status", "deployment/web", "--timeout=240s");
        await cluster.isSettled();
        assert.doesNotMatch(cluster.stack.status().output, /not by pulumi up/);
    }

    function refuses(stack: TestStack, options: string[], reason: RegExp): void {
        const before = stack.stateFile();
        const { status, stdout, stderr } = stack.command("recover", ...options, "--yes");
        assert.equal(status, 1, stdout + stderr);
        assert.match(stderr, reason);
        assert.match(stderr, /Nothing was changed/);
        assert.equal(stack.stateFile(), before);
    }

    function recovers(stack: TestStack, options: string[]): string {
        const { status, stdout, stderr } = stack.command("recover", ...options, "--yes");
        assert.equal(status, 0, stdout + stderr);
        return stdout + stderr;
    }

    function timed<Result>(what: string, work: () => Result): Result {
        const began = Date.now();
        const result = work();
        console.log(`      (${what} took ${Math.round((Date.now() - began) / 1000)} s)`);
        return result;
    }
});
