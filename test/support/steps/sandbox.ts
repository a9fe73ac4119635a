import { execFileSync, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import {
    cpSync,
    existsSync,
    mkdirSync,
    mkdtempSync,
    readFileSync,
    realpathSync,
    symlinkSync,
    writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { allScripts, workerScripts } from "../../../components/ssh/hostScripts";
import { projectFolder } from "../../../toolchain/projectState";
import { HostFolder } from "../hostFolder";
import { addresses as usualAddresses, versions } from "./configs";
import { stepUser } from "./fileTree";
import { replayScripts } from "./recordings";
import { chosenTools, systemProgram } from "./tools";

/** Programs of this machine that steps may run. They work only on files and text. */
const tools =
    `awk base64 basename bash cat chmod cksum cmp comm cp cut date diff dirname du find flock grep head install join
    ln ls md5sum mkdir mv od paste readlink rm rmdir sed sha256sum sort stat tail tar tee touch tr uname wc xargs`.split(
        /\s+/,
    );
/** Programs whose effect is not simulated, and whose output no step reads. */
const withoutEffect = [
    "chattr",
    "conntrack",
    "getent",
    "ip",
    "iptables",
    "journalctl",
    "losetup",
    "modprobe",
    "mount",
    "renice",
    "socat",
    "sync",
    "sysctl",
    "umount",
];
const ofSystem = `apt-get connect curl df hostname nft nproc openssl ps settle ss swapoff systemctl systemd-escape
    systemd-run`.split(/\s+/);
/** Stand-ins that a host has only after `prepare` has installed them. */
const ofBundle = ["containerd", "crictl", "ctr", "kubeadm", "kubectl", "kubelet"];
/** Scripts that run on a worker, but are not installed there. */
const broughtByHook = ["steps/leave.sh", "steps/uncordon.sh"];

/** Folder with everything that steps use, because their user may not be able to read the project. */
export class Sandbox {
    // Only root may be able to enter its TMPDIR.
    readonly path = realpathSync(mkdtempSync(join(stepUser ? "/tmp" : tmpdir(), "steps-")));
    readonly hosts: Record<string, HostFolder> = {};

    /** @param addresses of the hosts, by their names */
    constructor(private readonly addresses = usualAddresses) {
        removeAfterExit(this.path);
        cpSync(join(__dirname, "standIns"), join(this.path, "standIns"), { recursive: true });
        cpSync(join(__dirname, "shell.sh"), join(this.path, "shell.sh"));
        cpSync(join(projectFolder, "test/faults/trace.sh"), join(this.path, "trace.sh"));
        execFileSync("mkfifo", [join(this.path, "silence")]);
        mkdirSync(join(this.path, "certificates"));
        for (const folder of "members nodes cordons services enabled registered pods containers".split(" ")) {
            mkdirSync(join(this.path, "cluster", folder), { recursive: true });
        }
        this.write("cluster/version", "");
        this.addPrograms();
        for (const version of Object.values(versions)) {
            this.addBundle(version);
        }
        for (const name of Object.keys(addresses)) {
            this.addHost(name);
        }
        if (stepUser) {
            execFileSync("chown", ["-hR", `${stepUser.uid}:${stepUser.gid}`, this.path]);
        }
    }

    /** The whole environment of a program on this host. */
    environment(host: string) {
        return {
            PATH: `${this.path}/${host}/usr/local/bin:${this.path}/bin`,
            BASH_ENV: `${this.path}/shell.sh`,
            TZ: "UTC0",
            SANDBOX: this.path,
            HOST: host,
            HOST_ROOT: `${this.path}/${host}`,
            ADDRESSES: Object.entries(this.addresses)
                .map(([name, address]) => `[${name}]=${address}`)
                .join(" "),
        };
    }

    private addPrograms(): void {
        for (const [name, script] of replayScripts()) {
            this.write(`answers/${name}`, script);
        }
        for (const program of ofSystem) {
            this.write(`bin/${program}`, this.standIn(program));
        }
        for (const program of withoutEffect) {
            this.write(`bin/${program}`, "#!/bin/sh\n");
        }
        const chosen = chosenTools();
        for (const tool of tools) {
            symlinkSync(chosen.get(tool) ?? systemProgram(tool), join(this.path, "bin", tool));
        }
        for (const program of ["df", "openssl"]) {
            symlinkSync(systemProgram(program), join(this.path, `bin/real-${program}`));
        }
    }

    private addBundle(version: string): void {
        const release = join(projectFolder, `toolchain/kubernetes/releases/${version}.json`);
        const variables = `version=${version} etcd_version=${JSON.parse(readFileSync(release, "utf8")).etcd}`;
        const files = [
            ...ofBundle.map((program) => [`bin/${program}`, this.standIn(program, variables)]),
            ...["cni/bridge", "images/node.tar"].map((name) => [name, version]),
        ];
        const sums = files.map(([name, content]) => `${createHash("sha256").update(content).digest("hex")}  ${name}\n`);
        for (const [name, content] of [...files, ["SHA256SUMS", sums.join("")]]) {
            this.write(`bundles/${version}/${name}`, content);
        }
    }

    private standIn(program: string, variables = ""): string {
        const file = existsSync(join(this.path, `standIns/${program}.sh`)) ? program : "others";
        const sources = ["cluster", file].map((name) => `. "$SANDBOX/standIns/${name}.sh"\n`);
        return `#!${systemProgram("bash")}\n${variables}\n${sources.join("")}`;
    }

    private addHost(name: string): void {
        const host = new HostFolder(
            join(this.path, name),
            name.startsWith("w") ? [...workerScripts("bundle"), ...broughtByHook] : allScripts(),
        );
        const step = host.read("scripts/step");
        const ownPath = / PATH=\S+/;
        if (!ownPath.test(step)) {
            throw new Error("hosts/step sets PATH in an unknown way, so it might run this machine's programs");
        }
        host.write("scripts/step", step.replace(ownPath, ""));
        host.write("dev/kmsg", "");
        host.write("etc/machine-id", `machine-${name}\n`);
        host.write("etc/ssl/certs/ca-certificates.crt", "\n");
        host.write("proc/meminfo", "MemTotal: 4194304 kB\n");
        host.write("proc/swaps", "");
        host.write("proc/1/comm", "systemd\n");
        host.write("proc/stat", "btime 0\n");
        host.write("proc/sys/kernel/random/boot_id", "boot-0\n");
        host.write("sys/class/net/eth0", "");
        host.write("sys/fs/cgroup/cgroup.controllers", "cpuset cpu memory pids\n");
        for (const folder of ["modules-load.d", "sysctl.d", "systemd/system"]) {
            mkdirSync(join(host.path, "etc", folder), { recursive: true });
        }
        this.hosts[name] = host;
    }

    private write(path: string, content: string): void {
        mkdirSync(dirname(join(this.path, path)), { recursive: true });
        writeFileSync(join(this.path, path), content, { mode: 0o755 });
    }
}

/** Uses a process that waits for the end of its stdin, because mocha kills a worker whose exit takes a second. */
function removeAfterExit(folder: string): void {
    spawn("sh", ["-c", 'read -r _; rm -rf "$0"', folder], {
        detached: true,
        stdio: ["pipe", "ignore", "ignore"],
    }).unref();
}
