import { strict as assert } from "node:assert";
import type { ClusterConfig } from "../../config/schema/cluster";
import { TestStack } from "../support/engine/stack";
import { told } from "../support/engine/told";
import { ExternalEtcdCluster } from "../support/lab/externalEtcdCluster";
import { ClientFiles } from "../support/pki/clientFiles";
import { expireSoon } from "../support/pki/memberCertificates";

type Existing = Extract<NonNullable<ClusterConfig["etcd"]>, { topology: "existing" }>;

describe("changes of a cluster with external etcd @long", function () {
    this.timeout(1_200_000);
    this.bail(true);

    let cluster: ExternalEtcdCluster;
    /** A second cluster, for which the first one's etcd is user-provided. */
    let other: TestStack;
    let files: ClientFiles;

    before(async () => {
        cluster = new ExternalEtcdCluster("etcd");
        await cluster.lab.up(["lb", "m1", "m2", "m3", "w1", "w2", "w3", "e1", "e2", "e3"]);
        cluster.declare(["m1", "m2"], ["e1", "e2", "e3"]);
        cluster.stack.upOrThrow();
    });
    after(async () => {
        other?.remove();
        await cluster?.remove();
    });

    it("shrinks to one master and grows to three without changes to etcd members", async () => {
        for (const wanted of [["m2"], ["m1", "m2", "m3"]]) {
            cluster.declare(wanted, cluster.members);
            assert.doesNotMatch(told(cluster.stack.plan()), / etcd-e\d/);
            cluster.stack.upOrThrow();
            await cluster.consistsAsDeclared();
        }
    });

    it("renews expiring certificates, one etcd member at a time, without failed requests", async () => {
        const before = await Promise.all(cluster.members.map(certificateOf));
        for (const member of cluster.members) {
            cluster.stack.import(expireSoon(cluster.stack.export(), member));
        }
        await cluster.underWrites(() => cluster.stack.upOrThrow());
        const now = await Promise.all(cluster.members.map(certificateOf));
        assert.equal(new Set([...before, ...now]).size, 2 * cluster.members.length);
        await cluster.consistsAsDeclared();
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("changes kubelet settings on one etcd member at a time without failed requests", async () => {
        cluster.declare(cluster.masters, cluster.members, {}, { kubeletConfiguration: { maxPods: 77 } });
        await cluster.underWrites(() => cluster.stack.upOrThrow());
        for (const member of cluster.members) {
            const { stdout } = await cluster.lab.ssh(
                cluster.labHost(member),
                "curl --silent --fail 127.0.0.1:10248/healthz; cat /var/lib/kubelet/config.yaml",
            );
            assert.match(stdout, /^ok[\s\S]*maxPods: 77/, member);
        }
        await cluster.consistsAsDeclared();
        assert.deepEqual(cluster.stack.plan(), []);
        cluster.declare(cluster.masters, cluster.members);
        cluster.stack.upOrThrow();
    });

    it("refuses to change the address of an etcd member", () => {
        cluster.declare(cluster.masters, cluster.members, { [cluster.members[0]]: { nodeIp: "192.0.2.99" } });
        assert.match(
            cluster.stack.up().output,
            /address of this host cannot be changed: the cluster has [\d.]+, and the configuration says 192\.0\.2\.99/,
        );
        cluster.declare(cluster.masters, cluster.members);
        cluster.stack.upOrThrow();
    });

    it("refuses to change the etcd topology of an existing cluster", async () => {
        cluster.stack.configure({ cluster: cluster.config(cluster.masters, cluster.workers) });
        assert.match(
            cluster.stack.up().output,
            /the etcd topology cannot be changed: the cluster has external etcd, and the configuration says stacked/,
        );
        await cluster.consistsAsDeclared();
    });

    it("user-provided etcd: refuses an unreachable address before it initializes the cluster", () => {
        other = new TestStack("other");
        files = new ClientFiles(other.folder, keyOfEtcdCa(), certificateOfEtcdCa());
        refuses(
            { endpoints: ["https://127.0.0.1:9"] },
            /etcd at https:\/\/127.0.0.1:9 cannot be reached from this host/,
        );
    });

    it("user-provided etcd: refuses a CA that did not sign the members' certificates", () =>
        refuses({ caFile: files.otherCa }, /shows a certificate that the configured CA has not signed/));

    it("user-provided etcd: refuses a client certificate that etcd rejects", () =>
        refuses({ certificateFile: files.otherCertificate }, /does not accept the client certificate/, files.otherKey));

    it("user-provided etcd: refuses a client without read permission", async () => {
        for (const user of ["root", "kube-apiserver-etcd-client", "kube-etcd-healthcheck-client", "client"]) {
            await cluster.etcdctl("e2", `user add ${user} --no-password`);
        }
        for (const user of ["root", "kube-apiserver-etcd-client", "kube-etcd-healthcheck-client"]) {
            await cluster.etcdctl("e2", `user grant-role ${user} root`);
        }
        await cluster.etcdctl("e2", "auth enable");
        refuses({}, /does not let the client certificate's user read: .*permission denied/);
    });

    it("user-provided etcd: creates a cluster with its own key prefix and an authorized user", async () => {
        await cluster.etcdctl("e2", "user grant-role client root");
        configure({}, files.key);
        other.upOrThrow();
        const { stdout } = await cluster.lab.ssh("w2", "ls /etc/kubernetes/manifests");
        assert.doesNotMatch(stdout, /etcd/);
        other.destroyOrThrow();
    });

    it("removes a lost worker and a lost master through a host that joins as a master", async () => {
        for (const dead of ["m1", "w1"]) {
            await cluster.lab.crash(dead);
        }
        cluster.kubectl("wait", "--for=condition=Ready=Unknown", "node/m1", "node/w1", "--timeout=180s");
        const config = cluster.config(["w3", "m2", "m3", "m1"], cluster.workers, {
            etcd: {
                topology: "external",
                hosts: cluster.members.map((name) => ({ name, host: cluster.addressOf(name) })),
            },
        });
        const lost = (hosts: ClusterConfig["masters"] = []) =>
            hosts.map((host) => ({ ...host, lost: ["m1", "w1"].includes(host.name) }));
        cluster.stack.configure({
            cluster: { ...config, masters: lost(config.masters), workers: lost(config.workers) },
        });
        cluster.stack.upOrThrow();
        cluster.workers = [];
        cluster.declare(["m2", "m3", "w3"], cluster.members);
        cluster.stack.upOrThrow();
        await cluster.consistsAsDeclared();
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("destroys the cluster, and leaves clean hosts", async () => {
        cluster.declare(cluster.masters, cluster.members);
        cluster.stack.upOrThrow();
        cluster.stack.destroyOrThrow();
        for (const host of [cluster.masters[0], ...cluster.members.map((member) => cluster.labHost(member))]) {
            const { stdout } = await cluster.lab.ssh(
                host,
                "ls /etc/kubernetes /var/lib/etcd; systemctl is-active kubelet; true",
            );
            assert.doesNotMatch(stdout, /\.conf|member|^active/m, `${host}: ${stdout}`);
        }
    });

    /** Fingerprint of the certificate that the member presents. */
    async function certificateOf(member: string): Promise<string> {
        const { stdout } = await cluster.lab.ssh(
            cluster.labHost(member),
            "echo | openssl s_client -connect 127.0.0.1:2379 2>/dev/null | openssl x509 -noout -fingerprint -sha256",
        );
        return stdout.trim();
    }

    function keyOfEtcdCa(): string {
        const { deployment } = JSON.parse(cluster.stack.export("--show-secrets"));
        const key = deployment.resources.find(({ urn }: { urn: string }) => urn.endsWith("::etcd-pki-etcd-ca-key"));
        return JSON.parse(key.outputs.privateKeyPem.plaintext);
    }

    function certificateOfEtcdCa(): string {
        const { deployment } = JSON.parse(cluster.stack.export());
        return deployment.resources.find(
            ({ urn }: { urn: string }) => urn.endsWith("::etcd-pki-etcd-ca") && urn.includes("SelfSignedCert"),
        ).outputs.certPem;
    }

    function configure(changes: Partial<Existing>, key: string): void {
        const endpoints = ["e2", "e3"].map((name) => `https://${cluster.addressOf(name)}:2379`);
        const etcd = {
            topology: "existing" as const,
            endpoints,
            caFile: files.ca,
            certificateFile: files.certificate,
            ...changes,
        };
        const { kubeadm, ...config } = cluster.config([], [], { etcd });
        const apiServer = { extraArgs: [{ name: "etcd-prefix", value: "/other" }] };
        other.configure({
            cluster: {
                ...config,
                kubeadm: { ...kubeadm, clusterConfiguration: { apiServer } },
                loadBalancer: undefined,
                endpoint: `${cluster.lab.host("w2").address}:6443`,
                masters: [{ name: "only", host: cluster.lab.host("w2").address }],
            },
            secrets: { etcdClientKey: key },
        });
    }

    function refuses(changes: Partial<Existing>, words: RegExp, key = files.key): void {
        configure(changes, key);
        const { status, output } = other.up();
        assert.notEqual(status, 0);
        assert.match(output, words);
        assert.doesNotMatch(output, /first-master-found/);
    }
});
