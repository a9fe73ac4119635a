import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { kubectlPath } from "../../../toolchain/locate";
import { LoopbackEtcd, unpackImage } from "../loopbackEtcd";
import { portAnswers } from "../port";
import { endpointAddress } from "./shapes";

/** Values in etcd by their keys. The values are in Base64. */
export type Stored = Record<string, string>;

const base64 = (text: string): string => Buffer.from(text).toString("base64");

/** What an API server makes again at its start. Its leases would name this machine. */
const ofTheServer = /^\/registry\/(apiregistration|events|flowschemas|\w*leases|priority|ranges)/;

/** The bundle's API server at the endpoint of a stack with own CAs. It runs no controllers. */
export class ApiServer {
    private readonly folder: string;
    private readonly etcd: LoopbackEtcd;
    private process?: ChildProcess;

    /** @param project has the files of projectFiles.ts */
    constructor(
        private readonly project: string,
        private readonly port: number,
    ) {
        this.folder = join(project, "api-server");
        this.etcd = new LoopbackEtcd(this.folder);
    }

    /** Objects go straight into etcd: a request to the API server would give their fields another manager. */
    async start(stored: Stored): Promise<void> {
        mkdirSync(this.folder);
        await this.etcd.start(["etcd"], ["--unsafe-no-fsync", "--heartbeat-interval=10", "--election-timeout=100"]);
        unpackImage(this.folder, "kube-apiserver");
        const { clientUrl, address } = this.etcd.members.etcd;
        await portAnswers(Number(new URL(clientUrl).port), address);
        for (const [key, value] of Object.entries(stored)) {
            await this.askEtcd("put", { key: base64(key), value });
        }
        const flags = `--etcd-servers=${clientUrl} --bind-address=${endpointAddress} --secure-port=${this.port}
            --advertise-address=192.0.2.1 --endpoint-reconciler-type=none --service-cluster-ip-range=10.96.0.0/12
            --tls-cert-file=api-server.crt --tls-private-key-file=api-server.key --client-ca-file=kubernetes-ca.crt
            --allow-privileged --service-account-issuer=test --service-account-key-file=api-server.crt
            --service-account-signing-key-file=api-server.key --enable-priority-and-fairness=false`;
        const program = join(this.folder, "usr/local/bin/kube-apiserver");
        this.process = spawn(program, flags.split(/\s+/), { cwd: join(this.project, "pki"), stdio: "ignore" });
        for (const end = Date.now() + 120_000; !this.isReady(); await sleep(500)) {
            if (Date.now() > end || this.process.exitCode !== null) {
                throw new Error(`No API server became ready on ${endpointAddress} port ${this.port}.`);
            }
        }
    }

    kubectl(args: string, input = ""): string {
        const access = `--kubeconfig=/dev/null --server=https://${endpointAddress}:${this.port} --cache-dir=../api-server/cache
            --certificate-authority=kubernetes-ca.crt --client-certificate=api-server.crt --client-key=api-server.key`;
        const options = { cwd: join(this.project, "pki"), input, encoding: "utf8", stdio: "pipe" } as const;
        return execFileSync(kubectlPath(), `${access} ${args}`.split(/\s+/), options);
    }

    async stored(): Promise<Stored> {
        const { kvs } = await this.askEtcd("range", { key: base64("/registry/"), range_end: base64("/registry0") });
        const entries = kvs.map(({ key, value }) => [Buffer.from(key, "base64").toString(), value]);
        return Object.fromEntries(entries.filter(([key]) => !ofTheServer.test(key)));
    }

    async stop(): Promise<void> {
        if (this.process?.kill("SIGKILL")) {
            await once(this.process, "exit");
        }
        await this.etcd.kill();
    }

    private isReady(): boolean {
        try {
            return this.kubectl("get --raw /readyz") === "ok";
        } catch {
            return false;
        }
    }

    private async askEtcd(verb: string, request: object): Promise<{ kvs: { key: string; value: string }[] }> {
        const url = `${this.etcd.members.etcd.clientUrl}/v3/kv/${verb}`;
        const response = await fetch(url, { method: "POST", body: JSON.stringify(request) });
        if (!response.ok) {
            throw new Error(`etcd refuses '${verb}': ${await response.text()}`);
        }
        return response.json();
    }
}
