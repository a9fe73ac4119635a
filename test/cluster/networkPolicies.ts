import { strict as assert } from "node:assert";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { networkAddons } from "../../config/networkAddons";
import type { ClusterConfig } from "../../config/schema/cluster";
import { pieceFolder } from "../../toolchain/locate";
import { pullInto, upWithImages } from "../support/lab/addonImages";
import { LabCluster } from "../support/lab/labCluster";
import { assertUnchanged, cgroupPrograms, type MachineKernel, machineKernel } from "../support/lab/machineKernel";
import { testImage } from "../support/lab/testImage";

/** A network add-on that enforces policies, as the lab runs it. */
export interface AddonInLab {
    cni: "calico" | "cilium";
    images: string[];
    /** Name of its manifest or chart in CNI_FOLDER. */
    source: string;
    /** The piece of the toolchain that has this file and the images. Default: the test downloads them. */
    piece?: string;
    /** Keeps its agents from changing the machine, and from calling out. */
    settings: Pick<NonNullable<ClusterConfig["network"]>, "cniEnv" | "cniValues">;
    withoutKubeProxy?: boolean;
}

/** A web server on each node. No drain evicts these pods, so a node that leaves still has one. */
const servers = `
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      tolerations: [{ key: node-role.kubernetes.io/control-plane }]
      terminationGracePeriodSeconds: 1
      containers:
        - name: server
          image: ${testImage}
          imagePullPolicy: Never
          command: [sh, -c, "mkdir /www && echo hello > /www/index.html && exec busybox httpd -f -p 8080 -h /www"]
`;

const policy = (name: string, ingress: string): string => `
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: ${name} }
spec: { podSelector: {}, policyTypes: [Ingress], ingress: [${ingress}] }
`;

/** Lists what an add-on may leave on a host, without the product's own lists. */
const leftovers = `
ip -brief link | grep -v '^lo \\|^eth0@'
ip route | grep -v '^default via \\| dev eth0 proto kernel '
ip netns list
crictl pods --quiet
{
  iptables-save; ip6tables-save; nft list tables; ipset list -name; cut -d ' ' -f 2 /proc/mounts
  find /etc/cni /etc/sysctl.d /opt/cni /run -maxdepth 2; ls -d /var/lib/* /var/log/*
  tar --list --file /var/lib/kubeadm-ha/removed-files.tar
} 2>/dev/null | grep -i 'cali\\|cilium'
true`;

/** Lists what docs/network.md leaves to a reboot. */
const leftUntilReboot = `
ip rule | grep -v 'from all lookup \\(local\\|main\\|default\\)$'
ip route show table all | grep ' table ' | grep -v ' table local '
tc filter show dev eth0 ingress; tc filter show dev eth0 egress
find /sys/fs/bpf -mindepth 1
true`;

/**
 * The tests of one add-on. Its images, and its manifest or chart, come from its piece or from their makers. If the
 * environment variable CNI_FOLDER names a folder, they come from there.
 */
