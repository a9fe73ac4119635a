import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { shellSettings } from "../../components/hostFiles/hostSettings";
import { HostFolder, type ShellRun } from "./hostFolder";

/** A host that stores snapshots. Its scripts run asynchronously, so that a server in this process can answer them. */
export class StoreHost extends HostFolder {
    constructor(readonly endpoint: string) {
        super();
        this.write("etc/kubeadm-ha/host.conf", shellSettings({ NODE_NAME: "m1" }));
        this.write("var/lib/etcd/member/snap/db", "");
        this.configure({});
    }

    configure(settings: Record<string, string>): void {
        const all = shellSettings({
            S3_ENDPOINT: this.endpoint,
            S3_BUCKET: "snapshots",
            S3_REGION: "us-east-1",
            S3_PREFIX: "k8s",
            S3_ACCESS_KEY: "tests",
            S3_SECRET_KEY: "a secret for tests",
            S3_DAYS: "60",
            ...settings,
        });
        this.write("etc/kubeadm-ha/snapshot-store.conf", all);
        this.write("etc/kubeadm-ha/snapshot-store.conf.new", all);
    }

    /**
     * Runs a step. It finds age and a recent curl, so it installs nothing.
     * @param standIns shell functions. Default: an age that fails, for steps that encrypt nothing
     */
    step(name: string, standIns = "age() { false; }"): Promise<ShellRun> {
        const curl = 'curl() { if [ "$1" = --version ]; then echo curl 7.88.1; else command curl "$@"; fi; }';
        return this.shell(`${standIns}; ${curl}; . scripts/steps/${name}.sh <<<'#last'`);
    }

    /** Runs a script with the store's library and settings. */
    call(script: string): Promise<ShellRun> {
        return this.shell(`. "$STEP_LIB/etcd/snapshot-store.sh"; . "$store_settings"; ${script}`);
    }

    /** After a failure, stderr ends with its reason and advice. */
    private async shell(script: string): Promise<ShellRun> {
        const child = spawn("bash", ["-c", `set -euo pipefail; trap '' PIPE; ${script}`], {
            cwd: this.path,
            env: { PATH: process.env.PATH, HOME: this.path, LC_ALL: "C", ...this.environment },
            stdio: ["ignore", "pipe", "pipe"],
        });
        const [stdout, stderr, [status]] = await Promise.all([
            text(child.stdout),
            text(child.stderr),
            once(child, "close"),
        ]);
        const reason = "run/kubeadm-ha/reason-test";
        return { status, stdout, stderr: stderr + (status !== 0 && this.has(reason) ? this.read(reason) : "") };
    }
}
