import { strict as assert } from "node:assert";
import { withServingCertificates } from "../support/configs/servingCertificates";
import { assertTrust, startBystander, token } from "../support/lab/bystander";
import { LabCluster } from "../support/lab/labCluster";

describe("rotation of the CAs with two masters and external etcd @long", function () {
    this.timeout(1_800_000);
    this.bail(true);

    const masters = ["m1", "m2"];
    const members = ["e1", "e2", "e3"];
    let cluster: LabCluster;
    let oldToken: string;

    before(async () => {
        cluster = new LabCluster("rot-etcd");
        await cluster.lab.up(["lb", ...masters, "w1", ...members]);
        declare({});
        cluster.stack.upOrThrow();
        oldToken = startBystander(cluster);
    });
    after(() => cluster?.remove());

    for (const rotate of ["trust", "sign"] as const) {
        it(`completes phase '${rotate}' without failed requests`, async () => {
            declare({ rotate });
            await phase();
        });
    }

    it("renews pod tokens before it removes the key that signed them", async () => {
        // Simulates a kubelet that got its token from an API server that still used the old key.
        const uid = cluster.kubectl("get", "pod", "bystander", "--output=jsonpath={.metadata.uid}");
        const file = `/var/lib/kubelet/pods/${uid}/volumes/kubernetes.io~projected/*/token`;
        await cluster.lab.ssh("w1", `printf %s '${oldToken}' >$(echo ${file})`);
        declare({ generation: 2 });
        await phase();
        assert.notEqual(token(cluster), oldToken);
        const { stdout } = await cluster.lab.ssh("w1", "cat /var/log/kubeadm-ha/prepare.log");
        assert.match(stdout, /has pods with tokens of the previous key/);
    });

    function declare(pki): void {
        const hosts = members.map((name) => ({ name, host: cluster.lab.host(name).address }));
        const config = cluster.config(masters, ["w1"], { pki, etcd: { topology: "external", hosts } });
        cluster.stack.configure({ cluster: withServingCertificates(config) });
    }

    async function phase(): Promise<void> {
        await cluster.underWrites(async () => {
            cluster.stack.upOrThrow();
            assert.deepEqual(cluster.readyNodes(), [...masters, "w1"]);
            assert.deepEqual(cluster.stack.plan(), []);
            await assertTrust(cluster, masters, ["w1"]);
        });
    }
});
