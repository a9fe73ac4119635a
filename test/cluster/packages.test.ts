import { strict as assert } from "node:assert";
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterConfig } from "../../config/schema/cluster";
import { pieceFolder } from "../../toolchain/locate";
import { isPastDeadline } from "../deadline";
import { LabCluster } from "../support/lab/labCluster";
import { otherBundle } from "../support/lab/otherBundle";
import { makeFlannelPluginImage } from "../support/outside/flannelPluginImage";
import { Outside } from "../support/outside/outside";
import { officialHosts } from "../support/outside/places";
import { publishImages } from "../support/outside/publishImages";
import { publishPackages } from "../support/outside/publishPackages";
import { emptyPackage, makeDebianRepository } from "../support/packages/debianRepository";
import { Mirror } from "../support/packages/mirror";

const kubernetes = "https://pkgs.k8s.io/core:/stable:/v1.37/deb";
const docker = "https://download.docker.com/linux/debian";
const keyrings = "/etc/apt/keyrings";

describe("package sources @long", function () {
    this.timeout(600_000);
    this.bail(true);

    let cluster: LabCluster;
    let mirror: Mirror;
    let outside: Outside;
    let url: string;

    before(async () => {
        cluster = new LabCluster("packages");
        await cluster.lab.up(["m1", "m2", "w1"]);
        await cluster.lab.up(["e1"], undefined, 13);
        const bundle = pieceFolder("bundle");
        const files = join(cluster.stack.folder, "files");
        mkdirSync(files);
        symlinkSync(bundle, join(files, "bundle"));
        mirror = await Mirror.start(`${cluster.lab.subnet}.1`, files, [], cluster.stack.folder);
        url = mirror.url;
        const published = join(cluster.stack.folder, "outside");
        publishPackages(join(published, "files"), bundle);
        await publishImages(join(published, "files"), [
            join(bundle, "images", "node.tar"),
            join(bundle, "images", "master.tar"),
            await makeFlannelPluginImage(published, bundle),
        ]);
        outside = await Outside.start(published, `${cluster.lab.subnet}.1`, 443);
    });
    after(async () => {
        mirror?.stop();
        outside?.stop();
        await cluster?.remove();
    });

    /** Configuration with one master that is its own endpoint, no load balancer, and the default network add-on. */
    function config(master: string, workers: string[], changes: Partial<ClusterConfig>): ClusterConfig {
        const endpoint = `${cluster.lab.host(master).address}:6443`;
        return { ...cluster.config([master], workers), loadBalancer: undefined, endpoint, ...changes };
    }

    describe("the official repositories and registries, with sudo, a proxy and external etcd", () => {
        const aptCluster = (packages?: ClusterConfig["packages"]): ClusterConfig => {
            const { ssh, kubeadm } = cluster.config([], []);
            return config("m1", ["w1"], {
                ssh: { ...ssh, user: "lab" },
                kubeadm: { ...kubeadm, patches: { "kubeletconfiguration+merge.yaml": "maxPods: 97\n" } },
                packages,
                proxy: { https: outside.proxy },
                etcd: { topology: "external", hosts: [{ name: "e1", host: cluster.lab.host("e1").address }] },
            });
        };

        before(async () => {
            await Promise.all(["m1", "w1", "e1"].map(leadOutside));
            await makeBare("w1");
            // Current and earlier forms of the instructions on kubernetes.io and docs.docker.com.
            await listByHand("m1", {
                "kubernetes.list": `deb [signed-by=${keyrings}/kubernetes-apt-keyring.gpg] ${kubernetes}/ /\n`,
                "docker.list": `deb [arch=amd64 signed-by=${keyrings}/docker.asc] ${docker} bookworm stable\n`,
            });
            await listByHand("e1", {
                "kubernetes.sources": `Types: deb\nURIs: ${kubernetes}/\nSuites: /\nSigned-By: ${keyrings}/kubernetes-apt-keyring.gpg\n`,
                "docker.sources": `Types: deb\nURIs: ${docker}\nSuites: trixie\nComponents: stable\nSigned-By: ${keyrings}/docker.asc\n`,
            });
        });

        it("refuses a repository with a wrong signing key, and leaves apt usable", async () => {
            writeFileSync(join(cluster.stack.folder, "files", "other.asc"), "no key\n");
            const repository = { url: kubernetes, keyUrl: `${url}/files/other.asc` };
            cluster.stack.configure({ cluster: aptCluster({ source: "apt", kubernetes: repository }) });
            const { status, output } = cluster.stack.up();
            assert.notEqual(status, 0);
            assert.match(output, /w1: step prepare failed: apt-get update failed for http/);
            await aptWorks("w1");
        });

        it("refuses to remove a conflicting package, and names it", async () => {
            const file = emptyPackage(join(cluster.stack.folder, "files"), "containerd", "1.6.20~ds1-1+deb12u1");
            await cluster.lab.ssh("w1", "base64 -d >/root/c.deb && dpkg --install /root/c.deb", {
                stdin: readFileSync(file).toString("base64"),
            });
            cluster.stack.configure({ cluster: aptCluster() });
            const { status, output } = cluster.stack.up();
            assert.notEqual(status, 0);
            assert.match(output, /w1: step prepare failed: apt-get would have to remove containerd to install/);
            assert.match(output, /run 'apt-get remove containerd' there/);
            await aptWorks("w1");
            await cluster.lab.ssh("w1", "dpkg --purge containerd");
        });

        it("creates a cluster from the official repositories", async () => {
            cluster.stack.upOrThrow();
            assert.deepEqual(cluster.readyNodes(), ["m1", "w1"]);
            const { stdout } = await cluster.lab.ssh("m1", "apt-mark showhold; command -v kubeadm containerd crictl");
            assert.deepEqual(stdout.trim().split("\n"), [
                "kubeadm",
                "kubectl",
                "kubelet",
                "/usr/bin/kubeadm",
                "/usr/bin/containerd",
                "/usr/bin/crictl",
            ]);
            assert.deepEqual(cluster.stack.plan(), []);
        });

        it("installs the tools that a minimal host lacks, and keeps crictl", async () => {
            const { stdout } = await cluster.lab.ssh(
                "w1",
                "for each in curl iptables conntrack socat cri-tools; do dpkg --status $each | grep ^Status && echo $each is there; done; apt-mark showauto; cat /etc/crictl.yaml",
            );
            for (const name of ["curl", "iptables", "conntrack", "socat", "cri-tools"]) {
                assert.match(stdout, new RegExp(`^Status: install ok installed\n${name} is there$`, "m"));
            }
            assert.doesNotMatch(stdout, /^cri-tools$/m);
            assert.match(stdout, /^runtime-endpoint: unix:\/\/\/run\/containerd\/containerd\.sock$/m);
        });

        it("reuses package sources that a host already has, and leaves apt usable", async () => {
            const listsOf = async (host: string) =>
                (await cluster.lab.ssh(host, "ls /etc/apt/sources.list.d")).stdout.trim().split("\n");
            assert.deepEqual(await listsOf("m1"), ["docker.list", "kubernetes.list"]);
            assert.deepEqual(await listsOf("e1"), ["docker.sources", "kubernetes.sources"]);
            assert.deepEqual(await listsOf("w1"), ["kubeadm-ha-containerd.list", "kubeadm-ha-kubernetes.list"]);
            for (const host of ["m1", "w1", "e1"]) {
                await aptWorks(host);
            }
        });

        it("applies kubeadm patches on every node", () => {
            const maxPods = cluster.kubectl("get", "nodes", "--output=jsonpath={.items[*].status.capacity.pods}");
            assert.equal(maxPods, "97 97");
        });

        after(() => isPastDeadline() || cluster.stack.destroyOrThrow());
    });

    /** Reduces a host to a minimal Debian installation. Its package lists have not been downloaded yet. */
    async function makeBare(host: string): Promise<void> {
        const tools = ["curl", "iptables", "conntrack", "socat"];
        const root = join(pieceFolder("lab-rootfs"), "root");
        makeDebianRepository(join(cluster.stack.folder, "files", "debian"), root, tools);
        await cluster.lab.ssh(
            host,
            `apt-get purge --yes ${tools.join(" ")} && rm -rf /var/lib/apt/lists/* && cat >/etc/apt/sources.list`,
            { stdin: `deb [trusted=yes] ${url}/files/debian /\n` },
        );
    }

    /**
     * Directs the host's requests for the official sites to their simulation. w1 reaches them only through the proxy.
     */
    async function leadOutside(host: string): Promise<void> {
        const names = officialHosts()
            .map((name) => `${cluster.lab.subnet}.1 ${name}\n`)
            .join("");
        await cluster.lab.ssh(host, "cat >>/etc/hosts", { stdin: host === "w1" ? "" : names });
        const ca = readFileSync(outside.caFile, "utf8");
        const script = "cat >/usr/local/share/ca-certificates/outside.crt && update-ca-certificates";
        await cluster.lab.ssh(host, script, { stdin: ca });
    }

    /** Adds package sources and their keys as the official instructions describe. */
    async function listByHand(host: string, files: Record<string, string>): Promise<void> {
        const fetchKeys = `mkdir -p ${keyrings} && curl -fsSL ${kubernetes}/Release.key | gpg --dearmor -o ${keyrings}/kubernetes-apt-keyring.gpg && curl -fsSL ${docker}/gpg -o ${keyrings}/docker.asc`;
        await cluster.lab.ssh(host, fetchKeys);
        for (const [file, content] of Object.entries(files)) {
            await cluster.lab.ssh(host, `cat >/etc/apt/sources.list.d/${file}`, { stdin: content });
        }
    }

    async function aptWorks(host: string): Promise<void> {
        await cluster.lab.ssh(host, `https_proxy=${outside.proxy} apt-get update && apt-get check`);
    }

    describe("a bundle over HTTP", () => {
        const bundleCluster = (sha256: string): ClusterConfig =>
            config("m2", [], { packages: { source: "bundle", url: `${url}/files/bundle`, sha256 } });

        it("refuses a bundle with a wrong digest", () => {
            cluster.stack.configure({ cluster: bundleCluster("0".repeat(64)) });
            const { status, output } = cluster.stack.up();
            assert.notEqual(status, 0);
            assert.match(output, /the SHA256SUMS of http\S+ has digest [0-9a-f]{64}, not packages\.sha256/);
        });

        it("creates a cluster from a bundle, and deletes the downloaded files", async () => {
            const sums = readFileSync(join(pieceFolder("bundle"), "SHA256SUMS"));
            cluster.stack.configure({ cluster: bundleCluster(createHash("sha256").update(sums).digest("hex")) });
            cluster.stack.upOrThrow();
            assert.deepEqual(cluster.readyNodes(), ["m2"]);
            const { stdout } = await cluster.lab.ssh("m2", "ls /var/cache/kubeadm-ha/bundle");
            assert.equal(stdout.trim(), "SHA256SUMS");
        });

        it("replaces containerd from a new bundle without restarting pods", async () => {
            const sums = otherBundle(join(cluster.stack.folder, "files", "other"), "bin/containerd");
            cluster.kubectl("--namespace=kube-system", "rollout", "status", "deployment/coredns", "--timeout=180s");
            const before = await runtimeOf("m2");
            const pods = startsOfPods();
            const other = `${url}/files/other`;
            cluster.stack.configure({
                cluster: config("m2", [], { packages: { source: "bundle", url: other, sha256: sums } }),
            });
            const { output } = cluster.stack.upOrThrow();
            assert.match(output, /m2: gets new packages of Kubernetes 1\.37\.2/);
            const now = await runtimeOf("m2");
            assert.notEqual(now.process, before.process);
            assert.notEqual(now.digest, before.digest);
            assert.deepEqual(cluster.readyNodes(), ["m2"]);
            assert.deepEqual(startsOfPods(), pods);
            assert.deepEqual(cluster.stack.plan(), []);
        });

        it("replaces the bundle's programs by the official packages without restarting pods", async () => {
            await leadOutside("m2");
            // flannel's pods change, because they then install its CNI plugin.
            const others = () => startsOfPods().filter((pod) => !pod.startsWith("kube-flannel"));
            const pods = others();
            cluster.stack.configure({ cluster: config("m2", [], { packages: undefined }) });
            const { output } = cluster.stack.upOrThrow();
            assert.match(output, /m2: replaces the programs of the bundle by packages/);
            const { stdout } = await cluster.lab.ssh(
                "m2",
                "for each in kubelet containerd; do readlink /proc/$(systemctl show --property MainPID --value $each)/exe; systemctl is-enabled $each; done; ls /usr/local/bin; journalctl --unit containerd | grep 'failed to load shim' || true",
            );
            assert.equal(stdout, "/usr/bin/kubelet\nenabled\n/usr/bin/containerd\nenabled\ncontainerd-shim-runc-v2\n");
            assert.deepEqual(cluster.readyNodes(), ["m2"]);
            assert.deepEqual(others(), pods);
            assert.deepEqual(cluster.stack.plan(), []);
        });
    });

    /** Process ID of containerd, and digest of the program that it runs. */
    async function runtimeOf(host: string): Promise<{ process: string; digest: string }> {
        const { stdout } = await cluster.lab.ssh(
            host,
            "pid=$(systemctl show --property MainPID --value containerd); echo $pid; sha256sum </proc/$pid/exe",
        );
        const [process, digest] = stdout.trim().split("\n");
        return { process, digest };
    }

    /** Start times of each pod's containers. */
    function startsOfPods(): string[] {
        const path =
            '{range .items[*]}{.metadata.name} {.status.containerStatuses[*].state.running.startedAt}{"\\n"}{end}';
        return cluster
            .kubectl("get", "pods", "--all-namespaces", `--output=jsonpath=${path}`)
            .trim()
            .split("\n")
            .sort();
    }
});
