import { strict as assert } from "node:assert";
import { cluster, describePart } from "../support/lab/parts";
import { atVersion, from, to } from "../support/lab/upgradeCluster";

describePart("paused workers", { version: from, hosts: ["m1", "w1", "w2"], application: true }, () => {
    const kubeProxies = () => {
        const path = "{range .items[*]}{.spec.nodeName} {.spec.containers[0].image}{'\\n'}{end}";
        const pods = cluster.kubectl("get", "pods", "-n=kube-system", "-l=k8s-app=kube-proxy", `-o=jsonpath=${path}`);
        return pods.replaceAll(/\S+:v/g, "").split("\n").sort();
    };
    const maxPodsOf = (name) => cluster.kubectl("get", "node", name, "-o=jsonpath={.status.capacity.pods}");
    const change = () => ({ ...atVersion(to), ...cluster.kubeadmWith({ kubeletConfiguration: { maxPods: 99 } }) });
    const withPool = (paused) => ({ pools: { later: { paused, labels: { later: "yes" } } } });

    it("are what a run suggests, before any change, if a worker is off", async () => {
        await cluster.lab.up(["m5"]);
        cluster.upWithHosts({ w2: { pool: "later" }, w3: { host: cluster.addressOf("m5") } }, withPool(false));
        await cluster.lab.crash("w1");
        await cluster.lab.ssh("m1", "rm -f /var/log/kubeadm-ha/*.log");
        cluster.upFails(change(), /No host was changed/, /w1 does not answer.*set 'paused: true'/s);
        assert.equal((await cluster.lab.ssh("m1", "ls /var/log/kubeadm-ha")).stdout, "");
    });

    it("stay as they are, while an upgrade with a new setting reaches the others", async () => {
        // The user's pods would wait five minutes for a node that is off.
        cluster.kubectl("delete", "pods", "-l=app=web", "--field-selector=spec.nodeName=w1", "--force");
        cluster.kubectl("rollout", "status", "deployment/web", "--timeout=120s");
        const logins = await cluster.logins(["w2"]);
        await cluster.application.serves(() => {
            const output = cluster.upWithHosts({ w1: { paused: true } }, { ...change(), ...withPool(true) });
            assert.match(output, new RegExp(`Each of w1, w2 is paused, and lacks Kubernetes ${to}, one setting`));
            assert.match(output, /masters 0 of 1, workers 0 of 1, 2 paused/);
            assert.doesNotMatch(output, /warning: CoreDNS/);
        }, "w2");
        assert.equal(await cluster.logins(["w2"]), logins + 1);
        assert.deepEqual(cluster.nodesWith(to), ["m1", "w3"]);
        assert.deepEqual(["w2", "w3"].map(maxPodsOf), ["110", "99"]);
        assert.deepEqual(kubeProxies(), [`m1 ${to}`, `w1 ${from}`, `w2 ${from}`, `w3 ${to}`]);
        assert.deepEqual(cluster.stack.plan(), []);

        const { status, output } = cluster.stack.status();
        assert.equal(status, 1, output);
        assert.match(output, /w1: is paused, and lacks Kubernetes \S+, one setting; it does not answer/);
        assert.equal(cluster.stack.verify("--wait=120").status, 1);
    });

    it("catch up one after another, without a failed request", async () => {
        await cluster.application.serves(
            () => assert.match(cluster.up(withPool(false)), /w2 is no longer paused, and gets Kubernetes/),
            "m1",
        );
        assert.deepEqual(cluster.nodesWith(to), ["m1", "w2", "w3"]);
        await cluster.application.serves(async () => {
            await cluster.lab.start("w1");
            cluster.upWithHosts({ w1: {} });
        }, "m1");
        assert.deepEqual(["w1", "w2"].map(maxPodsOf), ["99", "99"]);
        cluster.kubectl(
            "rollout",
            "status",
            "-n=kube-system",
            "daemonset/kube-proxy",
            "deployment/coredns",
            "--timeout=180s",
        );
        assert.deepEqual(
            kubeProxies(),
            ["m1", "w1", "w2", "w3"].map((name) => `${name} ${to}`),
        );
        assert.doesNotMatch(
            cluster.kubectl("get", "-n=kube-system", "daemonset/kube-proxy", "deployment/coredns", "-o=yaml"),
            /paused/,
        );
        cluster.application.isIntact();
        cluster.passesVerify();
        await cluster.isSettled();
        assert.equal(cluster.stack.status().status, 0);
    });
});
