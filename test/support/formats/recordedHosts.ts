import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { chmodSync, cpSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { mock } from "node:test";
import { placesOf } from "../../../components/hostFiles/places";
import { state as question } from "../../../components/hostReport/askHosts";
import { nameInUrn } from "../../../components/pulumi/nameInUrn";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { projectFolder } from "../../../toolchain/projectState";
import { type Registered, registerWith } from "../engine/register";
import { Cluster } from "../steps/cluster";
import { bundles } from "../steps/configs";
import { stepUser } from "../steps/fileTree";
import { inputIn, type Step } from "../steps/steps";
import { formatsWith, type RecordedCluster, type RecordedFile, recordedCluster, recordedSnapshot } from "./fixtures";
import { writeRecorded } from "./recordedFiles";

const sha256 = (text: string) => createHash("sha256").update(text, "latin1").digest("hex");

/**
 * The step sandbox with the recorded hosts of a format, and today's scripts. Its clock shows the time of the recording, so
 * no certificate ever expires.
 */
export class RecordedHosts {
    readonly cluster: Cluster;
    readonly recorded: RecordedCluster;
    private readonly settings: ClusterConfig;
    private resources?: Promise<Registered[]>;

    constructor(private readonly format: string) {
        this.recorded = recordedCluster(format);
        const { settings, time, hosts } = this.recorded;
        // The stand-ins take the load balancer's address for the endpoint.
        const lb = settings.virtualIp?.address ?? settings.loadBalancer.host;
        this.cluster = new Cluster({ lb, m1: settings.masters[0].host, w1: settings.workers[0].host }, time);
        this.settings = {
            // On mocks, the components see no state, and would give the defaults of a new cluster.
            encryption: false,
            audit: "none",
            ...settings,
            runner: "plugin", // its resources have the plain stdin of their steps
            network: { policies: false },
            packages: { source: "bundle", url: `${bundles}/${settings.kubernetesVersion}` },
        };
        for (const name of Object.keys(hosts)) {
            this.setUp(name);
        }
        this.cluster.forgetOutage();
    }

    /** Steps with what today's components send for the recorded settings and keys. */
    steps(host: string, ...names: string[]): Step[] {
        const { address } = this.placeOf(host);
        return names.map((name) => ({
            host,
            name,
            input: async () => {
                this.resources ??= this.register();
                return inputIn(await this.resources, this.settings, address, name);
            },
        }));
    }

    /** What `status` says about a host's membership and its changes by hand. */
    status(name: string) {
        const host = this.cluster.host(name);
        for (const script of question.scripts) {
            const text = host.relocate(readFileSync(join(projectFolder, "hosts", script), "utf8"));
            host.write(`look/${script}`, text.replace(/ PATH=\S+/, ""));
        }
        // The stand-ins do not know its questions to services, which come with a time limit or through curl.
        host.write(
            "look/input",
            `${this.placeOf(name).settings}timeout() { false; }; curl() { false; }; systemctl() { false; }`,
        );
        this.handOver(name);
        const { facts, faults, differences } = question.parse(
            this.cluster.shell(name, `bash look/${question.script} <look/input`),
        );
        const changes = differences.map(({ kind, setting }) => `${kind} ${setting.replace(host.path, "")}`);
        return { membership: facts.membership, faults, changes };
    }

    private placeOf(host: string) {
        return placesOf(planCluster(this.settings)).find(({ name }) => name === host);
    }

    private async register(): Promise<Registered[]> {
        const { state, secrets, time } = this.recorded;
        const plain = JSON.parse(JSON.stringify(state), (_, value) =>
            value?.plaintext ? JSON.parse(value.plaintext) : value,
        ) as typeof state;
        const keys = plain.deployment.resources.filter(({ type }) => /^(tls|random):/.test(type));
        mock.timers.enable({ apis: ["Date"], now: time });
        try {
            const outputs = Object.fromEntries(keys.map(({ urn, outputs }) => [nameInUrn(urn), outputs]));
            return await registerWith(outputs, ["recorded", { ...this.settings, ...secrets }]);
        } finally {
            mock.timers.reset();
        }
    }

    private setUp(name: string): void {
        const { cluster, format, recorded } = this;
        const host = cluster.host(name);
        const { files, activeUnits } = recorded.hosts[name];
        const hasSnapshot = name === "m1" && formatsWith("snapshots").includes(format);
        if (name === "lb") {
            this.addBalancerPrograms();
        } else {
            cpSync(join(this.bundle(name), "bin"), join(host.path, "usr/local/bin"), { recursive: true });
            // As the recorded settings in /etc/sysctl.d have set them.
            host.write("proc/sys/net/ipv4/ip_forward", "1\n");
            host.write("proc/sys/net/bridge/bridge-nf-call-iptables", "1\n");
        }
        const moved = this.movedIntoSandbox(name, files);
        writeRecorded(host.path, moved);
        // For the stand-in of kubeadm.
        const ofKubeadm = moved.filter(({ path }) => /^(etc\/kubernetes|var\/lib\/kubelet)\//.test(path));
        writeRecorded(join(host.path, "recorded"), ofKubeadm);
        writeRecorded(host.path, hasSnapshot ? recordedSnapshot(format).local : []);
        if (name === "m1") {
            host.write("../cluster/version", `${this.settings.kubernetesVersion}\n`);
        }
        this.handOver(name);
        const units = activeUnits.filter((unit) => /^(containerd|kubelet|kubeadm-ha)/.test(unit));
        const start = (unit: string) => `systemctl enable ${unit}; systemctl start ${unit}`;
        cluster.shell(name, units.map((unit) => start(unit.replace(".service", ""))).join("\n"));
        if (name === "m1") {
            // etcd has started with no data, which has made a new cluster without Nodes.
            host.write("../cluster/nodes/m1", `master ${this.settings.kubernetesVersion}\n`);
        }
    }

    /** A container with Perl, nginx and its stream module, and an `ip` that finds each address on eth0. Source: iproute2 6.1.0 */
    private addBalancerPrograms(): void {
        const host = this.cluster.host("lb");
        const ip = `case $3 in address) echo "2: eth0    inet $6/24" ;; route) echo "$5 dev eth0 " ;; esac`;
        for (const [program, script] of Object.entries({ nginx: "", perl: "", "systemd-detect-virt": "", ip })) {
            host.write(`usr/local/bin/${program}`, `#!/bin/sh\n${script}\n`);
            chmodSync(join(host.path, "usr/local/bin", program), 0o755);
        }
        host.write("etc/nginx/modules-enabled/50-mod-stream.conf", "");
    }

    /**
     * In the sandbox, paths begin with the host's folder, and programs are stand-ins. So this changes the files as the
     * sandbox changes scripts, and then all digests, sizes and times that the host has noted of them.
     */
    private movedIntoSandbox(name: string, files: RecordedFile[]): RecordedFile[] {
        const host = this.cluster.host(name);
        const moved = files.map((file) => ({ ...file, content: host.relocate(file.content) }));
        const digests = new Map(files.map(({ content }, index) => [sha256(content), sha256(moved[index].content)]));
        const stamp = files.find(({ path }) => path.endsWith("/bundle-installed"))?.content.trim();
        if (stamp) {
            digests.set(stamp, sha256(readFileSync(join(this.bundle(name), "SHA256SUMS"), "latin1")));
        }
        const sizeAndTime = (_: string, program: string) => {
            const { size, mtimeMs } = statSync(program);
            return `${program}\t${size} ${Math.floor(mtimeMs / 1000)}`;
        };
        return moved.map((file) => ({
            ...file,
            // Copies of files are kept below their whole paths.
            path: file.path.replace(/(?<=^var\/lib\/kubeadm-ha\/[^/]+)\/(etc|var)(\/|$)/, `${host.path}$&`),
            content: file.content
                .replaceAll(/\b[0-9a-f]{64}\b/g, (digest) => digests.get(digest) ?? digest)
                .replaceAll(/^(\S+\/bin\/kube\w+)\t\d+ \d+$/gm, sizeAndTime),
        }));
    }

    private bundle(name: string): string {
        return join(this.cluster.host(name).path, "../bundles", this.settings.kubernetesVersion);
    }

    private handOver(name: string): void {
        if (stepUser) {
            const { path } = this.cluster.host(name);
            execFileSync("chown", ["-hR", `${stepUser.uid}:${stepUser.gid}`, path, join(path, "../cluster")]);
        }
    }
}
