import { strict as assert } from "node:assert";
import { generateKeyPairSync, randomBytes } from "node:crypto";
import { sizeLimits } from "../../cli/support/askForLogs";
import { ageKey } from "../../components/hostFiles/ageKey";
import { installed } from "../support/engine/projects";
import { TestStack } from "../support/engine/stack";
import { StandInCluster } from "../support/engine/standInCluster";
import { secretForms } from "../support/pki/secretForms";
import { KeyFolder } from "../support/ssh/keyFolder";
import { TroubledHost } from "../support/ssh/troubledHost";
import { type SupportArchive, supportArchive } from "../support/supportArchive";

const base64 = (text: string): string => Buffer.from(text).toString("base64");

function assertHasNone({ files, said }: SupportArchive, secrets: Record<string, string>): void {
    const leaks = Object.entries({ ...files, said }).flatMap(([path, text]) =>
        Object.entries(secrets)
            .filter(([, secret]) => secretForms(secret).some((form) => text.includes(form)))
            .map(([kind]) => `${kind} in ${path}`),
    );
    assert.deepEqual(leaks, []);
}

describe("support, with a master at a real sshd and two dead hosts", function () {
    this.timeout(600_000);

    const registry = 'cluster.containerd.plugins["io.containerd.cri.v1.images"].registry.configs["example.com"]';
    /** The logs have these without a name, so only their values tell them. */
    const ofStack = {
        sudoPassword: "zq7 sudo",
        "sudoPasswords.w1": "zq7-own-sudo",
        sshPrivateKeyPassword: "zq7-of-key",
        s3SecretAccessKey: "zq7-bucket",
        [`${registry}.auth.password`]: 'zq7"registry',
        "cluster.addons[0].values.license": "zq7-first-line\nzq7-second-line",
    };
    const unmarked = { adminPassword: "zq7-admin", dsn: "zq7-database", accessKeyId: "zq7-access" };
    const pem = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ type: "pkcs1", format: "pem" });
    /** The stack knows none of these. */
    const ofHost = {
        privateKey: pem as string,
        bootstrapToken: "zq7abc.0123456789abcdef",
        serviceAccountToken: ['{"alg":"RS256"}', '{"sub":"a"}', "zq7"]
            .map((one) => btoa(one).replace(/=+/, ""))
            .join("."),
        encryptionKey: randomBytes(32).toString("base64"),
        certificateKey: randomBytes(32).toString("hex"),
        snapshotKey: ageKey(randomBytes(32)).identity,
        awsKey: "AKIAZQ7ZQ7ZQ7ZQ7ZQ7Z",
        proxyPassword: "zq7-proxy",
        registryLogin: base64("ann:zq7-pull"),
        signature: "zq7-signed",
        ofPod: "zq7-variable",
    };
    let keys: KeyFolder;
    let host: TroubledHost;
    let stack: TestStack;

    before(async () => {
        const { HOME } = process.env;
        keys = new KeyFolder();
        process.env.HOME = HOME; // it has the engine
        stack = new TestStack("prod", installed);
        keys.key("host");
        keys.key("id");
        keys.file("authorized", keys.publicKey("id"));
        host = await TroubledHost.start(keys);
        const at = (name: string, address: string) => ({ name, host: address, hostKey: keys.publicKey("host") });
        const { accessKeyId, ...values } = unmarked;
        stack.configure({
            cluster: {
                kubernetesVersion: "1.34.1",
                ssh: { port: host.sshd.port },
                loadBalancer: at("lb", "127.0.0.10"),
                masters: [at("m1", "127.0.0.1")],
                workers: [at("w1", "127.0.0.21")],
                snapshots: { s3: { endpoint: "https://s3.example.com", bucket: "etcd", accessKeyId } },
                addons: [{ name: "shop", chart: "oci://example.com/shop", version: "1.0.0", values }],
            },
            sshPrivateKey: keys.text("id"),
            secrets: ofStack,
        });
    });
    after(() => {
        host?.sshd.stop();
        keys?.remove();
        stack?.remove();
    });

    /** The master has this text in a step's log, in each journal, in the events, and in a file that `status` names. */
    function archiveWith(log: string, more = ""): SupportArchive {
        host.has(`mkdir /var/log/kubeadm-ha; echo ${base64(log)} | base64 -d >/var/log/kubeadm-ha/join.log
            program journalctl 'cat /var/log/kubeadm-ha/join.log; echo "journalctl $*"'
            program kubectl 'cat /var/log/kubeadm-ha/join.log; echo "kubectl $*"'
            program containerd 'echo containerd github.com/containerd/containerd/v2 v2.2.1 dea7da5'
            ${more}`);
        return supportArchive(stack);
    }

    it("writes status, settings, logs and events for its owner only, with one login", () => {
        const before = host.sshd.logged("Accepted publickey");
        const { files, mode, said } = archiveWith("the join has failed\n");
        assert.equal(host.sshd.logged("Accepted publickey"), before + 1);
        assert.equal(mode, 0o600);
        const journals = ["containerd", "kernel", "kubeadm-ha", "kubelet"].map((name) => `journal-${name}.log`);
        assert.deepEqual(Object.keys(files).sort(), [
            ...["events.txt", ...journals, "step-join.log"].map((name) => `hosts/m1/${name}`),
            ...["settings.txt", "status.json", "status.txt", "version.txt"],
        ]);
        assert.equal(files["hosts/m1/step-join.log"], "the join has failed\n");
        assert.match(files["hosts/m1/journal-kubelet.log"], /^journalctl .* --unit kubelet$/m);
        assert.match(files["hosts/m1/events.txt"], /^kubectl .* get events --all-namespaces/m);
        assert.match(files["settings.txt"], /^snapshots\.keep: 8 +# default$/m);
        assert.match(files["status.txt"], /^The support of Kubernetes 1\.34 ended on 2026-10-27/m);
        assert.match(files["status.txt"], /^m1 +\S.* +\d+\.\d+\S* +2\.2\.1\b/m);
        assert.match(files["status.txt"], /^red +w1: does not answer/m);
        assert.equal(JSON.parse(files["status.json"]).hosts[1].containerd, "2.2.1");
        assert.match(said, /Asks 3 hosts.*\nlb does not answer.*\nw1 does not answer/);
    });

    it("has no secret of any kind", () => {
        const { privateKey, bootstrapToken, serviceAccountToken, encryptionKey, certificateKey, ...others } = ofHost;
        const known = [...Object.values(ofStack), unmarked.adminPassword, unmarked.accessKeyId];
        const lines = [
            ...known.map((secret) => `saw ${secret} and ${JSON.stringify(secret)} and ${base64(secret)}`),
            privateKey,
            JSON.stringify(privateKey),
            keys.text("id"),
            `    client-key-data: ${base64(privateKey)}`,
            `kubeadm join lb:6443 ${bootstrapToken} --certificate-key ${certificateKey}`,
            `rejected ${serviceAccountToken}`,
            `key1:${encryptionKey}.`,
            `identity ${others.snapshotKey} for ${others.awsKey}`,
            `proxyconnect http://ann:${others.proxyPassword}@proxy:3128`,
            `HTTPS_PROXY=ann:${others.proxyPassword}@proxy:3128`,
            `header Basic ${others.registryLogin}`,
            `GET https://s3.example.com/etcd?X-Amz-Signature=${others.signature}`,
            `err=${JSON.stringify(JSON.stringify({ name: "DSN", value: others.ofPod }))}`,
            "the last line",
        ];
        const joined = `echo yes >/var/lib/kubeadm-ha/joined; program systemctl 'echo ${bootstrapToken} >&2; exit 1'`;
        const archive = archiveWith(`${lines.join("\n")}\n`, joined);
        for (const name of ["step-join.log", "journal-kubelet.log", "events.txt"]) {
            assert.match(archive.files[`hosts/m1/${name}`], /^saw \[secret\].*^the last line$/ms);
        }
        assert.match(archive.files["status.json"], /which services run \(\[secret\]/);
        assertHasNone(archive, { ...ofStack, ...unmarked, ...ofHost, login: keys.text("id"), line: "zq7-second-line" });
    });

    it("has the logs if the API server is dead and the status fails", () => {
        const refusal = "The connection to the server 127.0.0.1:6443 was refused";
        const dead = `program kubectl 'echo ${refusal} >&2; exit 1'; program uname 'kill -9 $(ps -o ppid= -p $PPID)'`;
        const { files } = archiveWith("the join has failed\n", dead);
        assert.equal(files["hosts/m1/events.txt"], `${refusal}\nended with status 1\n`);
        assert.equal(files["hosts/m1/step-join.log"], "the join has failed\n");
        assert.equal(JSON.parse(files["status.json"]).hosts[1].failedAt, "command");
    });

    it("keeps the last whole lines of long logs, within the size limit", () => {
        const long = "seq 100000 399999 >/var/log/kubeadm-ha/join.log; program kubectl 'yes token=1 | head -n 300000'";
        const { files } = archiveWith("", long);
        const logs = Object.entries(files).flatMap(([path, text]) => (path.startsWith("hosts/") ? text : []));
        assert.equal(Buffer.byteLength(logs.join("")), sizeLimits.host);
        assert.match(files["hosts/m1/step-join.log"], /^(\d{6}\n){1000,}399999\n$/);
    });
});

describe("support, with the settings in the state", function () {
    this.timeout(600_000);

    let cluster: StandInCluster;
    before(async () => {
        cluster = await StandInCluster.start("own");
    });
    after(() => cluster?.remove());

    it("hides the secrets that only the state has", () => {
        const s3 = { endpoint: "https://s3.example.com", bucket: "etcd", accessKeyId: "reader" };
        const config = cluster.config({ snapshots: { s3 } }, ["m1"], []);
        const secrets = { s3SecretAccessKey: "zq7-bucket", "cluster.upgrade.before": "true zq7-hook" };
        cluster.stack.configure({ cluster: config, secrets });
        cluster.stack.upOrThrow();
        cluster.stack.configureOwn({});
        cluster.hosts.setJournal(`saw ${Object.values(secrets).join(" and ")}\n`);
        const archive = supportArchive(cluster.stack);
        assert.equal(archive.files["hosts/m1/journal-kubelet.log"], "saw [secret] and [secret]\n");
        assert.match(archive.files["settings.txt"], /^snapshots\.s3\.bucket: "etcd"/m);
        assertHasNone(archive, secrets);
    });
});
