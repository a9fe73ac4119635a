import { strict as assert } from "node:assert";
import type { ClusterConfig } from "../../config/schema/cluster";
import { installed } from "../support/engine/projects";
import { TestStack } from "../support/engine/stack";
import { cluster, describePart } from "../support/lab/parts";
import { testImage } from "../support/lab/testImage";

/** User's pod on a master whose containers have the same names as those of the control plane. */
const nestedControlPlane = `
apiVersion: v1
kind: Pod
metadata: { name: nested, namespace: default }
spec:
  nodeName: m1
  containers:
    - &sleeper { name: etcd, image: "${testImage}", imagePullPolicy: Never, command: [sleep, infinity] }
    - { <<: *sleeper, name: kube-apiserver }
`;

describePart("hosts that belong to another cluster", { hosts: ["m1", "w1"] }, () => {
    /** Copy of the stack's file: the same hosts, but a different state. */
    let copy: TestStack;
    before(() => {
        copy = new TestStack("copy", installed);
    });
    after(() => copy?.remove());

    it("refuses a copied stack because of its cluster ID, even with 'reset: true'", async () => {
        const before = await traces();
        const config = cluster.config(["m1"], ["w1"]);
        const reset = (hosts: ClusterConfig["masters"] = []) => hosts.map((host) => ({ ...host, reset: true }));
        copy.configure({ cluster: { ...config, masters: reset(config.masters), workers: reset(config.workers) } });
        const { status, output } = copy.up("--continue-on-error");
        assert.notEqual(status, 0);
        assert.match(
            output,
            /lb: step install-load-balancer failed: this host belongs to another cluster of kubeadm-ha/,
        );
        assert.match(
            output,
            /m1: step prepare failed: this host is node m1 of another cluster .*, and its kubelet runs/,
        );
        assert.match(
            output,
            /w1: step prepare failed: this host is node w1 of another cluster .*, and its kubelet runs/,
        );
        assert.deepEqual(await traces(), before);
        copy.destroyOrThrow();
        assert.deepEqual(await traces(), before);
    });

    it("recognizes a load balancer of version 0.1.0 by its CA, and does not change it", async () => {
        await cluster.lab.ssh("lb", "mv /var/lib/kubeadm-ha/cluster-id /root");
        const before = await traces();
        const { output } = copy.up("--continue-on-error");
        assert.match(
            output,
            /lb: step install-load-balancer failed: this host is the load balancer of another cluster/,
        );
        copy.destroyOrThrow();
        assert.deepEqual(await traces(), before);
        await cluster.lab.ssh("lb", "mv /root/cluster-id /var/lib/kubeadm-ha");
    });

    it("does not mistake a user's containers for the control plane when settings change", async () => {
        cluster.apply(nestedControlPlane);
        cluster.kubectl("wait", "--for=condition=Ready", "pod/nested", "--timeout=60s");
        const apiServer = { extraArgs: [{ name: "profiling", value: "false" }] };
        cluster.up(cluster.kubeadmWith({ clusterConfiguration: { apiServer } }));
        const restarts = "--output=jsonpath={.status.containerStatuses[*].restartCount}";
        assert.equal(cluster.kubectl("get", "pod", "nested", restarts), "0 0");
        cluster.kubectl("delete", "pod", "nested", "--now");
    });

    it("refuses to turn a worker directly into a master", async () => {
        const { masters, workers } = cluster.settings;
        cluster.upFails(
            { masters: [...masters, ...workers], workers: [] },
            /w1 has the role worker in the cluster, and the configuration gives it the role master/,
        );
        cluster.up();
        await cluster.hasItsHosts();
    });

    /** Everything that a change would affect: nginx's file and settings, running services, and the cluster's nodes. */
    async function traces(): Promise<string[]> {
        const balancer = "cat /etc/kubeadm-ha/{nginx,load-balancer}.conf; systemctl is-active kubeadm-ha-load-balancer";
        const node = "cat /etc/kubeadm-ha/host.conf /var/lib/kubeadm-ha/joined; ls /etc/kubernetes /var/lib/etcd";
        const hosts = { lb: balancer, m1: node, w1: node };
        const shown = Object.entries(hosts).map(
            async ([name, command]) => (await cluster.lab.ssh(name, command)).stdout,
        );
        return [...(await Promise.all(shown)), ...cluster.readyNodes()];
    }
});
