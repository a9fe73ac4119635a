import { strict as assert } from "node:assert";
import { members, withExternalEtcd } from "../support/lab/externalEtcd";
import { cluster, describePart } from "../support/lab/parts";
import { expireSoon } from "../support/pki/memberCertificates";

describePart("hosts of an external etcd", withExternalEtcd(["m2", "w1"]), () => {
    it("keeps the etcd CA key off all hosts, and other private keys readable only by root", async () => {
        for (const host of ["lb", "m2", "w1", ...members]) {
            const { stdout } = await cluster.lab.ssh(
                host,
                "find / -xdev \\( -path /proc -o -path /sys -o -path /media -o -path /var/lib/containerd \\) -prune -o -type f -print0 |" +
                    " xargs -0 grep -l --text -e 'PRIVATE KEY-----' 2>/dev/null | xargs -r stat --format='%a %n' | sort",
            );
            const keys = stdout
                .split("\n")
                .filter((line) => /\/etc\/kubernetes|\/run\/|\/var\/lib\/kubelet/.test(line));
            assert.deepEqual(
                keys.filter((line) => !line.startsWith("600 ")),
                [],
                host,
            );
            assert.doesNotMatch(stdout, /etcd\/ca\.key/, host);
            if (members.includes(host)) {
                assert.deepEqual(
                    keys.map((line) => line.split(" ")[1]),
                    ["healthcheck-client", "peer", "server"].map((name) => `/etc/kubernetes/pki/etcd/${name}.key`),
                );
            }
        }
    });

    it("refuses to change the etcd topology, and keeps the members", () => {
        cluster.upFails(
            { etcd: undefined },
            /the etcd topology cannot be changed: the cluster has external etcd, and the configuration says stacked/,
        );
        return cluster.hasItsHosts();
    });

    it("renews expiring certificates, one etcd member at a time, without failed requests", async () => {
        const before = await Promise.all(members.map(certificateOf));
        cluster.stack.import(members.reduce(expireSoon, cluster.stack.export()));
        await cluster.underWrites(() => cluster.stack.upOrThrow());
        const now = await Promise.all(members.map(certificateOf));
        assert.equal(new Set([...before, ...now]).size, 2 * members.length);
        await cluster.isSettled();
    });

    it("changes kubelet settings on one etcd member at a time without failed requests", async () => {
        await cluster.underWrites(() => cluster.up(cluster.kubeadmWith({ kubeletConfiguration: { maxPods: 77 } })));
        for (const member of members) {
            const { stdout } = await cluster.lab.ssh(
                member,
                "curl --silent --fail 127.0.0.1:10248/healthz; cat /var/lib/kubelet/config.yaml",
            );
            assert.match(stdout, /^ok[\s\S]*maxPods: 77/, member);
        }
        await cluster.isSettled();
    });

    /** Fingerprint of the certificate that the member presents. */
    async function certificateOf(member: string): Promise<string> {
        const { stdout } = await cluster.lab.ssh(
            member,
            "echo | openssl s_client -connect 127.0.0.1:2379 2>/dev/null | openssl x509 -noout -fingerprint -sha256",
        );
        return stdout.trim();
    }
});
