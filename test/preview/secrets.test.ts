import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { StandInCluster } from "../support/engine/standInCluster";
import { longIf } from "../support/long";

const mark = "zq7marked";
const apiServer = "cluster.kubeadm.clusterConfiguration.apiServer";
const registry = 'cluster.containerd.plugins["io.containerd.cri.v1.images"].registry.configs["example.com"]';
/** One for each way into the state: a private file, a public file, the output `record`, and a local command. */
const secrets = {
    [`${registry}.auth.password`]: `${mark}"1`,
    [`${apiServer}.extraArgs[0].value`]: `/${mark}2`,
    "cluster.upgrade.before": `true ${mark}3`,
};

for (const runner of ["command", "plugin"] as const) {
    describe(`secrets in the setting cluster, with runner: ${runner}${longIf(runner === "plugin")}`, function () {
        this.timeout(600_000);
        this.bail(true);

        let cluster: StandInCluster;
        const assertUnmarked = (text: string): void =>
            assert.equal(text.match(`.{0,200}${mark}.{0,20}`)?.[0], undefined);

        before(async () => {
            cluster = await StandInCluster.start("c");
            const kubeadm = {
                clusterConfiguration: { apiServer: { extraArgs: [{ name: "etcd-prefix", value: "" }] } },
            };
            cluster.stack.configure({ cluster: cluster.config({ runner, kubeadm }, ["m1"], []), secrets });
        });
        after(() => cluster?.remove());

        it("are neither in the output of a run nor in any file of the backend", () => {
            cluster.stack.variables.PULUMI_SKIP_CHECKPOINTS = "false";
            const { output } = cluster.stack.upOrThrow("--diff", "--debug");
            assert.match(output, /debug: Invoke RPC finished/);
            assert.doesNotMatch(output, /PRIVATE KEY/);
            assertUnmarked(output);
            for (const file of cluster.stack.stateFiles()) {
                assertUnmarked(readFileSync(file, "utf8"));
            }
        });

        if (runner === "command") {
            it("change nothing in the next run, which reads the secret records of attempts", () =>
                assert.deepEqual(cluster.stack.plan(), []));
            return;
        }

        it("are not shown by npm run config, unlike the settings beside them", () => {
            const { stdout, stderr } = cluster.stack.command("config");
            assertUnmarked(stdout + stderr);
            assert.match(stdout, /\.auth\.password: "\[secret\]"/, stderr);
            assert.match(stdout, /^ssh\.privateKeyFile: "\//m);
        });

        it("are hidden alone if the commands read the configuration from the state", () => {
            cluster.hosts.answer("127.0.0.11", `fact\tmembership\tjoined\nfault\tetcd-prefix is /${mark}2\tlook\n`);
            const { output } = cluster.stack.status("--cluster", "c");
            assert.match(output, /m1: etcd-prefix is \[secret\]/);
            cluster.hosts.answer("127.0.0.11", `name=/${mark}2\ttaken=now\tsize=1\tkeys=1\n`);
            const { stdout } = cluster.stack.command("snapshot", "--list");
            assert.match(stdout, new RegExp(`^/${mark}2 `, "m"), "a name that is changed cannot be restored");
            cluster.hosts.answer("127.0.0.11", "");
        });

        it("are not in the plan of a repair", () => {
            const file = "/etc/kubernetes/manifests/kube-apiserver.yaml";
            const answer = `fact\tmembership\tjoined\nchanged\t${file}\trestorable\nchanged\t/${mark}2\trestorable\n`;
            cluster.hosts.answer("127.0.0.11", `${answer}file\t${file}\n+    - --etcd-prefix=/${mark}2\n`);
            const { stdout, stderr } = cluster.stack.command("repair", "--dry-run");
            cluster.hosts.answer("127.0.0.11", "");
            assertUnmarked(stdout + stderr);
            assert.match(stdout, /restores \S+kube-apiserver\.yaml\n +\+ +- --etcd-prefix=\[secret\]\n/, stderr);
        });

        it("are not in the error about a change, which the secret record still finds", () => {
            const args = ["config", "set", "--secret", "--path", `${apiServer}.extraArgs[0].value`];
            assert.equal(cluster.stack.pulumi(args, `/${mark}4`).status, 0);
            const { output } = cluster.stack.pulumi(["preview", "--diff"]);
            assert.match(output, /etcd-prefix cannot be changed/);
            assertUnmarked(output);
        });

        it("are not in what npm run snapshot says about a mistake", () => {
            const args = ["config", "set", "--secret", "--path", "cluster.proxy.http"];
            assert.equal(cluster.stack.pulumi(args, `${mark}5`).status, 0);
            const { output } = cluster.stack.testRestore();
            assert.match(output, /cluster\.proxy\.http: "\[secret\]" is not a URL/);
            assertUnmarked(output);
        });
    });
}
