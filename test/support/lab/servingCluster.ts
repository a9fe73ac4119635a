import { strict as assert } from "node:assert";
import { execFile, spawnSync } from "node:child_process";
import { copyFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { parse, stringify } from "yaml";
import { merge } from "../../../config/defaults/merge";
import { busyboxNames, traefikImage } from "../../../lab/exampleImages";
import { writeImageArchive } from "../../../toolchain/kubernetes/ociImage";
import { kubectlPath } from "../../../toolchain/locate";
import { codeBelow } from "../docs";
import { testImage } from "./testImage";
import { atVersion, from } from "./upgradeCluster";
import { UserCluster } from "./userCluster";

const page = "docs/serve-an-application.md";
export const masters = ["m1", "m2", "m3"];

/** Three machines that are set up with the commands of docs/serve-an-application.md. */
export class ServingCluster extends UserCluster {
    /** The OCI archives that each node gets. */
    readonly archives = [this.file("traefik.tar")];

    file(name: string): string {
        return join(this.stack.folder, name);
    }

    commandsBelow(heading: string): string[] {
        return codeBelow(page, heading, "sh");
    }

    settingsBelow(heading: string) {
        return parse(codeBelow(page, heading, "yaml")[0]);
    }

    /** With the earlier Kubernetes version. */
    async create(): Promise<void> {
        await this.lab.up(masters);
        const { ssh, containerd, kubeadm, network } = this.config([], []);
        // By default, each host measures all its containers once a second.
        const plugins = { "io.containerd.cri.v1.runtime": { stats_collect_period: "10s" } };
        const settings = { ...atVersion(from), kubeadm, network, containerd: merge(containerd, { plugins }) };
        writeFileSync(this.file("lab.yaml"), stringify(settings));
        rmSync(this.file("Pulumi.yaml"));
        rmSync(this.file("index.js"));
        const flags = `--stack ${this.stack.name} --ssh-key ${ssh.privateKeyFile} --settings lab.yaml --yes`;
        // Lab hosts get warnings, such as for a slow disk.
        const [commands] = this.commandsBelow("Create the cluster");
        const said = this.run(commands.replace(/^npx .*/, `$& ${flags} || [ $? = 1 ]`));
        assert.match(said, /There is no worker, so pods run on the masters/);
        copyFileSync(ssh.knownHosts as string, this.file("known_hosts")); // for further hosts
        this.change(this.writtenSettings());
        this.kubeconfigFile();
    }

    /** Installs Traefik and the web server, and returns its answer. */
    async serveHello(more = {}): Promise<string> {
        const heading = "Install Traefik and the application";
        const [copy, apply] = this.commandsBelow(heading);
        this.run(copy);
        this.neverPull("traefik.yaml", "hello.yaml");
        await writeImageArchive(this.file("traefik.tar"), [await traefikImage()]);
        await this.provideImages(...masters);
        this.change({ ...this.settingsBelow(heading), ...more });
        return this.run(apply);
    }

    /** Lab hosts reach no registry. */
    neverPull(...manifests: string[]): void {
        for (const file of manifests.map((name) => this.file(name))) {
            writeFileSync(file, readFileSync(file, "utf8").replaceAll("IfNotPresent", "Never"));
        }
    }

    /** Imports the archives as soon as a node can take them, also during a run. The image of the tests has BusyBox, too. */
    async provideImages(...nodes: string[]): Promise<void> {
        const commands = [
            `tag --force ${testImage} ${busyboxNames.join(" ")}`,
            ...this.archives.map((archive) => `import --local - <${archive}`),
        ].map((words) => `ssh -F ${this.lab.sshConfig} -o BatchMode=yes $0 ctr --namespace k8s.io images ${words}`);
        const script = `until ${commands.join(" && ")}; do sleep 3; done`;
        await Promise.all(nodes.map((node) => promisify(execFile)("timeout", ["900", "sh", "-c", script, node])));
    }

    /** Runs commands of the page for the lab's hosts, and returns what they print. */
    run(commands: string): string {
        const script = commands
            .replaceAll("ops@", "lab@")
            .replaceAll("192.0.2", this.lab.subnet)
            .replace("pulumi up", "pulumi up --yes --skip-preview");
        const env = this.stack.environment();
        const ofKubectl = { PATH: `${env.PATH}:${dirname(kubectlPath())}`, KUBECONFIG: this.file("kubeconfig") };
        const { status, stdout } = spawnSync("bash", ["--norc", "-ec", `exec 2>&1\n${script}`], {
            cwd: this.stack.folder,
            env: { ...env, ...ofKubectl, npm_config_offline: "true", no_proxy: "*" },
            encoding: "utf8",
            maxBuffer: 1 << 26,
        });
        assert.equal(status, 0, `${script}\n${stdout}`);
        return stdout;
    }
}

export async function eventually(check: () => unknown, seconds = 240): Promise<void> {
    for (const end = Date.now() + seconds * 1000; ; await sleep(1000)) {
        try {
            return void (await check());
        } catch (error) {
            if (Date.now() > end) {
                throw error;
            }
        }
    }
}
