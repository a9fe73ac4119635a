import { execFileSync, spawn } from "node:child_process";
import { mkdirSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { Agent, request } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { kubectlPath } from "../../toolchain/locate";
import { unpackImage } from "../support/loopbackEtcd";

export const virtualIp = "127.0.0.100";
export const apiServerPort = 6444;
const token = "of-the-simulation";

/** One etcd, API server, scheduler and controller manager from the bundle. They end with the namespace of the simulation. */
export class ControlPlane {
    isStarted = false;
    private agent: Agent;

    constructor(private readonly folder: string) {}

    /** Takes the stack's CA, so that the stack's kubeconfig works. */
    async start(certificate: string, key: string) {
        const { folder } = this;
        mkdirSync(folder);
        const write = (name, content) => writeFileSync(join(folder, name), content);
        write("ca.crt", certificate);
        write("ca.key", key);
        write("tokens", `${token},administrator,1,system:masters\n`);
        write("kubeconfig", this.kubeconfig(`127.0.0.1:${apiServerPort}`));
        const newCertificate = `req -x509 -CA ca.crt -CAkey ca.key -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout key -out crt -subj /CN=kubernetes -addext subjectAltName=IP:127.0.0.1,IP:${virtualIp}`;
        execFileSync("openssl", newCertificate.split(" "), { cwd: folder, stdio: "pipe" });
        this.agent = new Agent({ ca: certificate, keepAlive: true });

        this.run("etcd", "--unsafe-no-fsync");
        this.run(
            "kube-apiserver",
            `--etcd-servers=http://127.0.0.1:2379 --bind-address=127.0.0.1 --secure-port=${apiServerPort}
            --advertise-address=192.0.2.1 --endpoint-reconciler-type=none --service-cluster-ip-range=10.96.0.0/12
            --tls-cert-file=crt --tls-private-key-file=key --client-ca-file=ca.crt --token-auth-file=tokens
            --service-account-issuer=simulation --service-account-key-file=crt --service-account-signing-key-file=key
            --authorization-mode=RBAC --disable-admission-plugins=ServiceAccount --enable-priority-and-fairness=false`,
        );
        await until("the API server is ready", () => this.call("GET", "/readyz").catch(() => false));
        const client = "--kubeconfig=kubeconfig --leader-elect=false --secure-port=0 --kube-api-qps=1000";
        this.run("kube-scheduler", client);
        // The simulated kubelets send no heartbeats: kubelets.ts says when a Node is not Ready.
        const controllers =
            "--controllers=deployment,replicaset,nodelifecycle,garbagecollector --node-monitor-grace-period=1000h";
        this.run("kube-controller-manager", `${client} ${controllers} --node-startup-grace-period=1000h`);
        this.isStarted = true;
    }

    kubeconfig(server = `${virtualIp}:6443`) {
        const ca = readFileSync(join(this.folder, "ca.crt"), "base64");
        return JSON.stringify({
            clusters: [{ name: "it", cluster: { server: `https://${server}`, "certificate-authority-data": ca } }],
            users: [{ name: "it", user: { token } }],
            contexts: [{ name: "it", context: { cluster: "it", user: "it" } }],
            "current-context": "it",
        });
    }

    /** Returns the answer, or undefined if there is no such object. A PATCH is a JSON merge patch. */
    async call(method: string, path: string, body?: object) {
        const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
        const headers = { authorization: `Bearer ${token}`, "content-type": type };
        const options = { host: "127.0.0.1", port: apiServerPort, agent: this.agent, method, path, headers };
        const [status, answer] = await new Promise<[number, string]>((resolve, reject) => {
            request(options, async (response) => resolve([response.statusCode, await text(response)]))
                .on("error", reject)
                .end(JSON.stringify(body));
        });
        if (status >= 300 && status !== 404) {
            throw new Error(`${method} ${path}: ${answer}`);
        }
        return status === 404 ? undefined : answer.startsWith("{") ? JSON.parse(answer) : answer;
    }

    apply(objects: string) {
        const kubectl = [`--kubeconfig=${this.folder}/kubeconfig`, `--cache-dir=${this.folder}/cache`];
        execFileSync(kubectlPath(), [...kubectl, "apply", "--validate=false", "--filename=-"], { input: objects });
    }

    private run(program: string, flags: string) {
        unpackImage(this.folder, program);
        const file = join(this.folder, `${program}.log`);
        const log = openSync(file, "w");
        const options = { cwd: this.folder, stdio: ["ignore", log, log] };
        spawn(join(this.folder, "usr/local/bin", program), flags.split(/\s+/), options).on("exit", () => {
            throw new Error(`${program} has ended:\n${readFileSync(file, "utf8").slice(-2000)}`);
        });
    }
}

/** Waits for the real controllers. */
export async function until(condition: string, isMet: () => Promise<unknown>) {
    for (const end = Date.now() + 120_000; !(await isMet()); await sleep(20)) {
        if (Date.now() > end) {
            throw new Error(`The simulation has waited in vain until ${condition}.`);
        }
    }
}
