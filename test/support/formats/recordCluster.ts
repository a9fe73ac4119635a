import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { extract } from "tar-stream";
import { parse } from "yaml";
import { clustersInState } from "../../../cli/stack/clusterInState";
import { merge } from "../../../config/defaults/merge";
import type { ClusterConfig } from "../../../config/schema/cluster";
import type { Lab } from "../../../lab/lab";
import { pieceFolder } from "../../../toolchain/locate";
import { projectFolder } from "../../../toolchain/projectState";
import { runIn } from "../engine/freshClone";
import type { TestStack } from "../engine/stack";
import { LabCluster } from "../lab/labCluster";
import { S3StandIn } from "../s3StandIn";
import { known, type RecordedFile, type RecordedHost, saveCluster, saveSnapshot } from "./fixtures";
import { bucketOnHosts, lendBucket } from "./lentBucket";

const hostNames = ["lb", "m1", "w1"];
/** Older than all that kubeadm-ha writes. */
const stamp = "/run/before-kubeadm-ha";

/** Lets a commit create a cluster on the lab. Saves its hosts, and a snapshot if the commit takes regular ones. */
export async function recordCluster(format: string, commit: string): Promise<void> {
    const cluster = new LabCluster("recorded");
    const { lab, stack } = cluster;
    const bucket = new S3StandIn();
    let endLoan = () => {};
    try {
        checkOut(commit, stack);
        await lab.up(hostNames);
        await Promise.all(hostNames.map((host) => lab.ssh(host, `touch ${stamp}`)));
        endLoan = await lendBucket(await bucket.start(), lab, "m1");
        const settings = richestSettings(stack.folder, lab);
        const secrets = {
            sshPrivateKey: readFileSync(join(lab.folder, "id_ed25519"), "utf8"),
            ...(settings.snapshots && { s3SecretAccessKey: "a secret for tests" }),
        };
        stack.configure({ cluster: settings, secrets });
        // Not `upOrThrow`, during which the bucket in this process would not answer.
        const { status, output } = await stack.upWatched();
        assert.equal(status, 0, output);
        await provideFlannel(cluster);
        await cluster.consistsOf(["m1"], ["w1"]);
        cluster.kubectl("create", "configmap", known.name, `--from-literal=word=${known.inConfigMap}`);
        cluster.kubectl("create", "secret", "generic", known.name, `--from-literal=word=${known.inSecret}`);

        // The engine's source positions name the folder of the program.
        const state = JSON.parse(stack.export("--show-secrets"), (key, value) =>
            key === "sourcePosition" || key === "stackTrace" ? undefined : value,
        );
        if (settings.snapshots) {
            await recordSnapshot(format, cluster, bucket, clustersInState(JSON.stringify(state))[0].snapshotKey);
        }
        const names = ["node/m1", "node/w1", "configmap/kubeadm-config", "configmap/kubelet-config"];
        const objects = JSON.parse(cluster.kubectl("get", ...names, "--namespace=kube-system", "--output=json")).items;
        const hosts = Object.fromEntries(
            await Promise.all(hostNames.map(async (host) => [host, await readHost(lab, host)])),
        );
        const recorded = { commit, time: Date.now(), subnet: lab.subnet, settings, secrets, hosts, objects, state };
        saveCluster(format, recorded);
        for (const path of [stack.folder, projectFolder]) {
            assert.ok(!JSON.stringify(recorded).includes(path), `The fixture names ${path}, so do not commit it.`);
        }
    } finally {
        endLoan();
        bucket.stop();
        await cluster.remove();
    }
}

/** Replaces the stack's program by that of a commit, with the libraries of its lock file. */
function checkOut(commit: string, stack: TestStack): void {
    const ofStack = ["state", "tmp", "passphrase", `Pulumi.${stack.name}.yaml`];
    for (const name of readdirSync(stack.folder).filter((name) => !ofStack.includes(name))) {
        rmSync(join(stack.folder, name), { recursive: true });
    }
    runIn(projectFolder, "sh", "-c", 'git archive "$0" | tar -xC "$1"', commit, stack.folder);
    runIn(stack.folder, "npm", "ci", "--prefer-offline", "--no-audit", "--no-fund", "--ignore-scripts");
    // On the PATH, today's plugin also serves a library that asks for an earlier patch release.
    stack.paths = [join(stack.folder, "package"), pieceFolder("pulumi-resource-random")];
}

/** The commit's settings for the lab, and each feature that its reference lists and that costs no further host. */
function richestSettings(program: string, lab: Lab): ClusterConfig {
    const read = (path: string) => readFileSync(join(program, path), "utf8");
    const { ssh: _, loadBalancer: __, ...dev } = parse(read("Pulumi.dev.yaml")).config["kubeadm-ha:cluster"];
    const reference = readdirSync(join(program, "docs")).includes("configuration.md")
        ? read("docs/configuration.md")
        : "";
    const has = (setting: string) => reference.includes(`| \`${setting}\` |`);
    const at = (name: string) => ({ name, host: lab.host(name).address, hostKey: lab.host(name).hostKey });
    const features: Partial<ClusterConfig> = {
        encryption: { resources: ["secrets"] },
        audit: "metadata",
        snapshots: { s3: bucketOnHosts },
        forward: [{ port: 80, nodePort: 30080 }],
    };
    return {
        ...dev,
        ...(has("virtualIp")
            ? { loadBalancers: [at("lb")], virtualIp: { address: `${lab.subnet}.100` } }
            : { loadBalancer: at("lb") }),
        masters: [at("m1")],
        workers: [{ ...dev.workers[0], ...at("w1") }],
        kubeadm: merge(dev.kubeadm, has("audit") ? {} : ownAuditLog),
        ...Object.fromEntries(Object.entries(features).filter(([setting]) => has(setting))),
    };
}

