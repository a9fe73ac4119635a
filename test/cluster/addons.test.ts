import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { addonFiles } from "../support/addonFiles";
import { cluster, describePart } from "../support/lab/parts";
import { testImage } from "../support/lab/testImage";

/** The hook ends when its ConfigMap exists. */
const hooked = `apiVersion: v1
kind: ConfigMap
metadata: { name: hooked }
data: { values: {{ toJson .Values | quote }} }
---
apiVersion: batch/v1
kind: Job
metadata: { name: "{{ .Values.hook }}", annotations: { helm.sh/hook: "post-install,post-upgrade" } }
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{ name: hook, image: "${testImage}", command: [sh, -c, exit], envFrom: [configMapRef: { name: "{{ .Values.hook }}" }] }]
`;

describePart("add-ons", { hosts: ["m1", "w1"], creates: true }, () => {
    const password = "a password in values";
    let addons: ReturnType<typeof addonFiles>;
    const greeting = (key: string) => {
        const output = `--output=jsonpath={.data.${key}}`;
        return atob(cluster.kubectl("--namespace=greeting", "get", "secret/greeting", output));
    };

    it("are installed in their order, and their secrets stay out of the plain state", () => {
        addons = addonFiles(cluster.stack.folder);
        const chart = { ...addons.greeting, values: { words: "welcome" } };
        cluster.secrets = { "cluster.addons[0].values.passwords[0]": password };
        cluster.up({ addons: [chart, addons.kinds, addons.sample], protect: false });
        cluster.secrets = {};
        assert.deepEqual([greeting("words"), greeting("password")], ["welcome", password]);
        assert.equal(cluster.kubectl("get", "samples", "--output=name"), "sample.example.com/first");
        const state = cluster.stack.stateFile();
        assert.ok(!state.includes(password) && !state.includes(btoa(password)));
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("continue after a run was killed in a chart's hook, also if that is taken back, and drop a default for []", async () => {
        const chart = join(cluster.stack.folder, "hooked");
        cpSync(addons.greeting.chart, chart, { recursive: true });
        writeFileSync(join(chart, "templates/greeting.yaml"), hooked);
        const [before, uids] = [cluster.settings.addons, new Set()];
        const valuesWith = (hook) => ({ hook, passwords: [] });
        const configure = (values) =>
            cluster.change({ addons: [...before, { name: "hooked", chart, namespace: "default", values }] });
        // The last one is taken back.
        for (const [hook, wanted = hook] of [["install"], ["upgrade"], ["mistake", "upgrade"]]) {
            configure(valuesWith(hook));
            const engine = cluster.stack.startUp(() => {});
            cluster.kubectl("wait", "--for=create", `job/${hook}`, "--timeout=120s");
            // As the end of a CI job does. Otherwise, the plugin could finish.
            const plugins = execFileSync("pgrep", ["--parent", `${engine.pid}`], { encoding: "utf8" })
                .trim()
                .split("\n");
            execFileSync("kill", ["-KILL", `${engine.pid}`, ...plugins]);
            await once(engine, "exit");
            engine.stdout.destroy();
            engine.stderr.destroy();
            cluster.stack.pulumiOrThrow(["cancel", "--yes"]);
            const read = (path) => cluster.kubectl("get", "configmap/hooked", `--output=jsonpath={${path}}`);
            uids.add(read(".metadata.uid"));
            cluster.kubectl("create", "configmap", hook);
            const values = valuesWith(wanted);
            configure(values);
            assert.match(cluster.up(), /continues the interrupted Helm release default\/hooked/);
            assert.deepEqual(JSON.parse(read(".data.values")), { words: "hello", ...values });
            assert.equal(uids.add(read(".metadata.uid")).size, 1);
        }
        cluster.clearPendingCreates();
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("take over objects, also after an interruption and under a new name, and remove only their own", () => {
        const { addons: before } = cluster.settings;
        const objects = [
            "kind: Namespace, metadata: { name: data }",
            ...["found", "own"].map((name) => `kind: ConfigMap, metadata: { name: ${name} }, data: { a: new }`),
        ];
        const text = objects.map((one) => `{ apiVersion: v1, ${one} }`).join("\n---\n");
        const addon = { ...cluster.manifest("first", text), namespace: "data" };
        const present = (key = "a") =>
            cluster.kubectl(
                "get",
                "configmaps",
                "--namespace=data",
                `-o=jsonpath={.items[?(@.data.${key}=='new')].metadata.name}`,
            );
        cluster.kubectl("create", "namespace", "data");
        cluster.kubectl("create", "configmap", "found", "--namespace=data", "--from-literal=a=old");
        cluster.up({ addons: [...before, addon] });
        // What a run leaves that is killed before it has saved them.
        for (const urn of new Set(
            cluster.stack.export().match(/urn:[^"]+(-data-own|-daemonset-kube-flannel[^"]+)(?=")/g),
        )) {
            const state = JSON.parse(cluster.stack.export(), (_, value) =>
                Array.isArray(value) ? value.filter((one) => ![one, one?.urn].includes(urn)) : value,
            );
            cluster.stack.import(JSON.stringify(state));
        }
        cluster.up();
        cluster.up({ addons: [...before, { ...addon, name: "second" }] });
        assert.equal(present(), "found own");
        cluster.manifest("first", text.replaceAll("a: new", "b: new"));
        cluster.up();
        cluster.up({ addons: before });
        assert.deepEqual([present(), present("b")], ["", "found"]);
    });

    it("keep Namespaces and CRDs, and a chart until its CRD is deleted", () => {
        const { addons: before } = cluster.settings;
        const shop = { name: "shop", chart: join(cluster.stack.folder, "shop"), namespace: "shop" };
        cpSync(addons.greeting.chart, shop.chart, { recursive: true });
        const crd = readFileSync(addons.kinds.manifest, "utf8")
            .replaceAll("sample", "order")
            .replace("Sample", "Order");
        writeFileSync(join(shop.chart, "templates/orders.yaml"), crd);
        const labels = cluster.manifest(
            "labels",
            "{ apiVersion: v1, kind: Namespace, metadata: { name: shop, labels: { a: b } } }",
        );
        const order = cluster.manifest(
            "order",
            "{ apiVersion: example.com/v1, kind: Order, metadata: { name: first } }",
        );
        const uids = () =>
            cluster.kubectl(
                "get",
                "--namespace=shop",
                ...["namespace/shop", "secret/greeting", "sample/first", "order/first"],
                "--output=jsonpath={.items[*].metadata['uid','labels','deletionTimestamp']}",
            );
        cluster.up({ addons: [...before, labels, shop, order] });
        const installed = uids();
        const others = before.filter(({ name }) => name !== "kinds");
        cluster.up({ addons: [...others, shop, order] });
        assert.deepEqual(cluster.stack.plan(), []);
        cluster.upFails(
            { addons: [...others, order] },
            /would delete the CustomResourceDefinition orders.example.com,/,
        );
        assert.equal(uids(), installed);
        cluster.kubectl("delete", "crd/orders.example.com");
        cluster.up({ addons: before });
        assert.equal(cluster.kubectl("get", "namespace/shop", "--output=jsonpath={.status.phase}"), "Active");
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
        // The run does not wait for the deletion, and a DaemonSet stays until its pods are gone.
        cluster.kubectl(
            "wait",
            "--for=delete",
            "--namespace=kube-flannel",
            "daemonset/kube-flannel-ds",
            "--timeout=60s",
        );
        assert.doesNotMatch(cluster.kubectl("get", "daemonsets", "--all-namespaces"), /flannel/);
    });

    it("do not hold up 'pulumi destroy'", () => {
        cluster.destroy();
        assert.doesNotMatch(cluster.stack.export(), /kubernetes:/);
    });
});
