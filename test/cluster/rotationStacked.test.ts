import { strict as assert } from "node:assert";
import { withServingCertificates } from "../support/configs/servingCertificates";
import { assertTrust, startBystander } from "../support/lab/bystander";
import { cluster, describePart } from "../support/lab/parts";
import { to } from "../support/lab/upgradeCluster";

/** Folder on m1 with a copy of the first PKI, for the last tests. */
const old = "/root/old-pki";

const needs = {
    application: true,
    hosts: ["m1", "m2", "m3", "w1", "w2"],
    version: to,
    settings: withServingCertificates,
};

describePart("rotation of the CAs and the service-account key", needs, () => {
    const publishedCa = () => cluster.kubectl("get", "configmap", "kube-root-ca.crt", "-o=jsonpath={.data.*}");
    let oldToken: string;
    let oldCa: string;
    let containers: string;

    before(async () => {
        await cluster.lab.ssh("m1", `cp -r /etc/kubernetes/pki ${old}`);
        oldToken = startBystander(cluster);
        oldCa = publishedCa();
        containers = cluster.application.containers();
    });

    it("refuses to skip a rotation phase, and changes nothing", async () => {
        const before = await pkiOf("m2");
        for (const pki of [{ rotate: "sign" as const }, { generation: 2 }]) {
            cluster.upFails({ pki }, /this node has missed a phase of the CA rotation/);
        }
        assert.equal(await pkiOf("m2"), before);
    });

    it("trusts the new CAs in addition to the old ones in phase 'trust'", async () => {
        cluster.change({ pki: { rotate: "trust" } });
        await cluster.underClients(finishPhase);
        assert.equal(await casOf("w1"), 2);
    });

    it("signs all certificates with the new CAs in phase 'sign', despite an interruption", async () => {
        cluster.change({ pki: { rotate: "sign" } });
        await cluster.underClients(async () => {
            await cluster.upCutOff("m2", "maintain", "renew all");
            await finishPhase();
        });
        assert.doesNotMatch(cluster.kubectl("get", "certificatesigningrequests", "--output=name"), /kubelet-of/);
    });

    it("adds new nodes during phase 'sign'", async () => {
        await cluster.add("m4", "w3");
        cluster.up();
        await cluster.consistsOf(cluster.masters, cluster.workers);
    });

    it("trusts only the new CAs after the last phase", async () => {
        cluster.change({ pki: { generation: 2 } });
        await cluster.underClients(finishPhase);
        assert.ok(!publishedCa().includes(oldCa));
        assert.equal(await casOf("w1"), 1);
        for (const host of [...cluster.masters, ...cluster.workers]) {
            const { stdout } = await cluster.lab.ssh(
                host,
                "ls /etc/kubernetes/pki /run/kubeadm-ha /var/lib/kubeadm-ha",
            );
            assert.doesNotMatch(stdout, /signing-ca|rotation|shared-pki|token-key/, host);
        }
    });

    it("ends with a snapshot that can be restored, unlike the earlier ones", () => {
        const { status, output } = cluster.stack.testRestore();
        assert.equal(status, 0, output);
        const { stdout } = cluster.stack.command("snapshot", "--list");
        assert.match(stdout, /^before-ca-change-\w+ .*cannot be restored: it is from before or during a CA rotation$/m);
    });

    it("rejects certificates and tokens that were signed with the old keys", async () => {
        const asked = async (words: string) => (await cluster.lab.ssh("m1", words, { check: false })).stdout.trim();
        const status = "--silent --insecure --output /dev/null --write-out '%{http_code}'";
        const api = `https://${cluster.lab.host("m2").address}:6443/api/v1/nodes`;
        // Client certificate for the administrators' group, signed now with the old CA's key.
        const forged =
            `openssl req -new -newkey rsa:2048 -nodes -keyout ${old}/f.key -subj /O=system:masters/CN=f -out ${old}/f.csr 2>/dev/null && ` +
            `openssl x509 -req -in ${old}/f.csr -CA ${old}/ca.crt -CAkey ${old}/ca.key -days 1 -out ${old}/f.crt 2>/dev/null`;
        assert.equal(await asked(`${forged}; curl ${status} --cert ${old}/f.crt --key ${old}/f.key ${api}`), "401");
        const proxied = "--header 'X-Remote-User: f' --header 'X-Remote-Group: system:masters'";
        const proxy = `--cert ${old}/front-proxy-client.crt --key ${old}/front-proxy-client.key`;
        assert.equal(await asked(`curl ${status} ${proxy} ${proxied} ${api}`), "401");
        assert.equal(await asked(`curl ${status} --header 'Authorization: Bearer ${oldToken}' ${api}`), "401");
        const etcd = `--cert ${old}/etcd/healthcheck-client.crt --key ${old}/etcd/healthcheck-client.key`;
        assert.equal(await asked(`curl ${status} ${etcd} https://127.0.0.1:2379/health`), "000");
    });

    it("does not restart user pods, and passes kubeadm's end-to-end suite", async () => {
        const restarts = "--output=jsonpath={.status.containerStatuses[0].restartCount}";
        assert.equal(cluster.kubectl("get", "pod", "bystander", restarts), "0");
        assert.equal(cluster.application.containers(), containers);
        cluster.kubectl("delete", "pod", "bystander");
        await cluster.passesSuite();
    });

    async function finishPhase(): Promise<void> {
        cluster.up();
        await cluster.isSettled();
        await assertTrust(cluster, cluster.masters, cluster.workers);
    }

    async function casOf(host: string): Promise<number> {
        const { stdout } = await cluster.lab.ssh(
            host,
            "grep -c BEGIN /etc/kubernetes/pki/ca.crt; sed -n 's/.*authority-data: //p' /etc/kubernetes/kubelet.conf | base64 -d | grep -c BEGIN",
        );
        const [file, kubeconfig] = stdout.trim().split("\n").map(Number);
        assert.equal(file, kubeconfig);
        return file;
    }

    async function pkiOf(host: string): Promise<string> {
        const { stdout } = await cluster.lab.ssh(
            host,
            "cd /etc/kubernetes && cat $(find . -type f | sort) | sha256sum",
        );
        return stdout;
    }
});
