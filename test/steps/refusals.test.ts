import { strict as assert } from "node:assert";
import { assertRefused } from "../support/steps/checks";
import { external, stacked } from "../support/steps/configs";
import { oneMaster, onStacked, stackedCluster, threeMembers } from "../support/steps/situations";
import { stepsOf } from "../support/steps/steps";

describe("the steps refuse", () => {
    it("a node under another name", async () => {
        const renamed = stepsOf(stacked({ hosts: { w1: { name: "w2" } } }));
        await assertRefused(
            await stackedCluster(),
            renamed("w1", "prepare"),
            /is node w1 of the cluster, and the configuration calls it w2/,
        );
    });

    it("a master that was removed as lost", async () => {
        const cluster = await stackedCluster();
        cluster.switchOff("m3");
        await cluster.run(...stepsOf(stacked({ hosts: { m3: { lost: true } } }))("m1", "forget"));
        cluster.shell("m3", "systemctl start kubelet");
        await cluster.run(...onStacked("m3", "prepare"));
        await assertRefused(
            cluster,
            onStacked("m3", "join"),
            /was node m3 of the cluster, and the cluster has removed it/,
        );
    });

    for (const [file, message] of [
        ["/etc/kubernetes/manifests/kube-apiserver.yaml", /belongs to a cluster that kubeadm-ha did not create/],
        ["/var/lib/etcd/default/member/snap/db", /there is data of another etcd/],
    ] as const) {
        it(`a new master with ${file}`, async () => {
            const cluster = await oneMaster();
            cluster.shell("m3", `install -D /etc/machine-id ${file}`);
            await assert.rejects(cluster.run(...onStacked("m3", "prepare")), message);
            assert.ok(cluster.host("m3").has(file));
        });
    }
});

describe("a member of an external etcd refuses", () => {
    const change = (changes) => stepsOf(external(changes))("e1", "prepare", "maintain-etcd");

    for (const [what, changes, message] of [
        [
            "another address",
            { hosts: { e1: { nodeIp: "192.0.2.99" } } },
            /address of this host cannot be changed: .* says 192\.0\.2\.99/,
        ],
        [
            "a version for which the others are too old",
            { etcdVersion: "3.7.0-0" },
            /older than 3\.6\.11 cannot run beside it.*set etcd\.version to 3\.6\.11-0/s,
        ],
    ] as const) {
        it(what, async () => {
            const cluster = await threeMembers();
            const before = cluster.read("pods/e1.etcd");
            await assert.rejects(cluster.run(...change(changes)), message);
            await cluster.run(...change({}));
            assert.equal(cluster.read("pods/e1.etcd"), before);
        });
    }
});
