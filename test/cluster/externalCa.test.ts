import { strict as assert } from "node:assert";
import { rmSync } from "node:fs";
import { join } from "node:path";
import type { ClusterConfig } from "../../config/schema/cluster";
import { earlierVersions, newestVersion } from "../../toolchain/kubernetes/releases";
import { LabCluster } from "../support/lab/labCluster";
import { UserCas } from "../support/pki/userCas";

const [{ kubernetes: from }] = earlierVersions;
const { kubernetes: to } = newestVersion;

describe("user-provided CAs @long", function () {
    this.timeout(1_800_000);
    this.bail(true);

    const masters = ["m1", "m2"];
    const workers = ["w1"];
    let version = from;
    let certSANs: string[] = [];
    let cluster: LabCluster;
    let cas: UserCas;

    before(async () => {
        cluster = new LabCluster("ext-ca");
        cas = new UserCas(join(cluster.stack.folder, "cas"));
        await cluster.lab.up(["lb", "lb2", "m1", "m2", "m3", "w1"]);
    });
    after(() => cluster?.remove());

    it("changes no host if the signing command fails, and creates the cluster in the next run", async () => {
        cas.fallIll('[ "$KUBEADM_HA_CERTIFICATE" != ext-ca-pki-m2-etcd-peer ] || exit 3');
        declare();
        const { status, output } = cluster.stack.up();
        assert.notEqual(status, 0);
        assert.match(output, /ext-ca-pki-m2-etcd-peer: the command that signs .* it ended with status 3/);
        const { stdout } = await cluster.lab.ssh("m1", "ls -A /etc/kubernetes 2>/dev/null || true");
        assert.equal(stdout.trim(), "");
        cas.fallIll();
        const started = Date.now();
        cluster.stack.upOrThrow();
        console.log(`      (took ${((Date.now() - started) / 1000).toFixed(0)} s)`);
        await cluster.consistsOf(masters, workers);
    });

    it("plans no changes for the same configuration, and signs no certificates", () => {
        cas.forgetCalls();
        assert.deepEqual(cluster.stack.plan(), []);
        cluster.stack.upOrThrow();
        assert.deepEqual(cas.forgetCalls(), []);
    });

    it("stores no CA keys on hosts or in the state", async () => {
        const lines = cas.keyLines();
        const state = cluster.stack.export("--show-secrets");
        assert.deepEqual(
            lines.filter((line) => state.includes(line)),
            [],
        );
        const places =
            "/etc /run /root /tmp /home /opt /usr/local /var/lib/kubeadm-ha /var/lib/kubelet /var/lib/etcd /var/log";
        for (const host of ["lb", ...masters, ...workers]) {
            const patterns = { stdin: lines.map((line) => `${line}\n`).join("") };
            const words = `cat >/dev/shm/patterns; grep --recursive --files-with-matches --fixed-strings --file /dev/shm/patterns ${places} 2>/dev/null; find / -xdev -name '*ca.key' -o -name super-admin.conf; rm /dev/shm/patterns`;
            assert.equal((await cluster.lab.ssh(host, words, patterns)).stdout, "", host);
        }
    });

    it("turns off certificate rotation in kubelets, so that no signing requests remain", async () => {
        assert.equal(cluster.kubectl("get", "certificatesigningrequests", "--output=name"), "");
        for (const host of [...masters, ...workers]) {
            const { stdout } = await cluster.lab.ssh(host, "grep rotateCertificates /var/lib/kubelet/config.yaml");
            assert.equal(stdout, "rotateCertificates: false\n", host);
        }
        // The API servers can connect to kubelets.
        assert.match(cluster.kubectl("logs", "--namespace=kube-system", "etcd-m2", "--tail=1"), /./);
    });

    it("adds a master without failed requests, after all its certificates are signed", async () => {
        masters.push("m3");
        declare();
        cas.fallIll('[ "$KUBEADM_HA_CERTIFICATE" != ext-ca-pki-m3-apiserver ] || KUBEADM_HA_USAGES=clientAuth');
        const { output } = cluster.stack.up();
        assert.match(output, /ext-ca-pki-m3-apiserver: .* it lacks the extended key usage serverAuth/);
        assert.deepEqual(cluster.readyNodes(), ["m1", "m2", "w1"]);
        cas.fallIll();
        await cluster.underWrites(() => cluster.stack.upOrThrow());
        await cluster.consistsOf(masters, workers);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("adds a name to the API server certificates without a restart", async () => {
        const before = await startsOf("kube-apiserver");
        certSANs = ["api.example.com"];
        declare();
        cas.forgetCalls();
        await cluster.underWrites(() => cluster.stack.upOrThrow());
        assert.deepEqual(
            cas.forgetCalls(),
            masters.map((master) => `ext-ca-pki-${master}-apiserver`),
        );
        for (const master of masters) {
            assert.match(await shownBy(master, 6443, "-ext subjectAltName"), /DNS:api\.example\.com/);
        }
        assert.deepEqual(await startsOf("kube-apiserver"), before);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("changes the endpoint if the certificates keep the name of the present one", async () => {
        declare(undefined, cluster.behindSecondLoadBalancer());
        const { output } = cluster.stack.up();
        const [present] = cluster.stack.output("endpoint").split(":");
        assert.match(output, new RegExp(`lacks the name of the present one, ${present}`));
        certSANs.push(present);
        declare(undefined, cluster.behindSecondLoadBalancer());
        await cluster.underWrites(() => cluster.stack.upOrThrow());
        assert.deepEqual(cluster.stack.plan(), []);
        assert.deepEqual(cluster.readyNodes(), [...masters, ...workers]);
        declare();
        cluster.stack.upOrThrow();
    });

    it("renews all certificates, one master at a time, without failed requests", async () => {
        const before = await serialsOf();
        const clock =
            "urn:pulumi:ext-ca::kubeadm-ha::kubeadm:index:KubeadmCluster$kubeadm:index:Pki$tls:index/selfSignedCert:SelfSignedCert::ext-ca-pki-renewal";
        await cluster.underWrites(() => cluster.stack.upOrThrow("--replace", clock));
        await cluster.consistsOf(masters, workers);
        const after = await serialsOf();
        for (const [place, serial] of Object.entries(before)) {
            assert.notEqual(after[place], serial, place);
        }
        for (const master of masters) {
            for (const port of [6443, 2379]) {
                const shown = await shownBy(master, port, "-serial");
                assert.ok(Object.values(after).includes(shown.trim()), `${master}:${port}`);
            }
        }
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("upgrades Kubernetes without failed requests, and passes kubeadm's end-to-end suite", async () => {
        version = to;
        declare();
        await cluster.underWrites(() => cluster.stack.upOrThrow());
        await cluster.consistsOf(masters, workers);
        assert.deepEqual(cluster.kubeletVersions(), [`v${to}`]);
        assert.deepEqual(cluster.stack.plan(), []);
        const { status, output } = await cluster.kubeadmSuite("m2");
        assert.equal(status, 0, output);
    });

    it("recovers from a lost quorum, then adds a reinstalled master", async () => {
        for (const gone of ["m1", "m3"]) {
            await cluster.lab.crash(gone);
        }
        const { status, output } = cluster.stack.recover("m2");
        assert.equal(status, 0, output);
        rmSync(join(cluster.lab.folder, "hosts", "m1"), { recursive: true });
        await cluster.lab.up(["m1"]);
        masters.pop();
        declare();
        cluster.stack.upOrThrow();
        await cluster.consistsOf(masters, workers);
    });

    it("refuses to switch an existing cluster to different CAs or to Pulumi's CAs", () => {
        const folder = join(cluster.stack.folder, "other-cas");
        const { frontProxyCaFile, caFile } = new UserCas(folder).config;
        declare({ ...cas.config, caFile });
        assert.match(cluster.stack.up().output, /it is not signed by the CA|a node of a different cluster/);
        declare({ ...cas.config, frontProxyCaFile });
        cas.fallIll(`[ "$KUBEADM_HA_CA" != front-proxy ] || CA_KEYS=${folder} exec examples/external-ca/sign`);
        assert.match(
            cluster.stack.up().output,
            /trusts a different CA \(\/etc\/kubernetes\/pki\/front-proxy-ca\.crt\)/,
        );
        cas.fallIll();
        const { pki, ...own } = configOf();
        cluster.stack.configure({ cluster: own });
        assert.match(cluster.stack.up().output, /this host is a node of a different cluster \(the CAs do not match\)/);
        declare();
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.readyNodes(), [...masters, ...workers]);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("leaves no certificates or keys in use when the cluster is destroyed", async () => {
        cluster.stack.destroyOrThrow();
        for (const host of [...masters, ...workers]) {
            const { stdout } = await cluster.lab.ssh(
                host,
                "find /etc/kubernetes /var/lib/kubelet/pki -type f 2>/dev/null || true",
            );
            assert.equal(stdout, "", host);
        }
    });

    function configOf(external = cas.config): ClusterConfig {
        const config = cluster.config(masters, workers, {
            kubernetesVersion: version,
            packages: { source: "bundle", url: `file:///media/kubeadm-ha/${version}` },
            pki: { external },
        });
        return { ...config, kubeadm: { ...config.kubeadm, clusterConfiguration: { apiServer: { certSANs } } } };
    }

    function declare(external?: UserCas["config"], changes: Partial<ClusterConfig> = {}): void {
        cluster.stack.configure({ cluster: { ...configOf(external), ...changes } });
    }

    /** IDs of the containers with this name, one for each master. An ID changes when a container restarts. */
    async function startsOf(container: string): Promise<string[]> {
        const starts = masters.map((master) => cluster.lab.ssh(master, `crictl ps --name '^${container}$' --quiet`));
        return (await Promise.all(starts)).map(({ stdout }) => stdout);
    }

    async function shownBy(master: string, port: number, what: string): Promise<string> {
        const words = `openssl s_client -connect 127.0.0.1:${port} </dev/null 2>/dev/null | openssl x509 -noout ${what}`;
        return (await cluster.lab.ssh(master, words)).stdout;
    }

    /** Serial number of every certificate on every node, by host and file. */
    async function serialsOf(): Promise<Record<string, string>> {
        const serials: Record<string, string> = {};
        const list = `cd /etc/kubernetes
            for f in $(find pki -name '*.crt' ! -name '*ca.crt'); do echo "$f $(openssl x509 -in $f -noout -serial)"; done
            for f in $(ls *.conf | grep -v kubelet); do echo "$f $(sed -n 's/^ *client-certificate-data: //p' $f | base64 -d | openssl x509 -noout -serial)"; done
            echo "kubelet $(openssl x509 -in /var/lib/kubelet/pki/kubelet-client-current.pem -noout -serial)"`;
        for (const host of [...masters, ...workers]) {
            const { stdout } = await cluster.lab.ssh(host, list, { check: false });
            for (const line of stdout.trim().split("\n")) {
                const [file, serial] = line.split(" ");
                serials[`${host} ${file}`] = serial;
            }
        }
        return serials;
    }
});
