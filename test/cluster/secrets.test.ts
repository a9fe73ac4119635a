import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { secretsIn, secretsOf } from "../support/lab/clusterSecrets";
import { cluster, describePart } from "../support/lab/parts";
import { ProcessWatch } from "../support/lab/processWatch";

/** Files in which kubeadm itself stores private keys and kubeconfigs, and the API server's file with encryption keys. */
const kubeadmsOwn = /^\/etc\/kubernetes\/(pki\/((etcd\/)?[a-z-]+\.key|kubeadm-ha-encryption\.yaml)|[a-z-]+\.conf)$/;

describePart("secrets", { hosts: ["m1", "w1"], creates: true }, () => {
    let processes: string;
    let secrets: Map<string, string[]>;
    const said: string[] = [];
    const canary = {
        argv: "canary-in-a-command-line",
        environment: "canary-in-an-environment",
        file: "canary-in-a-file",
    };

    it("finds all keys and the passphrase while a cluster is created, grows and shrinks", async () => {
        await cluster.lab.up(["m2"]);
        const watch = await ProcessWatch.start(cluster.stack.folder);
        for (const entries of [{}, { m2: {} }, { m1: null }]) {
            cluster.change(cluster.hostsWith(entries));
            said.push(cluster.stack.upOrThrow("--diff", "--debug").output);
        }
        await cluster.lab.ssh("w1", `env SEEN=${canary.environment} bash -c 'sleep 1; : ${canary.argv}'`);
        await cluster.lab.ssh("w1", `echo ${canary.file} > /var/tmp/canary`);
        const seen = await watch.stop();
        processes = seen.processes;
        secrets = secretsOf(cluster, seen.stepFiles);
        // Three CAs, service accounts and administrator: three encodings each. Four keys that steps use, and the last
        // run's unused keys for two joins. The key that encrypts data in etcd. SSH key and passphrase.
        assert.equal(secrets.size, 5 * 3 + 4 + 2 + 1 + 2);
    });

    it("records command lines and environments of processes on hosts", () => {
        assert.ok(processes.includes(canary.argv));
        assert.ok(processes.includes(canary.environment));
    });

    it("keeps secrets out of command lines and environments", () =>
        assert.deepEqual(found(processes.replaceAll(cluster.stack.folder, "")), []));

    it("keeps secrets out of the engine's output, even with --diff and --debug", () => {
        assert.match(said.join(""), /debug: Registering resource/);
        assert.deepEqual(said.flatMap(found), []);
    });

    it("encrypts secrets in the exported state", () => {
        const state = cluster.stack.export();
        assert.match(state, /"ciphertext"/);
        assert.deepEqual(found(state), []);
    });

    it("encrypts secrets in the backend's files", () => {
        const files = cluster.stack.stateFiles();
        assert.ok(files.length > 0);
        assert.deepEqual(
            files.flatMap((file) => found(readFileSync(file, "utf8"))),
            [],
        );
    });

    it("stores secrets on hosts only in kubeadm's files, readable only by root", async () => {
        const forms = [canary.file, ...[...secrets.values()].flat()].join("\n");
        const places = await Promise.all(
            ["lb", "m1", "m2", "w1"].map(async (host) => {
                const { stdout } = await cluster.lab.ssh(
                    host,
                    "grep --recursive --files-with-matches --fixed-strings --text --devices=skip --file=- " +
                        "--exclude-dir=proc --exclude-dir=sys --exclude-dir=dev --exclude-dir=media / 2>/dev/null | " +
                        'while read -r file; do echo "$(stat --format="%a %U" "$file") $file"; done',
                    { stdin: `${forms}\n` },
                );
                return stdout
                    .trim()
                    .split("\n")
                    .filter(Boolean)
                    .map((line) => ({ host, line, path: line.split(" ")[2] }));
            }),
        );
        const all = places.flat();
        assert.deepEqual(
            all.filter(({ path }) => path === "/var/tmp/canary").map(({ host }) => host),
            ["w1"],
        );
        const elsewhere = all.filter(({ path }) => path !== "/var/tmp/canary" && !kubeadmsOwn.test(path));
        assert.deepEqual(elsewhere, []);
        const keys = all.filter(({ path }) => kubeadmsOwn.test(path));
        assert.deepEqual(
            keys.filter(({ line }) => !line.startsWith("600 root ")),
            [],
        );
        assert.deepEqual(
            keys.map(({ host, path }) => `${host} ${path}`).sort(),
            ["ca.key", "etcd/ca.key", "front-proxy-ca.key", "kubeadm-ha-encryption.yaml", "sa.key"].map(
                (file) => `m2 /etc/kubernetes/pki/${file}`,
            ),
        );
    });

    it("revokes a stolen worker: no reads, watches, certificates or tokens", async () => {
        cluster.apply(podWithSecret);
        const [get, watch, sign, token] = [
            "get node w1",
            "get pods --watch --all-namespaces --field-selector=spec.nodeName=w1",
            "certificate approve x",
            "create token default",
        ].map((words) => `kubectl --kubeconfig /etc/kubernetes/kubelet.conf --request-timeout=20s ${words} 2>&1; true`);
        const before = await cluster.lab.ssh("w1", get);
        assert.match(before.stdout, /^w1 /m);
        const output = cluster.up({ pki: { revoked: ["w1"] } });
        assert.match(output, /replace these Secrets, which pods of w1 could read: .*default\/of-a-pod/);
        for (const request of [get, watch, sign, token]) {
            const { stdout } = await cluster.lab.ssh("w1", request);
            // The API server denies what it cannot check, with status 500.
            assert.match(stdout, /InternalError|Internal Server Error/, request);
        }
        assert.doesNotMatch(cluster.kubectl("get", "nodes,pods", "--all-namespaces", "--output=wide"), /\bw1\b/);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    const podWithSecret = `
apiVersion: v1
kind: Secret
metadata: { name: of-a-pod }
stringData: { word: open-sesame }
---
apiVersion: v1
kind: Pod
metadata: { name: with-a-secret }
spec:
  nodeName: w1
  containers:
    - name: pause
      image: registry.k8s.io/pause:3.10.2
      env: [{ name: WORD, valueFrom: { secretKeyRef: { name: of-a-pod, key: word } } }]`;

    /** Names of the secrets in a text. */
    function found(text: string): string[] {
        return secretsIn(text, secrets);
    }
});
