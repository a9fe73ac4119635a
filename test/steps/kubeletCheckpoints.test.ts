import { strict as assert } from "node:assert";
import { assertConsistsOf, assertRuns } from "../support/steps/checks";
import type { Cluster } from "../support/steps/cluster";
import { stacked, versions } from "../support/steps/configs";
import { describeChange } from "../support/steps/describeChange";
import { afterSteps, oneMaster, onStacked, situation } from "../support/steps/situations";
import { stepsOf } from "../support/steps/steps";

const withWorker = afterSteps(oneMaster, onStacked("w1", "join"));
const cpus = 'cpuManagerPolicy: static\nreservedSystemCPUs: "0"';
const memory = "memoryManagerPolicy: Static\nreservedMemory:\n- limits:\n    memory: 100Mi\n  numaNode: 0";

/** Gives the ConfigMap kubelet-config these further lines. */
function configure(cluster: Cluster, lines: string): void {
    cluster.shell("m1", `echo '${lines}' >$SANDBOX/cluster/kubelet-config`);
}

/** From now on, the host's kubelet keeps checkpoints, and the program gives the node its turn. */
function keepCheckpoints(cluster: Cluster, host: string, root = "/var/lib/kubelet"): void {
    cluster.shell(host, "mkdir -p $SANDBOX/cluster/workloads; echo {} >$SANDBOX/cluster/workloads/$HOST");
    cluster.shell(
        host,
        `mkdir -p ${root}; echo ${root} >$SANDBOX/cluster/checkpoints.$HOST; systemctl restart kubelet`,
    );
}

const running = situation(withWorker, (cluster) => keepCheckpoints(cluster, "w1"));

function assertWorksWith(cluster: Cluster, policy: string): void {
    assertConsistsOf(cluster, ["m1"], ["m1", "w1"]);
    assert.match(cluster.host("w1").read("var/lib/kubelet/cpu_manager_state"), new RegExp(`^${policy}`));
    assert.equal(cluster.shell("w1", "find /var/lib/kubeadm-ha -name 'checkpoints*'"), "");
}

describeChange("maintain: a static CPU manager for a running worker", {
    given: situation(running, (cluster) => configure(cluster, cpus)),
    steps: onStacked("w1", "maintain"),
    always: [/\|drain\|/, /\|try_kubelet_settings\|/],
    check: (cluster) => assertWorksWith(cluster, "static"),
    async takeBack(cluster) {
        configure(cluster, "");
        await cluster.run(...onStacked("w1", "prepare", "maintain"));
        assertWorksWith(cluster, "none");
    },
});

describe("kubelet's checkpoints", function () {
    this.timeout(300_000);

    /** Returns the drains and the deleted checkpoints, in their order. */
    async function change(cluster: Cluster, lines: string, host = "w1"): Promise<string> {
        configure(cluster, lines);
        const said = await cluster.run(...onStacked(host, "maintain"));
        assertConsistsOf(cluster, ["m1"], ["m1", "w1"]);
        return said.match(/drains|\w+(?=_manager_state)/g)?.join(" ") ?? "";
    }

    it("are deleted after a drain, and only if they do not fit", async () => {
        const cluster = await running();
        const strict = `${cpus}\ncpuManagerPolicyOptions:\n  strict-cpu-reservation: "true"`;
        const changes = [
            ["kubeReserved:\n  cpu: 100m", ""],
            [`${cpus}\n${memory}`, "drains cpu memory"],
            [`${cpus}\n${memory}\nkubeReserved:\n  pid: "100"\nmaxPods: 200`, ""],
            [`${cpus}\n${memory.replace("100", "200")}`, "drains memory"],
            [strict, "drains cpu memory"],
            [strict.replace('"0"', '"1"'), "drains cpu"],
            ["", "drains cpu"],
        ];
        for (const [lines, work] of changes) {
            assert.equal(await change(cluster, lines), work, lines);
        }
    });

    it("are found in the root-dir of a master", async () => {
        const cluster = await withWorker();
        const root = "/var/lib/kubelet/other";
        cluster.shell(
            "m1",
            `mkdir -p /etc/default/; echo "KUBELET_EXTRA_ARGS=--root-dir=${root}" >/etc/default/kubelet`,
        );
        keepCheckpoints(cluster, "m1", root);
        assert.equal(await change(cluster, cpus, "m1"), "drains cpu");
    });

    it("fit the previous settings again if kubelet refuses the new ones", async () => {
        const cluster = await running();
        await change(cluster, cpus);
        configure(cluster, "cpuManagerPolicy: static");
        const { stderr } = await cluster.attempt(onStacked("w1", "maintain")[0]);
        assert.match(stderr, /the previous ones are restored/);
        assertWorksWith(cluster, "static");
    });

    it("stay, with the previous settings, if the drain fails", async () => {
        const cluster = await running();
        configure(cluster, cpus);
        cluster.shell("m1", "touch $SANDBOX/cluster/budget");
        assert.match((await cluster.attempt(onStacked("w1", "maintain")[0])).stderr, /the drain of w1 has failed/);
        cluster.shell("w1", "systemctl restart kubelet");
        assertWorksWith(cluster, "none");
    });

    it("stay, without a drain, if the program has given the node no turn", async () => {
        const cluster = await running();
        configure(cluster, cpus);
        cluster.shell("m1", "rm $SANDBOX/cluster/workloads/w1");
        const { stderr } = await cluster.attempt(onStacked("w1", "maintain")[0]);
        assert.match(stderr, /cpu_manager, which need a drain that this run has not planned/);
        cluster.shell("w1", "systemctl restart kubelet");
        assertWorksWith(cluster, "none");
    });

    it("are deleted in an upgrade that also changes the policy, but only after its drain", async () => {
        const cluster = await running();
        const [prepare, maintain] = stepsOf(stacked({ version: versions.new }))("w1", "prepare", "maintain");
        configure(cluster, cpus);
        cluster.shell("m1", "touch $SANDBOX/cluster/budget");
        await cluster.run(prepare);
        assert.match((await cluster.attempt(maintain)).stderr, /the drain of w1 has failed/);
        cluster.shell(
            "w1",
            "systemctl restart kubelet; curl --fail http://127.0.0.1:10248/healthz; rm $SANDBOX/cluster/budget",
        );
        const said = await cluster.run(maintain);
        assert.equal(said.match(/drains/g)?.length, 1);
        assertWorksWith(cluster, "static");
        assertRuns(cluster, "w1", versions.new);
    });
});
