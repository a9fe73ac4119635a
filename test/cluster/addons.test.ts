import { strict as assert } from "node:assert";
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterConfig } from "../../config/schema/cluster";
import { addonFiles } from "../support/addonFiles";
import { LabCluster } from "../support/lab/labCluster";

describe("add-ons @long", function () {
    this.timeout(600_000);
    this.bail(true);

    const password = "a password in values";
    const uninitialized = "node.cloudprovider.kubernetes.io/uninitialized";
    let cluster: LabCluster;
    let addons: ReturnType<typeof addonFiles>;
    const config = (changes: Partial<ClusterConfig>) =>
        cluster.config(["m1"], ["w1"], { cloudProvider: "external", ...changes });
    const greeting = (key: string) => {
        const output = `--output=jsonpath={.data.${key}}`;
        return atob(cluster.kubectl("--namespace=greeting", "get", "secret/greeting", output));
    };

    before(async () => {
        cluster = new LabCluster("addons");
        addons = addonFiles(cluster.stack.folder);
        await cluster.lab.up(["lb", "m1", "w1"]);
        const chart = { ...addons.greeting, values: { words: "welcome" } };
        cluster.stack.configure({
            cluster: config({ addons: [chart, addons.kinds, addons.sample] }),
            secrets: { "cluster.addons[0].values.passwords[0]": password },
        });
        cluster.stack.upOrThrow();
    });
    after(() => cluster?.remove());

    it("are installed in their order, and their secrets stay out of the plain state", () => {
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
        cluster.stack.configure({ cluster: config({ network: { cni: "none" } }) });
        const { status, output } = cluster.stack.up();
        assert.notEqual(status, 0);
        assert.match(output, /removes flannel from the running cluster.*network\.removeCni: flannel/);
        cluster.kubectl("--namespace=kube-flannel", "get", "daemonset/kube-flannel-ds");
        assert.equal(greeting("words"), "welcome");
    });

    it("follow their files and values, and are removed when they leave the list", () => {
        appendFileSync(join(addons.greeting.chart, "templates/greeting.yaml"), "  more: words\n");
        const network = { cni: "none", removeCni: "flannel" } as const;
        cluster.stack.configure({ cluster: config({ addons: [addons.greeting, addons.kinds], network }) });
        cluster.stack.upOrThrow();
        assert.deepEqual([greeting("words"), greeting("more")], ["hello", "words"]);
        assert.equal(cluster.kubectl("get", "samples", "--output=name"), "");
        assert.doesNotMatch(cluster.kubectl("get", "daemonsets", "--all-namespaces"), /flannel/);
    });

    it("do not hold up 'pulumi destroy'", () => {
        cluster.stack.destroyOrThrow();
        assert.doesNotMatch(cluster.stack.export(), /kubernetes:/);
    });
});
