import { strict as assert } from "node:assert";
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { addonFiles } from "../support/addonFiles";
import { cluster, describePart } from "../support/lab/parts";

describePart("add-ons", { hosts: ["m1", "w1"], creates: true }, () => {
    const password = "a password in values";
    const uninitialized = "node.cloudprovider.kubernetes.io/uninitialized";
    let addons: ReturnType<typeof addonFiles>;
    const greeting = (key: string) => {
        const output = `--output=jsonpath={.data.${key}}`;
        return atob(cluster.kubectl("--namespace=greeting", "get", "secret/greeting", output));
    };

    it("are installed in their order, and their secrets stay out of the plain state", () => {
        addons = addonFiles(cluster.stack.folder);
        const chart = { ...addons.greeting, values: { words: "welcome" } };
        cluster.secrets = { "cluster.addons[0].values.passwords[0]": password };
        cluster.up({ cloudProvider: "external", addons: [chart, addons.kinds, addons.sample], protect: false });
        cluster.secrets = {};
        assert.deepEqual([greeting("words"), greeting("password")], ["welcome", password]);
        assert.equal(cluster.kubectl("get", "samples", "--output=name"), "sample.example.com/first");
        const state = cluster.stack.stateFile();
        assert.ok(!state.includes(password) && !state.includes(btoa(password)));
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("run before a cloud controller has initialized the nodes, unlike ordinary pods", () => {
        assert.deepEqual(cluster.readyNodes(), ["m1", "w1"]);
        for (const node of ["m1", "w1"]) {
            const taints = cluster.kubectl("get", "node", node, "--output=jsonpath={.spec.taints[*].key}");
            assert.ok(taints.split(" ").includes(uninitialized), `${node}: ${taints}`);
        }
        cluster.kubectl("taint", "nodes", "--all", `${uninitialized}-`);
        cluster.kubectl("--namespace=kube-system", "rollout", "status", "deployment/coredns", "--timeout=120s");
    });

    it("keep the network unless its change is confirmed, and nothing else changes", () => {
        cluster.upFails(
            { network: { cni: "none" }, addons: [] },
            /removes flannel from the running cluster.*network\.removeCni: flannel/,
        );
        cluster.kubectl("--namespace=kube-flannel", "get", "daemonset/kube-flannel-ds");
        assert.equal(greeting("words"), "welcome");
    });

    it("follow their files and values, and are removed when they leave the list", () => {
        appendFileSync(join(addons.greeting.chart, "templates/greeting.yaml"), "  more: words\n");
        const network = { cni: "none", removeCni: "flannel" } as const;
        cluster.up({ addons: [addons.greeting, addons.kinds], network });
        assert.deepEqual([greeting("words"), greeting("more")], ["hello", "words"]);
        assert.equal(cluster.kubectl("get", "samples", "--output=name"), "");
        assert.doesNotMatch(cluster.kubectl("get", "daemonsets", "--all-namespaces"), /flannel/);
    });

    it("do not hold up 'pulumi destroy'", () => {
        cluster.destroy();
        assert.doesNotMatch(cluster.stack.export(), /kubernetes:/);
    });
});
