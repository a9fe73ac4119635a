import { strict as assert } from "node:assert";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { LabCluster } from "../support/lab/labCluster";

describe("commands for the user's own program with two clusters @long", function () {
    this.timeout(600_000);
    this.bail(true);

    let cluster: LabCluster;
    let south: string;

    before(async () => {
        cluster = new LabCluster("own", "examples/two-clusters");
        await cluster.lab.up(["lb", "m1", "w1", "lb2", "m2"]);
        declare();
        cluster.stack.upOrThrow();
        for (const master of ["m1", "m2"]) {
            await kubectl(master, "wait --for=condition=Ready nodes --all --timeout=180s");
            await kubectl(master, "--namespace=kube-system rollout status deployment/coredns --timeout=180s");
            await kubectl(master, "--namespace=kube-system rollout status daemonset/kube-proxy --timeout=180s");
            await kubectl(master, "--namespace=kube-flannel rollout status daemonset/kube-flannel-ds --timeout=180s");
        }
        south = await kubectl("m2", "get nodes --output=jsonpath={..uid}");
    });
    after(() => cluster?.remove());

    it("show the status of each cluster, and check it", () => {
        for (const [name, hosts] of [
            ["north", ["lb", "m1", "w1"]],
            ["south", ["lb", "m2"]],
        ] as const) {
            const status = JSON.parse(run("status", "--json", "--cluster", name));
            assert.deepEqual(
                status.hosts.map((host) => host.name),
                hosts,
            );
            assert.equal(status.endpointReady, true);
        }
        const { results } = cluster.stack.cis("--json", "--cluster", "south");
        assert.ok(results.some(({ result }) => result === "pass"));
        assert.deepEqual([...new Set(results.flatMap(({ faults }) => Object.keys(faults)))], ["m2"]);
    });

    it("restore a snapshot in one cluster", async () => {
        await kubectl("m1", "create configmap kept");
        const [{ snapshots }] = JSON.parse(run("snapshot", "--json", "--cluster", "north"));
        await kubectl("m1", "delete configmap kept");
        await kubectl("m2", "create configmap later");
        run("recover", "--snapshot", snapshots[0].name, "--cluster", "north", "--yes");
        cluster.stack.upOrThrow("--refresh");
        await kubectl("m1", "get configmap kept");
        await kubectl("m2", "get configmap later");
    });

    it("create one cluster again after the loss of its master, and leave the other alone", async () => {
        await cluster.lab.crash("m1");
        rmSync(join(cluster.lab.folder, "hosts", "m1"), { recursive: true });
        run("recover", "--all-lost", "--cluster", "north", "--yes");
        assert.deepEqual(
            cluster.stack.plan().filter(({ name }) => name.startsWith("south")),
            [],
        );
        await cluster.lab.up(["m1"]);
        cluster.stack.upOrThrow();
        assert.equal(await kubectl("m1", "get nodes --output=name"), "node/m1\nnode/w1");
        assert.equal(await kubectl("m2", "get nodes --output=jsonpath={..uid}"), south);
    });

    function declare(): void {
        cluster.stack.configureOwn({
            north: cluster.config(["m1"], ["w1"]),
            south: cluster.config(["m2"], [], { loadBalancer: { host: cluster.lab.host("lb2").address } }),
        });
    }

    function run(name: string, ...args: string[]): string {
        const { status, stdout, stderr } = cluster.stack.command(name, ...args);
        assert.equal(status, 0, stdout + stderr);
        return stdout;
    }

    async function kubectl(master: string, words: string): Promise<string> {
        const { status, stdout, stderr } = await cluster.lab.ssh(
            master,
            `kubectl --kubeconfig /etc/kubernetes/admin.conf ${words}`,
        );
        assert.equal(status, 0, stderr);
        return stdout.trim();
    }
});
