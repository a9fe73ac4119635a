import { strict as assert } from "node:assert";
import { merge } from "../../config/defaults/merge";
import { UserCluster } from "../support/lab/userCluster";
import { eventually, ownWorkarounds, restrictOomScores, withoutWorkarounds } from "../support/lab/virtualMachine";

/** The only master is an emulated machine with Debian's kernel. It is slow, so it also tests the steps' time limits. */
describe("a master with cgroup v2 @long", function () {
    this.timeout(3_600_000);
    this.slow(0); // shows the time of each test
    this.bail(true);

    let cluster: UserCluster;

    before(async () => {
        cluster = new UserCluster("vm-master");
        await cluster.lab.up(["m1"], undefined, "vm");
        // The API server exits unless it has started a minute after it began to serve. So it must not spend that minute
        // on the handshakes of a long queue of clients, or wait for kubelet.
        await onMaster("echo net.core.somaxconn=8 | tee /etc/sysctl.d/queue.conf | sysctl --load=-");
        await onMaster("systemctl set-property system.slice CPUWeight=30");
        await cluster.init(["m1"], merge(withoutWorkarounds(), lessIdleWork()));
        await cluster.lab.up(["w1"]);
        await restrictOomScores(cluster, "w1");
    });
    after(() => cluster?.remove());

    it("creates a cluster without the lab's workarounds", async () => {
        cluster.upWithHosts({ w1: { kubeadm: ownWorkarounds(cluster) } });
        await eventually(() => cluster.hasItsHosts());
        assert.match(await onMaster("cat /proc/$(pidof kube-apiserver)/cgroup"), /^0::\/kubepods\.slice\/\S+$/);
        assert.doesNotMatch(
            await onMaster("cat /var/lib/kubelet/config.yaml /etc/kubeadm-ha/kubeadm.yaml /etc/containerd/*.toml"),
            /failCgroupV1: false|SystemVerification|restrict_oom_score_adj = true/,
        );
    });

    it("gets a new setting of the API server", async () => {
        const apiServer = { extraArgs: [{ name: "event-ttl", value: "2h" }] };
        cluster.up(cluster.kubeadmWith({ clusterConfiguration: { apiServer } }));
        assert.match(await onMaster("pgrep --exact --list-full kube-apiserver"), / --event-ttl=2h/);
    });

    it("takes a snapshot", () => {
        const name = cluster.stack.takeSnapshot();
        const { stdout } = cluster.stack.command("snapshot", "--list");
        assert.ok(name && stdout.includes(name), stdout);
    });

    it("serves the same cluster after a reboot", async () => {
        const [uid, boot] = [cluster.uid(), reportedBoot()];
        await cluster.lab.ssh("m1", "systemctl reboot", { check: false });
        await eventually(async () => assert.notEqual(reportedBoot(), boot));
        await eventually(async () => {
            const { status, output } = cluster.stack.status();
            assert.equal(status, 0, output);
        });
        assert.equal(cluster.uid(), uid);
        const { status, output } = cluster.stack.verify("--wait=240");
        assert.equal(status, 0, output);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    const onMaster = async (command: string) => (await cluster.lab.ssh("m1", command)).stdout.trim();
    const reportedBoot = () =>
        cluster.kubectl("get", "node/m1", "--request-timeout=30s", "--output=jsonpath={.status.nodeInfo.bootID}");
});

/** By default, probes, leases and statistics alone keep both emulated CPUs busy, and the scheduler loses its lease. */
function lessIdleWork() {
    const extraArgs = Object.entries({
        "leader-elect-lease-duration": "90s",
        "leader-elect-renew-deadline": "80s",
        "leader-elect-retry-period": "15s",
        "authentication-tolerate-lookup-failure": "true",
    }).map(([name, value]) => ({ name, value }));
    const container = { readinessProbe: { periodSeconds: 20 }, env: [{ name: "GOGC", value: "400" }] };
    const cpus = { etcd: "400m", "kube-apiserver": "900m", "kube-scheduler": "100m" };
    const patches = Object.entries(cpus).map(([name, cpu]) => [
        `${name}+strategic.yaml`,
        JSON.stringify({ spec: { containers: [{ name, ...container, resources: { requests: { cpu } } }] } }),
    ]);
    return {
        containerd: { plugins: { "io.containerd.cri.v1.runtime": { stats_collect_period: "60s" } } },
        kubeadm: {
            clusterConfiguration: { scheduler: { extraArgs }, controllerManager: { extraArgs } },
            patches: Object.fromEntries(patches),
        },
    };
}
