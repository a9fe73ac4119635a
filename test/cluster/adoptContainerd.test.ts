import { strict as assert } from "node:assert";
import { nodeSoftware } from "../../toolchain/kubernetes/versions";
import { Writer } from "../support/clients/writer";
import { makeToAdopt } from "../support/lab/adoption";
import { deployment } from "../support/lab/deployment";
import type { HandMadeCluster } from "../support/lab/handMade";
import { installOldContainerd } from "../support/lab/oldContainerd";
import { cluster, describePart } from "../support/lab/parts";

const runtimes =
    '--output=go-template={{range .items}}{{.metadata.name}} {{.status.nodeInfo.containerRuntimeVersion}} {{if .spec.unschedulable}}cordoned{{else}}schedulable{{end}}{{"\\n"}}{{end}}';

/** Deployment whose pods can move to another node. The bundle contains its image. */
const workload = deployment("web", {
    replicas: 2,
    container: { name: "server", imagePullPolicy: "Never", command: ["sh", "-c", "sleep 100000"] },
    pod: { terminationGracePeriodSeconds: 1, tolerations: [{ key: "node-role.kubernetes.io/control-plane" }] },
});

describePart("adopting a cluster with containerd 1.7", { hosts: ["m1", "m2", "m3", "w1"], creates: true }, () => {
    const byHand = ["m1", "w1"];
    let handMade: HandMadeCluster;
    let said: string;

    before(async () => {
        handMade = await makeToAdopt({ prepareFurther: (host) => installOldContainerd(cluster, host) });
        await handMade.apply(workload);
        await handMade.kubectl("rollout status deployment/web --timeout=120s");
    });

    it("refuses containerd 1.7 before it changes anything, and names two ways to upgrade it", async () => {
        cluster.upFails(
            {},
            /m1: step inspect failed: containerd 1\.7\.35 is too old: this program needs containerd 2\.0/,
            /set 'containerd: \{ upgrade: true \}', and 'pulumi up' upgrades it, .*or upgrade it yourself/,
        );
        for (const host of byHand) {
            const { stdout } = await cluster.lab.ssh(
                host,
                "ls -d /etc/kubeadm-ha /var/lib/kubeadm-ha/* 2>/dev/null; true",
            );
            assert.equal(stdout, "", host);
        }
    });

    it("upgrades to containerd 2 in one 'pulumi up' without failed requests to the endpoint", async () => {
        cluster.change({ containerd: { ...cluster.settings.containerd, upgrade: true } });
        const endpoint = await handMade.kubeconfigFile("endpoint", `${cluster.lab.host("lb").address}:6443`);
        let writer: Promise<Writer> | undefined;
        const { status, output } = await cluster.stack.upWatched((said) => {
            if (said.includes("the cluster is adopted")) {
                writer ??= Writer.start(endpoint);
            }
        });
        const report = await (await writer)?.stop();
        assert.equal(status, 0, output);
        assert.deepEqual(report?.failures, []);
        assert.deepEqual(report?.violations, []);
        console.log(`      (${report?.writes} writes, the slowest took ${report?.slowest} ms)`);
        said = output;
        await cluster.consistsOf(["m1", "m2", "m3"], ["w1"]);
        const nodes = cluster.kubectl("get", "nodes", runtimes).split("\n");
        assert.deepEqual(
            nodes,
            ["m1", "m2", "m3", "w1"].map((name) => `${name} containerd://${nodeSoftware.containerd} schedulable`),
        );
        cluster.kubectl("rollout", "status", "deployment/web", "--timeout=120s");
    });

    it("upgrades containerd on the master first, then on the worker", () => {
        const begun = byHand.map((name) => said.indexOf(`${name}: is upgraded from containerd 1.7.35`));
        const done = byHand.map((name, index) =>
            said.indexOf(`${name}: runs Kubernetes 1.37.2, as configured`, begun[index]),
        );
        const times = byHand.flatMap((_, index) => [begun[index], done[index]]);
        assert.ok(!times.includes(-1), said);
        assert.deepEqual(
            times,
            [...times].sort((one, other) => one - other),
            said,
        );
    });

    it("keeps the user's registry mirror and container runtime, and reports it", async () => {
        assert.match(
            said,
            /w1: keeps the previous containerd configuration in \/etc\/containerd\/config-before-kubeadm-ha\.toml/,
        );
        for (const host of byHand) {
            const { stdout } = await cluster.lab.ssh(host, "containerd config dump 2>/dev/null");
            assert.match(stdout, /endpoint = \['https:\/\/mirror\.example\.com'\]/, host);
            assert.match(stdout, /BinaryName = '\/usr\/bin\/nvidia-container-runtime'/, host);
            assert.match(stdout, /sandbox = 'registry\.k8s\.io\/pause:3\.10\.2'/, host);
            assert.doesNotMatch(stdout, /runtimes\.runc\.options\][^[]*SystemdCgroup = false/, host);
        }
    });

    it("plans no changes for the same configuration", () => {
        assert.deepEqual(cluster.stack.plan(), []);
    });
});
