import { strict as assert } from "node:assert";
import type { ClusterConfig } from "../../config/schema/cluster";
import { installed } from "../support/engine/projects";
import { TestStack } from "../support/engine/stack";
import { withExternalEtcd } from "../support/lab/externalEtcd";
import { cluster, describePart } from "../support/lab/parts";
import { ClientFiles } from "../support/pki/clientFiles";

type Existing = Extract<NonNullable<ClusterConfig["etcd"]>, { topology: "existing" }>;

describePart("user-provided etcd", withExternalEtcd(["m2", "w1"]), () => {
    /** A second cluster, for which the first one's etcd is user-provided. */
    let other: TestStack;
    let files: ClientFiles;

    before(async () => {
        await cluster.lab.up(["m3"]);
        other = new TestStack("other", installed);
        files = new ClientFiles(other.folder, keyOfEtcdCa(), certificateOfEtcdCa());
    });
    after(() => other?.remove());

    it("refuses an unreachable address before it initializes the cluster", () => {
        refuses(
            { endpoints: ["https://127.0.0.1:9"] },
            /etcd at https:\/\/127.0.0.1:9 cannot be reached from this host/,
        );
    });

    it("refuses a CA that did not sign the members' certificates", () =>
        refuses({ caFile: files.otherCa }, /shows a certificate that the configured CA has not signed/));

    it("refuses a client certificate that etcd rejects", () =>
        refuses({ certificateFile: files.otherCertificate }, /does not accept the client certificate/, files.otherKey));

    it("refuses a client without read permission", async () => {
        for (const user of ["root", "kube-apiserver-etcd-client", "kube-etcd-healthcheck-client", "client"]) {
            await cluster.etcdctl("e2", `user add ${user} --no-password`);
        }
        for (const user of ["root", "kube-apiserver-etcd-client", "kube-etcd-healthcheck-client"]) {
            await cluster.etcdctl("e2", `user grant-role ${user} root`);
        }
        await cluster.etcdctl("e2", "auth enable");
        refuses({}, /does not let the client certificate's user read: .*permission denied/);
    });

    it("creates a cluster with its own key prefix and an authorized user", async () => {
        await cluster.etcdctl("e2", "user grant-role client root");
        configure({}, files.key);
        other.upOrThrow();
        const { stdout } = await cluster.lab.ssh("m3", "ls /etc/kubernetes/manifests");
        assert.doesNotMatch(stdout, /etcd/);
        other.destroyOrThrow();
        await cluster.etcdctl("e2", "auth disable");
    });

    function keyOfEtcdCa(): string {
        const { deployment } = JSON.parse(cluster.stack.export("--show-secrets"));
        const key = deployment.resources.find(({ urn }: { urn: string }) => urn.endsWith("-pki-etcd-ca-key"));
        return JSON.parse(key.outputs.privateKeyPem.plaintext);
    }

    function certificateOfEtcdCa(): string {
        const { deployment } = JSON.parse(cluster.stack.export());
        return deployment.resources.find(
            ({ urn }: { urn: string }) => urn.endsWith("-pki-etcd-ca") && urn.includes("SelfSignedCert"),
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
                endpoint: `${cluster.lab.host("m3").address}:6443`,
                masters: [{ name: "only", host: cluster.lab.host("m3").address }],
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