/** Source: docs/operations/settings.md of b669bc3. */
const ownAuditLog: ClusterConfig["kubeadm"] = {
    files: { "audit-policy.yaml": "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{ level: Metadata }]\n" },
    clusterConfiguration: {
        apiServer: {
            extraArgs: [
                { name: "audit-policy-file", value: "/etc/kubernetes/files/audit-policy.yaml" },
                { name: "audit-log-path", value: "/var/log/audit/audit.log" },
            ],
            extraVolumes: [
                {
                    name: "files",
                    hostPath: "/etc/kubernetes/files",
                    mountPath: "/etc/kubernetes/files",
                    readOnly: true,
                },
                {
                    name: "audit",
                    hostPath: "/var/log/audit",
                    mountPath: "/var/log/audit",
                    pathType: "DirectoryOrCreate",
                },
            ],
        },
    },
};

/** The lab's bundles have only today's flannel, and its hosts reach no registry. So that image gets the name of the commit's. */
async function provideFlannel(cluster: LabCluster): Promise<void> {
    const image = "--output=jsonpath={.items[0].spec.template.spec.containers[0].image}";
    const wanted = cluster.kubectl("get", "daemonsets", "--namespace=kube-flannel", image);
    const images = "ctr --namespace k8s.io images";
    for (const node of ["m1", "w1"]) {
        const [present] = /^\S+\/flannel:\S+/m.exec((await cluster.lab.ssh(node, `${images} list --quiet`)).stdout);
        if (present === wanted) {
            return;
        }
        await cluster.lab.ssh(node, `${images} tag ${present} ${wanted}`);
    }
    cluster.kubectl("delete", "pods", "--all", "--namespace=kube-flannel");
}

async function recordSnapshot(format: string, cluster: LabCluster, bucket: S3StandIn, identity: string): Promise<void> {
    // Without its history and free pages, the database is much smaller.
    const revision = /"revision":(\d+)/.exec(await cluster.etcdctl("m1", "endpoint status --write-out json"))[1];
    await cluster.etcdctl("m1", `compaction --physical ${revision}`);
    await cluster.etcdctl("m1", "defrag");
    await cluster.lab.ssh("m1", "systemctl start kubeadm-ha-snapshot.service");
    const objectKey = bucket.keys.findLast((key) => key.endsWith(".age"));
    assert.ok(objectKey, "The master has uploaded no snapshot.");
    const name = /([^/]+Z)\.tar/.exec(objectKey)[1];
    const local = await readFiles(cluster.lab, "m1", `find var/lib/kubeadm-ha/snapshots/${name}.{conf,db}`);
    saveSnapshot(format, { name, local, objectKey, identity }, bucket.objects.get(objectKey));
}

/** Leaves out programs and images, the files of pods, and snapshots. */
async function readHost(lab: Lab, host: string): Promise<RecordedHost> {
    const folders = "etc usr/local/bin usr/local/lib usr/lib/systemd var/lib/kubeadm-ha var/lib/kubelet";
    const skipped = "-path var/lib/kubelet/pods -o -path 'var/lib/kubeadm-ha/snapshots/*'";
    const isText = "-type f \\( -empty -o -exec grep -Iq '' {} \\; \\)";
    const find = `find ${folders} \\( ${skipped} \\) -prune -o -cnewer ${stamp} \\( -type d,l -o ${isText} \\) -print`;
    const units = await lab.ssh(host, "systemctl list-units --type=service,timer --state=active --plain --no-legend");
    return {
        files: await readFiles(lab, host, `{ ${find} || true; }`),
        activeUnits: units.stdout.match(/^\S+/gm),
    };
}

/** @param find command that prints the paths */
async function readFiles(lab: Lab, host: string, find: string): Promise<RecordedFile[]> {
    const pack = `cd / && ${find} | tar --create --format=posix --hard-dereference --no-recursion --files-from -`;
    const ssh = spawn("ssh", ["-F", lab.sshConfig, host, pack], { stdio: ["ignore", "pipe", "ignore"] });
    const files: RecordedFile[] = [];
    for await (const entry of ssh.stdout.pipe(extract())) {
        const { name, type, mode, mtime, linkname, pax } = entry.header as typeof entry.header & {
            pax?: { mtime?: string };
        };
        const bytes = await buffer(entry);
        files.push({
            path: name.replace(/\/$/, ""),
            kind: type === "directory" ? "folder" : type === "symlink" ? "link" : "file",
            mode,
            modified: pax?.mtime ? Math.floor(Number(pax.mtime) * 1000) : mtime.getTime(),
            content: linkname ?? bytes.toString("latin1"),
        });
    }
    assert.ok(files.length > 0, `${host} has none of the files of: ${find}`);
    return files;
}
