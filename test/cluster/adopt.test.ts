import { strict as assert } from "node:assert";
import { Writer, type WriterReport } from "../support/clients/writer";
import { makeToAdopt } from "../support/lab/adoption";
import type { HandMadeCluster } from "../support/lab/handMade";
import { hello } from "../support/lab/helloWorkload";
import { cluster, describePart } from "../support/lab/parts";

const containerId = "--output=jsonpath={.status.containerStatuses[0].containerID}";

describePart("adopting a kubeadm cluster", { hosts: ["m1", "m2", "m3", "w1"], creates: true }, () => {
    let handMade: HandMadeCluster;
    let container: string;

    before(async () => {
        handMade = await makeToAdopt();
        cluster.change(cluster.hostsWith({ w1: { labels: { "example.com/disk": "ssd" } } }));
        await handMade.apply(hello);
        await handMade.kubectl("wait --for=condition=Ready pod/hello --timeout=120s");
        container = await containerOfWorkload();
    });

    it("refuses to adopt a cluster with a different pod subnet, and changes nothing", async () => {
        cluster.upFails(
            { network: { cni: "none", podSubnet: "10.32.0.0/16" } },
            /podSubnet is "10\.244\.0\.0\/16" in the cluster, and "10\.32\.0\.0\/16" in the config/,
        );
        const { stdout } = await cluster.lab.ssh("m1", "ls -d /etc/kubeadm-ha /var/lib/kubeadm-ha 2>&1; true");
        assert.doesNotMatch(stdout, /^\//m);
        const onBalancer = await cluster.lab.ssh("lb", "systemctl is-active kubeadm-ha-load-balancer || true");
        assert.equal(onBalancer.stdout.trim(), "inactive");
    });

    it("resets no host whose adoption was interrupted, if the stack is destroyed", async () => {
        await cluster.upCutOff("m1", "adopt", "adopts its cluster");
        cluster.stack.destroyOrThrow();
        await handMade.kubectl("wait --for=condition=Ready node/m1 node/w1 --timeout=60s");
        assert.equal(await containerOfWorkload(), container);
    });

    describe("with one master, one worker and no endpoint", () => {
        let old: WriterReport;
        let through: WriterReport;

        it("grows from one master to three behind the load balancer in one 'pulumi up'", async () => {
            const oldAddress = `${cluster.lab.host("m1").address}:6443`;
            const endpoint = `${cluster.lab.host("lb").address}:6443`;
            const endpointFile = await handMade.kubeconfigFile("through-endpoint", endpoint);
            const oldWriter = await Writer.start(await handMade.kubeconfigFile("old-address", oldAddress));
            let endpointWriter: Promise<Writer> | undefined;
            const started = Date.now();
            const { status, output } = await cluster.stack.upWatched((said) => {
                if (said.includes("the cluster is adopted")) {
                    endpointWriter ??= Writer.start(endpointFile);
                }
            });
            const seconds = ((Date.now() - started) / 1000).toFixed(1);
            old = await oldWriter.stop();
            assert.equal(status, 0, output);
            through = await (await (endpointWriter as Promise<Writer>)).stop();
            console.log(`      (took ${seconds} s)`);
            await cluster.hasItsHosts();
        });

        it("serves every request through the new endpoint as soon as the cluster is adopted", () => {
            assert.deepEqual(through.failures, []);
            assert.deepEqual(through.violations, []);
            assert.ok(through.writes > 100, `${through.writes} writes`);
        });

        it("loses requests to the old address only while the API server restarts", async () => {
            const begin = await cluster.timeOf("m1", "adopt", "restarts its API server");
            const end = await cluster.timeOf("m1", "adopt", "its API server answers to");
            const failed = old.failures.map((failure) => Date.parse(failure.split(" ")[0]));
            console.log(
                `      (restart ${(end - begin) / 1000} s; ${failed.length} of ${old.writes} requests failed, over ${(Math.max(...failed) - Math.min(...failed)) / 1000} s)`,
            );
            assert.deepEqual(
                failed.filter((time) => time < begin || time > end + 1000),
                [],
                old.failures.join("\n"),
            );
            assert.deepEqual(old.violations, []);
        });

        it("keeps the workload running during the adoption", async () =>
            assert.equal(await containerOfWorkload(), container));

        it("updates the server in each kubeconfig, and keeps the API server's names", async () => {
            const server = (host: string, file: string) => `grep -h server: /etc/kubernetes/${file}.conf # ${host}`;
            const at = async (host: string, file: string) =>
                (await cluster.lab.ssh(host, server(host, file))).stdout.trim().replace(/^server: https:\/\//, "");
            const [m1, lb] = ["m1", "lb"].map((host) => `${cluster.lab.host(host).address}:6443`);
            assert.deepEqual(await Promise.all([at("m1", "admin"), at("m1", "super-admin"), at("w1", "kubelet")]), [
                lb,
                lb,
                lb,
            ]);
            assert.deepEqual(
                await Promise.all([at("m1", "kubelet"), at("m1", "scheduler"), at("m1", "controller-manager")]),
                [m1, m1, m1],
            );
            const { stdout } = await cluster.lab.ssh(
                "m1",
                "openssl x509 -in /etc/kubernetes/pki/apiserver.crt -noout -ext subjectAltName; ls /var/lib/kubeadm-ha/before-adoption",
            );
            assert.match(stdout, /old-name\.example\.com/);
            assert.doesNotMatch(stdout, /apiserver\.key/);
        });

        it("plans no changes for the same configuration", () => {
            assert.deepEqual(cluster.stack.plan(), []);
        });

        it("moves to another endpoint and back without failed requests", async () => {
            const { loadBalancer } = cluster.settings;
            await cluster.lab.up(["lb2"]);
            await cluster.underWrites(() => cluster.up(cluster.behindSecondLoadBalancer()));
            assert.deepEqual(cluster.stack.plan(), []);
            await cluster.lab.ssh("m2", "kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes");
            const stored = cluster.kubectl(
                "get",
                "configmap",
                "--namespace=kube-system",
                "kubeadm-config",
                "--output=yaml",
            );
            assert.match(stored, new RegExp(`controlPlaneEndpoint: ${cluster.stack.output("endpoint")}`));
            cluster.up({ loadBalancer, loadBalancers: undefined, endpoint: undefined });
            await cluster.hasItsHosts();
        });

        it("passes kubeadm's end-to-end suite", () => cluster.passesSuite());

        it("replaces the adopted master without failed requests", async () => {
            await cluster.add("m4");
            await cluster.underWrites(() => cluster.upWithHosts({ m1: null, m2: { adopt: true } }));
            await cluster.isSettled();
            assert.equal(cluster.kubectl("get", "pod", "hello", containerId), container);
        });

        it("keeps the PKI and does not adopt again if another master is marked as adopted", async () => {
            cluster.up(cluster.withPlugin());
            cluster.change({ masters: [...cluster.settings.masters].reverse() });
            await cluster.underWrites(() => cluster.upWithHosts({ m2: {}, m4: { adopt: true } }));
            await cluster.isSettled();
            assert.equal(cluster.kubectl("get", "pod", "hello", containerId), container);
        });

        it("refuses to continue on every host if 'adopt: true' is removed", () => {
            cluster.upFails(
                cluster.hostsWith({ m4: {} }),
                /this host is node \w+ of an adopted cluster, and the configuration no longer/,
            );
            cluster.up();
        });
    });

    async function containerOfWorkload(): Promise<string> {
        return handMade.kubectl(`get pod hello ${containerId}`);
    }
});
