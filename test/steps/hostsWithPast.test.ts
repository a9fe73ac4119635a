import { strict as assert } from "node:assert";
import { assertRefused } from "../support/steps/checks";
import type { Cluster } from "../support/steps/cluster";
import { stacked } from "../support/steps/configs";
import { emptyHosts, oneMaster, onStacked } from "../support/steps/situations";
import { stepsOf } from "../support/steps/steps";

function fail(cluster: Cluster, host: string, ...programs: string[]): void {
    for (const program of programs) {
        cluster.shell(host, `echo 'exit 1' | install -D /dev/stdin /usr/local/bin/${program}`);
    }
}

describe("a host that had k3s", () => {
    const wants = "/etc/systemd/system/multi-user.target.wants";
    const enable = `mkdir -p ${wants}; : >${wants}/../k3s.service; ln -s ../k3s.service ${wants}`;

    it("is refused while k3s is enabled, and then prepared in spite of its links", async () => {
        const cluster = await emptyHosts();
        fail(cluster, "w1", "k3s");
        cluster.shell("w1", `${enable}; cd /usr/local/bin; for name in crictl ctr kubectl; do ln -s k3s $name; done`);
        cluster.shell("w1", "mkdir -p /etc/kubeadm-ha; settle");
        const uninstall = /k3s starts at the next boot.*run '\S*\/usr\/local\/bin\/k3s-uninstall.sh'/s;
        await assertRefused(cluster, onStacked("w1", "prepare"), uninstall);
        cluster.shell("w1", `rm ${wants}/k3s.service`);
        assert.match(await cluster.run(...onStacked("w1", "prepare")), /is prepared/);
    });

    it("gets only a warning if it is a node", async () => {
        const cluster = await oneMaster();
        cluster.shell("m1", enable);
        assert.match(await cluster.run(...onStacked("m1", "prepare")), /warning: k3s .* do not uninstall k3s/);
    });
});

describe("a host with what a former cluster has left", () => {
    const withFlannel = (hosts = {}) => stepsOf({ ...stacked({ hosts }), network: { cni: "flannel" } });
    const remains = ["etc/cni/net.d/10-calico.conflist", "etc/kubernetes/pki/ca.crt"];
    const creating = (files: string[]) => files.map((file) => `install -D /dev/null /${file}`).join("; ");

    async function having(files: string[], more = ":"): Promise<Cluster> {
        const cluster = await emptyHosts();
        cluster.shell("w1", `${creating(files)}; ${more}; mkdir -p /etc/kubeadm-ha; settle`);
        return cluster;
    }

    it("is refused with all causes at once", async () => {
        const cluster = await having(
            [...remains, "sys/class/net/cni0"],
            "echo KUBELET_EXTRA_ARGS=--hostname-override=old | install -D /dev/stdin /etc/default/kubelet",
        );
        const causes = /failed: .*is called w1; .*ca.crt is left.*10-calico.conflist instead of.*cluster: cni0\n/;
        await assertRefused(cluster, withFlannel()("w1", "prepare"), causes);
    });

    it("is wiped with 'reset: true', although it is no node any more", async () => {
        const cluster = await emptyHosts();
        await cluster.run(...onStacked("w1", "prepare")); // for the programs that a former node has
        // A reset keeps the files that were there before an earlier join.
        cluster.shell("w1", `${creating(remains)}; echo /${remains[0]} >/var/lib/kubeadm-ha/foreign-files`);
        assert.match(await cluster.run(...withFlannel({ w1: { reset: true } })("w1", "prepare")), /is prepared/);
        assert.deepEqual(
            remains.filter((file) => cluster.host("w1").has(file)),
            [],
        );
    });

    it("is not wiped if it would be refused afterwards", async () => {
        const cluster = await having(["etc/kubernetes/kubelet.conf"], "systemctl mask containerd.service");
        await assertRefused(cluster, withFlannel({ w1: { reset: true } })("w1", "prepare"), /systemctl unmask/);
    });

    it("loses the checkpoint with which kubelet might not start", async () => {
        const cluster = await having(["var/lib/kubelet/cpu_manager_state"]);
        await cluster.run(...onStacked("w1", "prepare"));
        assert.ok(!cluster.host("w1").has("var/lib/kubelet/cpu_manager_state"));
    });
});

describe("a host whose kernel only others can change", () => {
    async function container(forwarding: number): Promise<Cluster> {
        const cluster = await emptyHosts();
        fail(cluster, "w1", "modprobe", "sysctl", "ps");
        cluster.shell(
            "w1",
            `printf 'nodev\\toverlay\\n' >/proc/filesystems; mkdir -p /proc/sys/net/{ipv4,bridge}; cd /proc/sys/net
            echo ${forwarding} >ipv4/ip_forward; echo 1 | tee bridge/bridge-nf-call-ip{,6}tables`,
        );
        return cluster;
    }

    it("is prepared if modules and settings are right", async () => {
        assert.match(await (await container(1)).run(...onStacked("w1", "prepare")), /is prepared/);
    });

    it("is told the setting that is not", async () => {
        const { stderr } = await (await container(0)).attempt(onStacked("w1", "prepare")[0]);
        assert.match(stderr, /does not accept these settings of \S+: net.ipv4.ip_forward=1\n/);
    });
});
