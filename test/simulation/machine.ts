import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { kubectlPath } from "../../toolchain/locate";
import { portAnswers } from "../support/port";

/** Where machines and the program reach the simulation. */
export const simulationUrl = "http://127.0.0.1:7000";

/** What the real steps keep in files and services. Only the files that hosts/step reads are real. */
export interface Disk {
    image: string;
    /** The last of each file that a step has received, by its path. */
    files: Record<string, string>;
    /** Whether the user has declared the host lost. */
    isLost?: boolean;
    /** The name with which the host has joined. */
    node?: string;
    role?: string;
    version?: string;
    maxPods?: string;
    kubeletRuns?: boolean;
    /** A new Node is Ready only after somebody has waited. */
    hasNetwork?: boolean;
    isMemberDamaged?: boolean;
    isDrained?: boolean;
    isCordonedToLeave?: boolean;
    upgrade?: { to: string; wasCordoned: boolean };
    beginsRollback?: boolean;
    turn?: { generation: number; wasCordoned: boolean; isPatched?: boolean };
    lastRound?: string;
    backends?: string[];
    /** The backends of the ports of `forward`; undefined without that setting. */
    forwarded?: { name: string; isDrained: boolean }[];
    servesJoinedMasters?: boolean;
    hasVirtualIp?: boolean;
    /** The addresses whose VRRP packets it accepts. */
    peers?: string[];
    roster?: string;
}

/** A folder as the root of a machine, with a real sshd on its own loopback address. */
export class Machine {
    isRestarting = false;
    /** Of a load balancer: the nodes that a rollout has taken out. It has them in memory. */
    standby: string[] = [];
    private sshd?: ChildProcess;

    /** @param keys folder with the files `host` and `login.pub` */
    constructor(
        readonly name: string,
        readonly address: string,
        readonly root: string,
        private readonly keys: string,
        public disk: Disk,
    ) {}

    get isOn() {
        return this.sshd !== undefined;
    }

    get runs() {
        return this.isOn && !this.isRestarting;
    }

    /** Whether the node gets new connections to the ports of `forward`, while other nodes answer. */
    forwardsTo(node: string) {
        const isActive = this.disk.forwarded?.some(({ name, isDrained }) => name === node && !isDrained);
        return this.isOn && Boolean(isActive) && !this.standby.includes(node);
    }

    async switchOn() {
        if (this.isOn) {
            return;
        }
        if (!fs.existsSync(this.root)) {
            this.install();
        }
        const namespaces = ["--mount", "--uts", "--pid", "--fork", "--kill-child"];
        const script = [join(__dirname, "machine.sh"), this.root, this.name, kubectlPath()];
        this.sshd = spawn("unshare", [...namespaces, "bash", ...script], { stdio: ["ignore", "pipe", "inherit"] });
        await portAnswers(22, this.address, () => `The sshd of ${this.name} does not start.`);
    }

    /** Ends all processes of the machine, and with them its connections. */
    async switchOff() {
        const { sshd } = this;
        this.sshd = undefined;
        this.isRestarting = false;
        this.standby = [];
        if (sshd?.kill("SIGKILL")) {
            await once(sshd, "close");
        }
    }

    /** @param content undefined removes the file */
    write(path: string, content?: string) {
        const file = join(this.root, path);
        fs.mkdirSync(dirname(file), { recursive: true });
        return content === undefined ? fs.rmSync(file, { force: true }) : fs.writeFileSync(file, content);
    }

    /** Empties /var/cache. While it is a file, nothing can be stored there. */
    clearCache({ isUsable }: { isUsable: boolean }) {
        fs.rmSync(join(this.root, "var/cache"), { recursive: true, force: true });
        if (!isUsable) {
            this.write("var/cache", "");
        }
    }

    read(path: string) {
        return fs.existsSync(join(this.root, path)) ? fs.readFileSync(join(this.root, path), "utf8") : "";
    }

    private install() {
        for (const folder of "dev etc/alternatives proc root run/sshd tmp usr var/lib var/log".split(" ")) {
            fs.mkdirSync(join(this.root, folder), { recursive: true });
        }
        for (const folder of ["bin", "lib", "lib64", "sbin"]) {
            fs.symlinkSync(`usr/${folder}`, join(this.root, folder));
        }
        fs.symlinkSync("/proc/self/fd", join(this.root, "dev/fd"));
        fs.symlinkSync("fd/0", join(this.root, "dev/stdin"));
        fs.cpSync(this.keys, join(this.root, "etc"), { recursive: true });
        fs.copyFileSync(join(__dirname, "stepBody.sh"), join(this.root, "etc/stepBody.sh"));
        for (const mountPoint of ["dev/null", "local/bin/kubectl"]) {
            this.write(mountPoint, "");
        }
        this.write("etc/passwd", "root:*:0:0::/root:/bin/sh\nsshd:*:100:100::/run/sshd:/bin/false\n");
        this.write(
            "etc/sshd_config",
            `ListenAddress ${this.address}
HostKey /etc/host
AuthorizedKeysFile /etc/login.pub
StrictModes no
SetEnv BASH_ENV=/etc/stepBody.sh SIMULATION=${simulationUrl} ADDRESS=${this.address}
`,
        );
    }
}
