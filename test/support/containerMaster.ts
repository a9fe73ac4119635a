import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { allScripts, withoutComments } from "../../components/ssh/hostScripts";
import { pieceFolder } from "../../toolchain/locate";
import { projectFolder } from "../../toolchain/projectState";
import type { ShellRun } from "./hostFolder";

const boot = `
    mkdir -p etc work var/lib var/log run
    mount -t overlay overlay -o lowerdir=/etc,upperdir=etc,workdir=work /etc
    for folder in var/lib var/log run usr/local/sbin; do mount --no-mtab --bind $folder /$folder; done
    ip link set lo up
    ip address add 192.0.2.11/32 dev lo
    printf 'version = 3\\ndisabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]\\n' >containerd.toml
    PATH=/usr/local/sbin:$PATH containerd --config containerd.toml >containerd.log 2>&1 &
    echo ready
    wait`;

/** There is no kubelet, so the ID of a static pod and of its container is the component's name. */
const crictl = `case $1 in
    pods | ps) ctr --namespace k8s.io tasks list --quiet | grep -x etcd || true ;;
    exec) exec ctr --namespace k8s.io tasks exec --exec-id "$RANDOM" "\${@:2}" ;;
    inspecti) ctr --namespace k8s.io images list --quiet | grep -qxF "$2" ;;
    *) exit 1 ;;
esac`;

/**
 * A master with the bundle's containerd and kubeadm's files, but without kubelet and systemd. It has its own processes, its own
 * /etc, /run and /var, and a network with only a loopback interface. Needs root.
 */
export class ContainerMaster {
    readonly folder: string = mkdtempSync(join(tmpdir(), "master-"));
    private init?: ChildProcess;

    /** @param beforeRun shell commands that run before each `ctr run`, and may change its arguments */
    async start(beforeRun: string): Promise<void> {
        const programs = join(pieceFolder("bundle"), "bin");
        // Without a path, a container's control group is below that of the test.
        const ctr = `if [ "$3" = run ]; then set -- "\${@:1:3}" --cgroup '' "\${@:4}"; ${beforeRun}\nfi\nexec ${programs}/ctr "$@"`;
        this.write("usr/local/sbin/ctr", `#!/bin/bash\n${ctr}`);
        this.write("usr/local/sbin/crictl", `#!/bin/bash\n${crictl}`);
        for (const name of readdirSync(programs).filter((name) => !["ctr", "crictl"].includes(name))) {
            symlinkSync(join(programs, name), join(this.folder, "usr/local/sbin", name));
        }
        for (const script of allScripts()) {
            this.write(
                `scripts/${script}`,
                withoutComments(readFileSync(join(projectFolder, "hosts", script), "utf8")),
            );
        }
        const namespaces = ["--mount", "--net", "--pid", "--kill-child", "--mount-proc"];
        const init = spawn("unshare", [...namespaces, "sh", "-ec", boot], {
            cwd: this.folder,
            stdio: ["ignore", "pipe", "inherit"],
        });
        this.init = init;
        await once(init.stdout, "data");
        await this.until("ctr version");
        await this.importImages("bundle");
    }

    async importImages(piece: string): Promise<void> {
        await this.shell(`ctr --namespace k8s.io images import ${pieceFolder(piece)}/images/master.tar`);
    }

    /** Runs a component as its manifest says. */
    async startStaticPod(component: string): Promise<void> {
        await this.shell(`
            STEP_LIB=$PWD/scripts/lib STEP_NAME=test; . scripts/lib/control-plane/losses.sh
            container_in /etc/kubernetes/manifests/${component}.yaml ${component} >described
            mounts=$(awk '$1 == "mount" { system("mkdir -p " $3); print "--mount type=bind,src=" $3 ",dst=" $2 ",options=rbind:rw" }' described)
            ctr --namespace k8s.io run --detach --log-uri file://$PWD/${component}.log --net-host $mounts $(sed -n 's/^image//p' described) ${component} $(sed -n 's/^argument//p' described)`);
    }

    /** Runs a script in the master's folder. */
    run(script: string, input = ""): Promise<ShellRun> {
        const namespaces = `/proc/${this.init?.pid}/ns`;
        const enter = [`--mount=${namespaces}/mnt`, `--net=${namespaces}/net`, `--pid=${namespaces}/pid_for_children`];
        const env = { PATH: "/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin", HOME: this.folder };
        return new Promise((resolve) => {
            const command = [...enter, "bash", "--norc", "-ec", `cd ${this.folder}\n${script}`];
            const child = execFile("nsenter", command, { env }, (_, stdout, stderr) =>
                resolve({ status: child.exitCode, stdout, stderr }),
            );
            child.stdin?.on("error", () => {}).end(input);
        });
    }

    /** Returns the stdout of a script that must succeed. */
    async shell(script: string, input = ""): Promise<string> {
        const { status, stdout, stderr } = await this.run(script, input);
        if (status !== 0) {
            throw new Error(`${script}\nhas failed: ${stderr}`);
        }
        return stdout;
    }

    /** Repeats a command until it succeeds. */
    async until(command: string): Promise<void> {
        await this.shell(`until ${command}; do [ $SECONDS -lt 90 ] || { tail -n 5 *.log >&2; exit 1; }; sleep 1; done`);
    }

    /** @param path in the master's folder. It has /run and /var/lib, but not /etc. */
    write(path: string, content: string): void {
        mkdirSync(dirname(join(this.folder, path)), { recursive: true });
        writeFileSync(join(this.folder, path), content, { mode: 0o755 });
    }

    async remove(): Promise<void> {
        await this.run(
            "ctr --namespace k8s.io tasks list --quiet | xargs -r ctr --namespace k8s.io tasks delete --force",
        );
        if (this.init?.kill("SIGKILL")) {
            await once(this.init, "close");
        }
        rmSync(this.folder, { recursive: true, maxRetries: 5 });
    }
}
