import { strict as assert } from "node:assert";
import { stringify } from "yaml";
import { flannel } from "../../components/addons/flannel";
import { cluster, describePart } from "../support/lab/parts";

describePart("changes that an add-on does not survive", { hosts: ["m1", "w1", "w2"] }, () => {
    const ofWorkers = () =>
        ["w1", "w2"].map((node) =>
            cluster.kubectl(
                "get",
                "pods",
                "-A",
                `--field-selector=spec.nodeName=${node}`,
                "-l=k8s-app!=kube-dns",
                "-o=name",
            ),
        );
    const settings = () =>
        [
            ["-n=kube-system", "configmap/kube-proxy", "daemonset/kube-proxy"],
            ["-n=kube-flannel", "configmap/kube-flannel-cfg", "daemonset/kube-flannel-ds"],
            ["-n=kube-system", "deployment/coredns", "-o=jsonpath={..image}"],
        ]
            .map((objects) => cluster.kubectl("get", "-o=jsonpath={.items[*]['data','spec']}", ...objects))
            .join("\n");
    let former: [pods: string[], settings: string];

    /** Only the first node's pod changes. Each run also reverts the edit of the test before it. */
    function isTakenBack(change: Parameters<typeof cluster.upFails>[0], message: RegExp, times = 2): void {
        for (let time = 0; time < times; time++) {
            cluster.upFails(change, message, /; the change is taken back(;|$)/m);
            assert.deepEqual([ofWorkers(), settings()], former);
        }
    }

    const withFlannel = (from: string, to: string) => {
        const objects = flannel({ podSubnet: "10.244.0.0/16", pluginOnHosts: true });
        const text = objects.map((object) => stringify(object).replace(from, to)).join("---\n");
        return { network: { cni: { manifest: cluster.manifest("network", text).manifest } } };
    };

    before(() => {
        cluster.kubectl("rollout", "status", "-n=kube-flannel", "daemonset/kube-flannel-ds", "--timeout=120s");
        cluster.kubectl("rollout", "status", "-n=kube-system", "deployment/coredns", "--timeout=120s");
        former = [ofWorkers(), settings()];
    });

    it("a feature gate that kube-proxy does not know", () =>
        isTakenBack(
            cluster.kubeadmWith({ kubeProxyConfiguration: { featureGates: { Mistyped: true } } }),
            /kube-proxy does not survive the change: its pod crashes on m1: .*unrecognized feature gate: Mistyped/,
        ));

    it("a mistake in flannel's ConfigMap", () =>
        isTakenBack(
            withFlannel('"EnableNFTables": false', '"EnableNFTables": "no"'),
            /kube-flannel-ds does not survive the change: its pod crashes on m1: .*EnableNFTables/,
        ));

    it("an image of CoreDNS that does not exist", () => {
        // flannel's change runs beside CoreDNS's, whose failure would leave it to the next run.
        cluster.up();
        isTakenBack(
            cluster.kubeadmWith({ clusterConfiguration: { dns: { imageRepository: "127.0.0.1:1/none" } } }),
            /coredns does not survive the change: its pod does not become ready on \w+ \(\w*Image\w*\)/,
            1,
        );
    });

    it("leave nothing behind when they are reverted", async () => {
        cluster.up();
        assert.deepEqual([ofWorkers(), settings()], former);
        assert.doesNotMatch(cluster.kubectl("get", "secrets", "-n=kube-system", "-o=name"), /kubeadm-ha-before/);
        await cluster.isSettled();
    });
});
