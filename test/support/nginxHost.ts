import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { type DeliveredFile, deliver } from "../../components/hostFiles/delivery";
import { HostFolder } from "./hostFolder";

/** Runs the commands of a unit file as systemd does for Type=simple, without its sandbox. Source: systemd.service(5) */
const systemctl = `#!/bin/bash
unit=\${*: -1}
pid=$ROOT/$unit.pid
commands() { sed -n "s/^$1=//p" "$ROOT/etc/systemd/system/$unit.service"; }
start() {
  [ ! -e "$pid" ] || return 0
  eval "$(commands ExecStartPre)" || exit 1
  eval "exec $(commands ExecStart)" </dev/null >>"$ROOT/journal" 2>&1 8>&- &
  echo $! >"$pid"
}
reload() { MAINPID=$(<"$pid") bash -ec "$(commands ExecReload)"; }
case $1 in
  show) cat "$pid" 2>/dev/null || echo 0 ;;
  --quiet) [ -e "$pid" ] ;;
  enable | start) start ;;
  reload) reload ;;
  reload-or-restart) if [ -e "$pid" ]; then reload; else start; fi ;;
  disable) [ ! -e "$pid" ] || { kill "$(<"$pid")" && rm "$pid"; } ;;
  daemon-reload) ;;
  *) echo "no stand-in for systemctl $*" >&2 && exit 1 ;;
esac
`;

/** A load balancer in a folder, with the real scripts and the real nginx. It listens only on 127.0.0.1. */
export class NginxHost extends HostFolder {
    private healthCheck?: ChildProcess;

    constructor() {
        super();
        chmodSync(this.path, 0o755); // for the workers, which root starts as nobody
        this.write("bin/systemctl", systemctl);
        chmodSync(join(this.path, "bin/systemctl"), 0o755);
        for (const folder of ["etc/nginx", "etc/kubeadm-ha", "etc/systemd/system"]) {
            mkdirSync(join(this.path, folder), { recursive: true });
        }
        for (const folder of ["/proc", "/etc/nginx/modules-enabled"]) {
            symlinkSync(folder, join(this.path, folder));
        }
    }

    /** Returns the stdout. @throws Error with the reason of `die` */
    async shell(script: string, files: DeliveredFile[] = []): Promise<string> {
        const command = ["-c", `set -euo pipefail\n${script}`];
        const running = promisify(execFile)("bash", command, { env: this.variables });
        running.child.stdin.on("error", () => {}).end(this.fitted(deliver(files)));
        const { stdout } = await running.catch((error) => {
            const reason = "run/kubeadm-ha/reason-test";
            throw this.has(reason) ? new Error(this.read(reason)) : error;
        });
        return stdout.trim();
    }

    step(command: string, files: DeliveredFile[] = []): Promise<string> {
        const [name, ...args] = command.split(" ");
        return this.shell(`bash "$STEP_LIB/../steps/${name}.sh" ${args.join(" ")}`, files);
    }

    fitted(text: string): string {
        return this.relocate(text)
            .replaceAll(/^ *listen \[::\].*\n/gm, "")
            .replaceAll(/^( *listen )/gm, (start) => `${start}127.0.0.1:`);
    }

    startHealthCheck(): void {
        const script = join(this.path, "scripts/health-check");
        this.healthCheck = spawn("bash", [script], { env: this.variables, stdio: "ignore", detached: true });
    }

    async stop(): Promise<void> {
        if (this.healthCheck) {
            process.kill(-this.healthCheck.pid);
            await once(this.healthCheck, "exit");
        }
        await this.shell(
            'for unit in kubeadm-ha-load-balancer{,-forward}; do systemctl disable "$unit"; done; sleep 0.5',
        );
        this.remove();
    }

    private get variables(): NodeJS.ProcessEnv {
        const PATH = `${this.path}/bin:${process.env.PATH}:/usr/sbin`;
        return { ...process.env, ...this.environment, ROOT: this.path, PATH };
    }
}
