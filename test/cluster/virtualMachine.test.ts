import { strict as assert } from "node:assert";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterConfig } from "../../config/schema/cluster";
import { contentOf } from "../../lab/contentOf";
import { run } from "../../lab/run";
import { projectFolder } from "../../toolchain/projectState";
import { labCommandOnHost, shelveCheckout, sshOnHost } from "../support/lab/checkoutOnShelf";
import { hello } from "../support/lab/helloWorkload";
import { LabCluster } from "../support/lab/labCluster";
import {
    conntrackOfMachine,
    eventually,
    ownWorkarounds,
    restrictOomScores,
    withoutWorkarounds,
} from "../support/lab/virtualMachine";

/** The worker w1 is an emulated machine with Debian's kernel. The master shares this machine's kernel. */
describe("a worker with its own kernel @long", function () {
    this.timeout(1_200_000);
    this.slow(0); // shows the time of each test
    this.bail(true);

    let cluster: LabCluster;

    before(async () => {
        cluster = new LabCluster("vm");
        await cluster.lab.up(["lb", "m1"]);
        await shelveCheckout(cluster.lab);
        await restrictOomScores(cluster, "m1");
    });
    after(() => cluster?.remove());

    it("boots with cgroup v2, AppArmor, systemd-resolved and swap, and has no way out of the lab", async () => {
        assert.match(await labCommand("up", "w1", "--vm"), /^w1 \S+ running$/m);
        assert.match(await labCommand("status"), /^w1 +\S+ +on .* \d+ MiB +ok$/m);
        await assert.rejects(labCommand("up", "m1", "--vm"), /m1 exists .* is not a virtual machine/);
        await assert.rejects(labCommand("up", "--vm"), /Name the host/);
        await assert.rejects(labCommand("up", "w2", "--vm", "--debian=12"), /a virtual machine has Debian 13/);
        assert.equal(await onVm("stat --file-system --format=%T /sys/fs/cgroup"), "cgroup2fs");
        assert.equal(await onVm("systemctl is-active apparmor systemd-resolved"), "active\nactive");
        assert.equal(await activeSwap(), "/swapfile");
        assert.match(await onVm("ls /sys/class/net"), /^en\w+\nlo$/);
        assert.match(await onVm("ip route show default"), new RegExp(`^default via ${cluster.lab.subnet}.254 .*$`));
    });

    it("runs a lab host itself, with swap on and no module loaded", async () => {
        assert.doesNotMatch(await onVm("cat /proc/filesystems"), /overlay/);
        assert.match(await onVm(labCommandOnHost("up m1")), /^m1 \S+ running$/m);
        const inner = await onVm(
            sshOnHost("m1"),
            `wc -l </proc/swaps
            modprobe --all overlay br_netfilter
            systemd-run --quiet --scope --property Delegate=yes --property MemoryMax=32M \
                sh -c 'cd "/sys/fs/cgroup$(cut -d: -f3 /proc/self/cgroup)" && cat cgroup.controllers memory.max'`,
        );
        assert.equal(inner, `1\ncpuset cpu io memory pids\n${32 * 1024 * 1024}`);
        await onVm(labCommandOnHost("crash m1"));
        await onVm(labCommandOnHost("down"));
        assert.equal(await onVm("ip netns list; find /sys/fs/cgroup -name 'kubeadm-ha*'"), "");
        assert.equal(await activeSwap(), "/swapfile");
        await onVm("modprobe --remove br_netfilter bridge veth"); // loading them is the product's job
    });

    it("has only one fault in 'check': its swap", () => {
        declare(["w1"], { swap: "keep" });
        const red = cluster.stack
            .check()
            .reports.flatMap(({ name, findings }) =>
                findings.filter(({ level }) => level === "red").map(({ words }) => `${name}: ${words}`),
            );
        assert.match(red.join("\n"), /^w1: swap is on, .*\nw1: the next boot switches swap on, .*swapfile.*$/);
    });

    it("joins without the lab's workarounds, and with 'swap: disable'", async () => {
        declare(["w1"]);
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.readyNodes(), ["m1", "w1"]);
        assert.equal(await activeSwap(), "");
        const kubelet = await onVm("cat /var/lib/kubelet/config.yaml");
        assert.match(kubelet, /^resolvConf: \/run\/systemd\/resolve\/resolv.conf$/m);
        assert.doesNotMatch(kubelet, /failCgroupV1: false|failSwapOn: false|imageGCHighThresholdPercent: 100/);
        assert.doesNotMatch(await onVm("cat /etc/kubeadm-ha/join.yaml"), /SystemVerification/);
    });

    it("passes 'verify'", () => {
        const { status, output } = cluster.stack.verify("--wait=240");
        assert.equal(status, 0, output);
        assert.equal(output.match(/^\w+( +ok){4}$/gm)?.length, 2, output);
    });

    it("confines a pod with AppArmor and cgroup v2", async () => {
        const limits = "      resources: { limits: { memory: 64Mi } }\n";
        cluster.apply(hello.replace("      command:", `${limits}$&`));
        await podAnswers();
        assert.equal(
            cluster.kubectl("exec", "hello", "--", "cat", "/proc/1/attr/current", "/sys/fs/cgroup/memory.max"),
            `cri-containerd.apparmor.d (enforce)\n${64 * 1024 * 1024}`,
        );
        assert.equal(await onVm("cat /proc/sys/net/netfilter/nf_conntrack_max"), String(conntrackOfMachine()));
    });

    it("serves its pod again after a reboot", async () => {
        const before = await bootId();
        await cluster.lab.ssh("w1", "systemctl reboot", { check: false });
        await eventually(async () => assert.notEqual(await bootId(), before));
        await isBack();
    });

    it("serves its pod again after a power cut, which loses what was not on the disk", async () => {
        await onVm("echo kept >/root/synced && sync /root/synced /root && echo lost >/root/unsynced");
        await cluster.lab.crash("w1");
        assert.deepEqual(cluster.hostsOn(), ["lb", "m1"]);
        assert.match(await labCommand("start", "w1"), /^w1 \S+ running$/m);
        assert.equal(await onVm("cat /root/*synced"), "kept");
        await isBack();
    });

    it("leaves the cluster, and keeps nothing of it", async () => {
        cluster.kubectl("delete", "pod", "hello", "--grace-period=1");
        declare([]);
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.readyNodes(), ["m1"]);
        const left = `systemctl is-active kubelet; crictl ps --quiet; find /etc/kubernetes /etc/cni -type f 2>/dev/null
            ls /sys/class/net | grep -E 'cni|flannel|veth'; iptables-save | grep -E 'KUBE|FLANNEL'
            grep /var/lib/kubelet /proc/mounts; true`;
        assert.equal(await onVm(left), "inactive");
    });

    it("shuts down cleanly", async () => {
        await labCommand("stop", "w1");
        assert.match(runFile("console.log"), /reboot: Power down/);
        assert.deepEqual(cluster.hostsOn(), ["lb", "m1"]);
    });

    it("ends when its supervisor is killed, and when the lab is taken down", async () => {
        await cluster.lab.cut("w1"); // so that `start` does not wait for the boot
        const first = await startQemu();
        process.kill(parentOf(parentOf(first)), "SIGKILL");
        await eventually(async () => assert.deepEqual([runs(first), cluster.hostsOn()], [false, ["lb", "m1"]]));
        const second = await startQemu();
        await labCommand("down");
        assert.ok(!runs(second));
        assert.ok(!existsSync(cluster.lab.folder) && !existsSync("/run/netns/kubeadm-ha.vm"));
    });

    /** The master gets the lab's workarounds as settings of its own. */
    function declare(workers: string[], changes: Partial<ClusterConfig> = {}): void {
        const { masters, ...config } = cluster.config(["m1"], workers);
        const settings: ClusterConfig = {
            ...config,
            ...withoutWorkarounds(),
            masters: masters.map((master) => ({ ...master, kubeadm: ownWorkarounds(cluster) })),
            ...changes,
        };
        cluster.stack.configure({ cluster: settings });
    }

    async function isBack(): Promise<void> {
        await podAnswers();
        assert.equal(await activeSwap(), "");
        assert.deepEqual(cluster.readyNodes(), ["m1", "w1"]);
    }

    /** Asks the Service from the master, so that the packets pass kube-proxy's rules and flannel's tunnel. */
    async function podAnswers(): Promise<void> {
        const service = cluster.kubectl("get", "service", "hello", "--output=jsonpath={.spec.clusterIP}");
        await eventually(async () => {
            const { stdout } = await cluster.lab.ssh("m1", `curl --silent --show-error --max-time 5 http://${service}`);
            assert.match(stdout, /hello from the worker/);
        });
    }

    /** Switches the machine on, and returns the process ID of its QEMU. */
    async function startQemu(): Promise<number> {
        await labCommand("start", "w1");
        return eventually(async () => {
            const init = runFile("init.pid").trim();
            const children = contentOf(`/proc/${init}/task/${init}/children`).split(" ").map(Number);
            return children.find(runs) ?? assert.fail("QEMU does not run");
        });
    }

    function labCommand(...words: string[]): Promise<string> {
        const args = ["--require=tsx/cjs", "lab/main.ts", "--lab", cluster.lab.name, ...words];
        return run(process.execPath, args, { cwd: projectFolder });
    }

    async function onVm(command: string, stdin?: string): Promise<string> {
        return (await cluster.lab.ssh("w1", command, { stdin })).stdout.trim();
    }

    const runFile = (name: string): string => contentOf(join(cluster.lab.folder, "hosts", "w1", "run", name));
    const activeSwap = (): Promise<string> => onVm("swapon --noheadings --show=NAME");
    const bootId = (): Promise<string> => onVm("cat /proc/sys/kernel/random/boot_id");
});

function runs(qemu: number): boolean {
    return contentOf(`/proc/${qemu}/cmdline`).startsWith("qemu-system");
}

function parentOf(pid: number): number {
    return Number(/^PPid:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]);
}
