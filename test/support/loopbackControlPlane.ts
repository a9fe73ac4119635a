import { type ChildProcess, execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { kubectlPath } from "../../toolchain/locate";
import { freeUrl, LoopbackEtcd, unpackImage } from "./loopbackEtcd";

/** The bundle's etcd, API server and controller manager, on free ports. It has no nodes. */
export class LoopbackControlPlane {
    readonly kubeconfig: string;
    readonly etcd: LoopbackEtcd;
    private readonly processes: ChildProcess[] = [];

    constructor(private readonly folder: string) {
        this.kubeconfig = join(folder, "kubeconfig");
        this.etcd = new LoopbackEtcd(folder);
    }

    async start(controllers: string[]): Promise<void> {
        await this.etcd.start(["etcd"], ["--unsafe-no-fsync"]);
        const { host, port } = new URL(await freeUrl("127.0.0.1"));
        const newCertificate =
            "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout key -out crt -subj /CN=kubernetes -addext subjectAltName=IP:127.0.0.1";
        execFileSync("openssl", newCertificate.split(" "), { cwd: this.folder, stdio: "pipe" });
        writeFileSync(join(this.folder, "tokens"), "of-the-test,administrator,1,system:masters\n");
        const cluster = { server: `https://${host}`, "certificate-authority": join(this.folder, "crt") };
        const kubeconfig = {
            clusters: [{ name: "it", cluster }],
            users: [{ name: "it", user: { token: "of-the-test" } }],
            contexts: [{ name: "it", context: { cluster: "it", user: "it" } }],
            "current-context": "it",
        };
        writeFileSync(this.kubeconfig, JSON.stringify(kubeconfig));
        this.run(
            "kube-apiserver",
            `--etcd-servers=${this.etcd.members.etcd.clientUrl} --bind-address=127.0.0.1 --secure-port=${port}
            --advertise-address=192.0.2.1 --endpoint-reconciler-type=none --service-cluster-ip-range=10.96.0.0/12
            --tls-cert-file=crt --tls-private-key-file=key --token-auth-file=tokens
            --service-account-issuer=test --service-account-key-file=crt --service-account-signing-key-file=key
            --disable-admission-plugins=ServiceAccount --enable-priority-and-fairness=false`,
        );
        await this.until("get --raw /readyz", /^ok$/);
        this.run(
            "kube-controller-manager",
            `--kubeconfig=kubeconfig --leader-elect=false --secure-port=0 --controllers=${controllers.join()}`,
        );
    }

    async kubectl(args: string): Promise<string> {
        const options = [`--kubeconfig=${this.kubeconfig}`, `--cache-dir=${this.folder}/cache`];
        return (await promisify(execFile)(kubectlPath(), [...options, ...args.split(" ")])).stdout;
    }

    /** Repeats a command of kubectl until it prints this. */
    async until(args: string, expected: RegExp): Promise<void> {
        for (const end = Date.now() + 120_000; ; await sleep(1000)) {
            const answer = await this.kubectl(args).catch(({ message }: Error) => message);
            if (expected.test(answer)) {
                return;
            }
            if (Date.now() > end) {
                throw new Error(`'kubectl ${args}' does not print ${expected}, but: ${answer}`);
            }
        }
    }

    async stop(): Promise<void> {
        await Promise.all(this.processes.map((process) => process.kill("SIGKILL") && once(process, "exit")));
        await this.etcd.kill();
    }

    private run(program: string, flags: string): void {
        unpackImage(this.folder, program);
        const path = join(this.folder, "usr/local/bin", program);
        this.processes.push(spawn(path, flags.split(/\s+/), { cwd: this.folder, stdio: "ignore" }));
    }
}
