import { strict as assert } from "node:assert";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { ClusterConfig } from "../../config/schema/cluster";
import { earlierVersions, newestVersion } from "../../toolchain/kubernetes/releases";
import { pieceFolder } from "../../toolchain/locate";
import { LabCluster } from "../support/lab/labCluster";
import {
    becomeRocky,
    dnfTree,
    kernelVersion,
    makeDistributionRepository,
    upFromDnfTree,
} from "../support/lab/rockyHost";
import { makeFlannelPluginImage } from "../support/outside/flannelPluginImage";
import { makeAptRepository } from "../support/packages/aptRepository";
import { Mirror } from "../support/packages/mirror";
import { containerdWithRegistries, pullFrom } from "../support/packages/registry";
import { containerdRpm, kubernetesRpms } from "../support/packages/rpmPackages";
import { makeRpmRepository, rpmLayouts } from "../support/packages/rpmRepository";

const [{ kubernetes: from }] = earlierVersions;
const { kubernetes: to } = newestVersion;
const bundles = { [from]: `bundle@${from}`, [to]: "bundle" };
const told = { selinux: "permissive", firewall: "open", networkManager: "unmanaged" } as const;

// m1 is like Rocky 9, w2 like Rocky 10, and w1 is Debian with ufw. m1 and w1 are the load balancers, too.
describe("hosts of the RHEL family, firewalld and ufw @long", function () {
    this.timeout(900_000);
    this.bail(true);

    const hosts = ["m1", "w1", "w2"];
    const rocky = ["m1", "w2"];
    let cluster: LabCluster;
    let mirror: Mirror;
    let virtualIp: string;
    let usersRules: string[];
    const on = async (host: string, command: string) => (await cluster.lab.ssh(host, command)).stdout.trim();

    before(async () => {
        cluster = new LabCluster("rhel");
        await upFromDnfTree(cluster.lab, hosts);
        virtualIp = `${cluster.lab.subnet}.100`;
        mirror = await startMirror();
        const baseos = `${mirror.url}/files/baseos`;
        await Promise.all([
            becomeRocky(cluster.lab, "m1", "9.6", baseos),
            becomeRocky(cluster.lab, "w2", "10.2", baseos),
        ]);
        await pullFrom(mirror.url, cluster, hosts);
        for (const host of hosts) {
            await on(host, "echo 127.0.0.1 registry.k8s.io >>/etc/hosts"); // `check` asks it
        }
        // The user's rules overlap with those that the cluster needs.
        await on("w1", "ufw allow 22/tcp && ufw allow 10250/tcp && ufw --force enable && systemctl enable ufw");
        for (const host of rocky) {
            await on(host, "firewall-cmd --add-port=30080/tcp && firewall-cmd --permanent --add-port=30080/tcp");
        }
        await on("m1", "firewall-cmd --add-port=9100/tcp"); // a reload would remove it
        usersRules = await rules();
    });
    after(async () => {
        mirror?.stop();
        await cluster?.remove();
    });

    it("are not weakened without a setting, and 'check' says what to set", async () => {
        declare(from, {});
        const advice = cluster.stack.check("m1").reports.flatMap(({ findings }) => findings.map((one) => one.advice));
        for (const [setting, value] of Object.entries(told)) {
            assert.ok(
                advice.some((words) => words?.includes(`set '${setting}: ${value}'`)),
                advice.join("\n"),
            );
        }
        assert.equal(await on("m1", "getenforce; command -v tar || echo no tar"), "Enforcing\nno tar");
        assert.deepEqual(await rules(), usersRules);
    });

    it("become a cluster with a virtual IP address, whose pods reach each other through the firewalls", async () => {
        declare(from, told);
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.readyNodes(), hosts);
        assertVerified();
        const holders = await Promise.all(["m1", "w1"].map((host) => on(host, `ip -o address show to ${virtualIp}`)));
        assert.equal(holders.filter(Boolean).length, 1, "VRRP passes both firewalls");
        assert.equal(
            await on("m1", "getenforce; grep ^SELINUX= /etc/selinux/config"),
            "Permissive\nSELINUX=permissive",
        );
        assert.match(await on("w2", "NetworkManager --print-config"), /interface-name:flannel\.1;.*\nmanaged=0/);
        await on("w2", `rpm --query kernel-modules-extra-${kernelVersion}`);
        const found = cluster.stack.check().reports.flatMap(({ findings }) => findings);
        assert.deepEqual(
            found.filter(
                ({ level, words }) =>
                    (level === "red" && !words.includes("registry.k8s.io")) || /not checked/.test(words),
            ),
            [],
        );
    });

    it("keep other ports closed", async () => {
        for (const host of ["m1", "w1"]) {
            await on(host, "systemd-run socat TCP-LISTEN:9999,fork EXEC:true");
            await on(host, "until ss -Hltn sport = :9999 | grep -q .; do sleep 0.1; done");
            const connect = `timeout 2 bash -c ': >/dev/tcp/${cluster.lab.host(host).address}/9999' || echo closed`;
            assert.equal(await on("w2", connect), "closed", host);
        }
    });

    it("are upgraded, hold their packages, and follow a new range of NodePorts", async () => {
        declare(to, told, "31000-31999");
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.readyNodes(), hosts);
        assert.deepEqual(cluster.kubeletVersions(), [`v${to}`]);
        for (const host of rocky) {
            const versions = await on(host, "rpm --query --queryformat '%{VERSION} ' kubeadm kubectl kubelet");
            assert.equal(versions, [to, to, to].join(" "));
            assert.equal(await on(host, "dnf repoquery --quiet --available 'kube*'"), "");
        }
        for (const listed of await rules()) {
            assert.match(listed, /31000.31999/);
            assert.doesNotMatch(listed, /32767\/|-32767/);
        }
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("keep their rules through a reload and a boot", async () => {
        await on("w1", "ufw reload");
        await on("w2", "firewall-cmd --reload");
        const before = await rules();
        await cluster.lab.stop("w2");
        await cluster.lab.start("w2");
        assert.deepEqual(await rules(), before);
        assert.deepEqual(cluster.readyNodes(), hosts);
        assertVerified("--wait=120");
    });

    it("have only the user's rules after the cluster is destroyed", async () => {
        cluster.stack.destroyOrThrow();
        assert.deepEqual(await rules(), usersRules);
        assert.equal(await on("w2", "ls /etc/NetworkManager/conf.d"), "lab.conf");
    });

    function assertVerified(...options: string[]): void {
        const { status, output } = cluster.stack.verify(...options);
        assert.equal(status, 0, output);
    }

    /** The rules of each host's firewall, both the present ones and those for the next boot. */
    function rules(): Promise<string[]> {
        const zones = "firewall-cmd --list-all-zones; firewall-cmd --permanent --list-all-zones";
        return Promise.all(
            hosts.map(async (host) => {
                const listed = await on(host, rocky.includes(host) ? zones : "ufw show added; ufw status");
                // firewalld lists rich rules in any order.
                return listed.replace(/(^\trule .*\n)+/gm, (lines) => lines.split(/^/m).sort().join(""));
            }),
        );
    }

    async function startMirror(): Promise<Mirror> {
        const files = join(cluster.stack.folder, "files");
        mkdirSync(files);
        makeDistributionRepository(files);
        for (const [version, name] of Object.entries(bundles)) {
            const bundle = pieceFolder(name);
            makeAptRepository(join(files, version, "deb"), bundle, version);
            makeRpmRepository(
                dnfTree(),
                files,
                `${version}/rpm`,
                rpmLayouts.kubernetes,
                kubernetesRpms(bundle, version),
            );
        }
        const containerd = containerdRpm(pieceFolder("bundle"), "2.3.3");
        makeRpmRepository(dnfTree(), files, "docker/9/x86_64/stable", rpmLayouts.docker, [containerd]);
        const archives = Object.values(bundles).flatMap((bundle) =>
            ["node.tar", "master.tar"].map((archive) => join(pieceFolder(bundle), "images", archive)),
        );
        archives.push(await makeFlannelPluginImage(cluster.stack.folder, pieceFolder("bundle")));
        return Mirror.start(`${cluster.lab.subnet}.1`, files, archives, cluster.stack.folder);
    }

    function declare(version: string, settings: Partial<ClusterConfig>, nodePorts?: string): void {
        const files = `${mirror.url}/files`;
        const deb = { url: `${files}/${version}/deb`, keyUrl: `${files}/${version}/deb/key.asc` };
        const rpm = {
            kubernetes: { url: `${files}/${version}/rpm/`, keyUrl: `${files}/${version}/rpm/repodata/repomd.xml.key` },
            containerd: { url: `${files}/docker/9/$basearch/stable`, keyUrl: `${files}/docker/gpg` },
        };
        const config = cluster.config(["m1"], ["w1", "w2"]);
        const apiServer = { extraArgs: nodePorts ? [{ name: "service-node-port-range", value: nodePorts }] : [] };
        const clusterConfiguration = { ...config.kubeadm?.clusterConfiguration, apiServer };
        cluster.stack.configure({
            cluster: {
                ...config,
                ssh: { ...config.ssh, user: "lab" },
                loadBalancer: undefined,
                loadBalancers: ["m1", "w1"].map((name) => ({
                    name: `lb-${name}`,
                    host: cluster.lab.host(name).address,
                    port: 8443,
                })),
                virtualIp: { address: virtualIp, failover: "relaxed" },
                kubernetesVersion: version,
                packages: { source: "apt", kubernetes: deb, containerd: deb, rpm },
                containerd: containerdWithRegistries(cluster),
                kubeadm: { ...config.kubeadm, clusterConfiguration },
                ...settings,
            },
        });
    }
});