export function networkPolicies(suite: Mocha.Suite, addon: AddonInLab): void {
    suite.timeout(900_000);
    suite.bail(true);

    let given: string | undefined;
    let folder: string;
    let cluster: LabCluster;
    let kernel: MachineKernel;

    before(async () => {
        given = process.env.CNI_FOLDER ? resolve(process.env.CNI_FOLDER) : addon.piece && pieceFolder(addon.piece);
        folder = given ?? mkdtempSync(join(tmpdir(), "images-"));
        if (given) {
            assert.ok(existsSync(join(given, addon.source)), `CNI_FOLDER, ${given}, has no file ${addon.source}`);
        } else {
            await pullInto(folder, addon.images).catch(({ message }: Error) =>
                assert.fail(`${message}\nWithout access to the registry, set CNI_FOLDER: see CONTRIBUTING.md`),
            );
        }
        cluster = new LabCluster(addon.cni);
        await cluster.lab.up(["lb", "m1", "w1", "w2"]);
        kernel = machineKernel();
    });
    afterEach("changes nothing outside the lab's hosts", () => assertUnchanged(kernel));
    after(async () => {
        await cluster?.remove();
        if (!given) {
            rmSync(folder, { recursive: true });
        }
    });

    it("passes 'verify' in a new cluster, and 'status' is green", async () => {
        await upWith(["w1"]);
        inSystem("rollout", "status", "deployment/coredns", "--timeout=180s");
        inSystem("rollout", "status", `deployment/${networkAddons[addon.cni].controllers[0].name}`, "--timeout=180s");
        const { status, output } = cluster.stack.status();
        assert.equal(status, 0, output);
        assert.match(output, new RegExp(`^Pod network: ${addon.cni} 2 of 2 ready`, "im"));
        assert.deepEqual(cluster.stack.plan(), []);
        if (addon.withoutKubeProxy) {
            assert.notDeepEqual(programsOf("w1"), []);
        }
    });

    it("enforces a denying policy across nodes", async () => {
        cluster.apply(servers);
        await assertConnections(2, ["m1 to w1", "w1 to m1"]);
        cluster.apply(policy("deny", ""));
        await assertConnections(2, []);
    });

    it("enforces an allowing policy across nodes", async () => {
        cluster.apply(policy("allow", "{ from: [{ podSelector: { matchLabels: { role: client } } }] }"));
        cluster.kubectl("label", "pods", "--field-selector=spec.nodeName=w1", "role=client");
        await assertConnections(2, ["w1 to m1"]);
    });

    it("enforces both on a new node", async () => {
        await upWith(["w1", "w2"]);
        await assertConnections(3, ["w1 to m1", "w1 to w2"]);
    });

    it("leaves nothing on a node that leaves", async () => {
        assert.notEqual(await leftOn("w2"), "");
        await upWith(["w1"]);
        assert.equal(await leftOn("w2"), "");
    });

    it("enforces both on that node when it joins again, without a reboot", async () => {
        await upWith(["w1", "w2"]);
        await assertConnections(3, ["w1 to m1", "w1 to w2"]);
    });

    it("leaves nothing after 'pulumi destroy'", async () => {
        cluster.stack.destroyOrThrow();
        for (const node of ["m1", "w1", "w2"]) {
            assert.equal(await leftOn(node), "", node);
            assert.deepEqual(programsOf(node), [], node);
        }
    });

    it("leaves no routing rule, filter or BPF map after a reboot", async () => {
        await cluster.lab.stop("w2");
        await cluster.lab.start("w2");
        assert.equal((await leftOn("w2")) + (await cluster.lab.ssh("w2", leftUntilReboot)).stdout, "");
    });

    /** Runs `pulumi up` with these workers, and then `verify`. */
    async function upWith(workers: string[]): Promise<void> {
        const nodes = ["m1", ...workers];
        cluster.stack.configure({ cluster: configOf(cluster, addon, workers, given) });
        await upWithImages(cluster, nodes, folder, addon.images);
        const agents = `daemonset/${networkAddons[addon.cni].agent.name}`;
        inSystem("wait", `--for=jsonpath={.status.numberReady}=${nodes.length}`, agents, "--timeout=300s");
        assert.deepEqual(cluster.readyNodes(), nodes);
        const { status, output } = cluster.stack.verify("--wait=120");
        assert.equal(status, 0, output);
    }

    /** Waits until exactly these connections work between the web servers of so many nodes. */
    async function assertConnections(nodes: number, wanted: string[]): Promise<void> {
        cluster.kubectl("wait", `--for=jsonpath={.status.numberReady}=${nodes}`, "daemonset/web", "--timeout=180s");
        let found = connections();
        for (let tries = 0; tries < 10 && `${found}` !== `${wanted}`; tries++) {
            await sleep(2000);
            found = connections();
        }
        assert.deepEqual(found, wanted);
    }

    function connections(): string[] {
        const columns = "--output=custom-columns=:spec.nodeName,:metadata.name,:status.podIP";
        const lines = cluster.kubectl("get", "pods", "--selector=app=web", "--no-headers", columns).split("\n");
        const pods = lines.sort().map((line) => line.split(/ +/));
        return pods.flatMap(([from, pod]) => {
            const requests = pods
                .filter(([to]) => to !== from)
                .map(
                    ([to, , address]) => `busybox timeout 3 busybox wget -qO /dev/null ${address}:8080 && echo ${to} &`,
                );
            const reached = cluster.kubectl("exec", pod, "--", "sh", "-c", `${requests.join(" ")} wait`);
            return (reached.match(/\w+/g) ?? []).sort().map((to) => `${from} to ${to}`);
        });
    }

    async function leftOn(host: string): Promise<string> {
        return (await cluster.lab.ssh(host, leftovers)).stdout;
    }

    function programsOf(host: string): string[] {
        return cgroupPrograms().filter((line) => line.includes(`/${cluster.lab.name}/${host} `));
    }

    function inSystem(...args: string[]): string {
        return cluster.kubectl("--namespace=kube-system", ...args);
    }
}

function configOf(cluster: LabCluster, addon: AddonInLab, workers: string[], folder?: string): ClusterConfig {
    const network = { cni: addon.cni, cniSource: folder && join(folder, addon.source), ...addon.settings };
    const config = cluster.config(["m1"], workers, { network });
    const kubeadm = { ...config.kubeadm, clusterConfiguration: { proxy: { disabled: true } } };
    return addon.withoutKubeProxy ? { ...config, kubeadm } : config;
}
