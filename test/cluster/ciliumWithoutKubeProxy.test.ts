import { strict as assert } from "node:assert";
import { pieceFolder } from "../../toolchain/locate";
import { upWithImages } from "../support/lab/addonImages";
import { ciliumImages, ciliumNetwork, deleteAgentOf, keepsMachineKernel, waitForAgents } from "../support/lab/cilium";
import { followStatus, on, statusWith } from "../support/lab/followStatus";
import { cluster, describePart } from "../support/lab/parts";
import { atVersion, from, to } from "../support/lab/upgradeCluster";

const hosts = ["m1", "w1", "w2"];
const settings = () => ({
    network: ciliumNetwork(),
    ...cluster.kubeadmWith({ clusterConfiguration: { proxy: { disabled: true } } }),
});

describePart("Cilium in place of kube-proxy", { hosts, version: from, creates: true, settings }, () => {
    keepsMachineKernel();

    it("serves an application in a new cluster", async () => {
        await upWithImages(cluster, hosts, pieceFolder("cilium"), ciliumImages);
        await cluster.application.deploy();
        await cluster.application.serves(() => cluster.passesVerify());
    });

    it("has an agent that is not ready named by 'status', whose advice shows why and ends it", async () => {
        // An init container cannot copy its program into a full folder.
        await on("w2", "mount -t tmpfs -o size=4k tmpfs /opt/cni/bin");
        deleteAgentOf("w2");
        const output = await statusWith(/red +w2: its pod of cilium is not ready/);
        assert.doesNotMatch(output, /taint/);
        const follow = (verb) => {
            const [, advised] = new RegExp(`'kubectl (--namespace \\S+ ${verb} [^']+)'`).exec(output);
            return on("m1", `kubectl --kubeconfig /etc/kubernetes/admin.conf ${advised} 2>&1; true`);
        };
        assert.match(await follow("describe"), /No space left on device/);
        assert.match(await follow("logs"), /No space left on device/);
        await on("w2", "umount --lazy /opt/cni/bin");
        await follow("delete");
        await waitForAgents();
        await followStatus();
    });

    it("loses no request in an upgrade with a paused worker, and in its catch-up", async () => {
        await cluster.application.serves(() => {
            cluster.upWithHosts({ w2: { paused: true } }, atVersion(to));
            assert.deepEqual(cluster.nodesWith(to), ["m1", "w1"]);
            cluster.upWithHosts({ w2: {} });
        });
        assert.deepEqual(cluster.nodesWith(to), hosts);
        assert.equal(cluster.kubectl("get", "-n=kube-system", "daemonset/kube-proxy", "--ignore-not-found"), "");
        await followStatus();
    });

    it("returns on each node in a round of reboots", async () => {
        cluster.up({ maintenance: { generation: 1, packages: "none", reboot: "always" } });
        cluster.application.isIntact();
        cluster.passesVerify();
    });

    it("follows a new endpoint without a failed request, and then does without the old one", async () => {
        await cluster.lab.up(["lb2"]);
        await cluster.application.serves(async () => {
            cluster.up(cluster.behindSecondLoadBalancer());
            await waitForAgents();
        });
        await cluster.lab.crash("lb");
        cluster.passesVerify();
        await cluster.lab.start("lb");
        await followStatus();
    });

    it("works after the restore of a snapshot", async () => {
        const snapshot = cluster.stack.takeSnapshot();
        cluster.kubectl("delete", "service/web");
        const { status, output } = cluster.stack.restore(snapshot);
        assert.equal(status, 0, output);
        cluster.stack.upOrThrow("--refresh");
        cluster.passesVerify();
        cluster.application.isIntact();
        await cluster.application.serves(() => followStatus());
        assert.deepEqual(cluster.stack.plan(), []);
    });
});
