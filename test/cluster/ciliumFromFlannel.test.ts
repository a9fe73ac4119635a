import { strict as assert } from "node:assert";
import { pieceFolder } from "../../toolchain/locate";
import { importImages } from "../support/lab/addonImages";
import { ciliumImages, ciliumNetwork, deleteAgentOf, keepsMachineKernel, waitForAgents } from "../support/lab/cilium";
import { followStatus, on, statusWith } from "../support/lab/followStatus";
import { cluster, describePart } from "../support/lab/parts";

describePart("Cilium in place of flannel", { hosts: ["m1", "w1", "w2"], application: true }, () => {
    keepsMachineKernel();

    it("works after the steps of docs/network.md", async () => {
        const nodes = [...cluster.masters, ...cluster.workers];
        for (const node of nodes) {
            await importImages(cluster.lab, node, pieceFolder("cilium"), ciliumImages);
        }
        cluster.upFails({ network: ciliumNetwork() }, /confirm the change with network.removeCni: flannel/);
        cluster.up({ network: { ...ciliumNetwork(), removeCni: "flannel" } });
        for (const node of nodes) {
            await on(node, "rm /etc/cni/net.d/10-flannel.conflist");
            await cluster.lab.stop(node);
            await cluster.lab.start(node);
        }
        await waitForAgents();
        cluster.up({ network: ciliumNetwork() });
        cluster.passesVerify();
        cluster.application.isIntact();
        await cluster.application.serves(() => followStatus());
    });

    it("gives pods their network again when 'repair' creates a deleted Node", async () => {
        cluster.kubectl("delete", "node", "w2");
        await followStatus(/w2: it has joined, but the cluster has no Node/);
        await podsHaveTheirRanges();
    });

    it("is not green after kubelet has created a deleted Node, until 'repair'", async () => {
        cluster.kubectl("delete", "node", "w2");
        await on("w2", "systemctl restart kubelet");
        cluster.kubectl("wait", "--for=create", "--for=condition=Ready", "node/w2", "--timeout=120s");
        await followStatus(/yellow +w2: its pods have the addresses of its former Node/);
        await podsHaveTheirRanges();
    });

    it("is red while another link has the port of its tunnel, although the agent is ready", async () => {
        await on("w2", "ip link delete cilium_vxlan; ip link add other up type vxlan id 1 dstport 8472");
        deleteAgentOf("w2");
        await statusWith(/red +w2: .*cilium_vxlan is down\n.*delete the other link/);
        await on("w2", "ip link delete other");
        await followStatus();
        cluster.passesVerify();
    });

    async function podsHaveTheirRanges(): Promise<void> {
        cluster.passesVerify();
        cluster.application.isIntact();
        const range = cluster.kubectl("get", "node/w2", "-o=jsonpath={.spec.podCIDR}").replace("0/24", "");
        assert.ok((await on("w2", "ip -4 address show cilium_host")).includes(range));
        const onNode = ["--field-selector=spec.nodeName=w2", "-o=jsonpath={.items[*].status.podIP}"];
        for (const address of cluster
            .kubectl("get", "pods", ...onNode)
            .split(" ")
            .filter(Boolean)) {
            assert.ok(address.startsWith(range), `${address} is not in ${range}0/24`);
        }
    }
});
