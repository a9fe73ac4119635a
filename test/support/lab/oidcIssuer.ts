import { type ChildProcess, fork, spawnSync } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { kubectlPath } from "../../../toolchain/locate";
import { makeCertificate } from "../outside/certificate";
import { freePort } from "../port";
import type { LabCluster } from "./labCluster";
import { logIn } from "./oidcLogin";

const person = (name: string, groups: string[], others: object = {}) => ({
    email: `${name}@example.com`,
    email_verified: true,
    tenant: "lab",
    groups,
    ...others,
});

/** Claims by the name of the account. */
export const accounts = {
    alice: person("alice", ["platform"]),
    bob: person("bob", ["on call"]),
    pretender: person("pretender", ["system:masters", "kubeadm:cluster-admins"]),
    guest: person("guest", ["platform"], { tenant: "other" }),
    unverified: person("unverified", ["platform"], { email_verified: false }),
};
type Account = keyof typeof accounts;

export const clients = ["kubernetes", "wiki"];

const scopes = ["email", "groups"];

/** A real issuer on this machine, with a private CA. */
export class OidcIssuer {
    private server?: ChildProcess;

    private constructor(
        private readonly folder: string,
        private readonly address: string,
        readonly url: string,
        /** URL of a proxy that leads only to this issuer. */
        readonly proxy: string,
    ) {}

    /** Starts an issuer that the cluster's hosts reach. The lab must be up. @param host see `start` */
    static beside({ lab, stack }: LabCluster, host?: string): Promise<OidcIssuer> {
        return OidcIssuer.start(join(stack.folder, host ?? "issuer"), `${lab.subnet}.1`, host);
    }

    /** @param host of its URL. Only its proxy resolves a name. Default: the address */
    static async start(folder: string, address: string, host = address): Promise<OidcIssuer> {
        makeCertificate(folder, [host]);
        const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
        writeFileSync(join(folder, "signing-key.json"), JSON.stringify(privateKey.export({ format: "jwk" })));
        const [port, proxyPort] = await Promise.all([freePort(address), freePort(address)]);
        const issuer = new OidcIssuer(folder, address, `https://${host}:${port}`, `http://${address}:${proxyPort}`);
        await issuer.resume();
        return issuer;
    }

    /** An entry of `oidc` that makes alice an administrator. */
    get settings(): NonNullable<ClusterConfig["oidc"]>[number] {
        return {
            issuer: this.url,
            audiences: ["kubernetes"],
            caFile: join(this.folder, "ca.pem"),
            usernameClaim: "email",
            requiredClaims: { tenant: "lab" },
            adminGroups: ["platform"],
            scopes,
        };
    }

    /** Logs in, and returns the ID token. */
    token(account: Account, client = "kubernetes"): Promise<string> {
        const ca = readFileSync(join(this.folder, "ca.pem"), "utf8");
        return logIn({ issuer: this.url, address: this.address, ca, client, account, scopes });
    }

    /**
     * Runs kubectl as a person, with a stand-in for kubelogin.
     * @param kubeconfig the text of the output `oidcKubeconfig`
     * @returns its stdout, or its stderr if it fails
     */
    kubectl(kubeconfig: string, account: Account, ...args: string[]): string {
        const file = join(this.folder, "kubeconfig");
        writeFileSync(file, kubeconfig);
        const login = [process.execPath, "--require", require.resolve("tsx/cjs"), join(__dirname, "oidcLogin.ts")];
        const script = `#!/bin/sh\nexec '${login.join("' '")}' "$@"\n`;
        writeFileSync(join(this.folder, "kubectl-oidc_login"), script, { mode: 0o755 });
        const PATH = [this.folder, dirname(kubectlPath()), process.env.PATH].join(delimiter);
        const { status, stdout, stderr } = spawnSync(kubectlPath(), ["--kubeconfig", file, ...args], {
            encoding: "utf8",
            env: { ...process.env, PATH, ACCOUNT: account },
        });
        return (status === 0 ? stdout : stderr).trim();
    }

    /** Closes its ports. */
    async stop(): Promise<void> {
        if (this.server?.kill()) {
            await once(this.server, "exit");
        }
    }

    /** Starts it with the same URL and keys. */
    async resume(): Promise<void> {
        const args = [this.folder, this.url, this.address, new URL(this.proxy).port];
        const server = fork(join(__dirname, "oidcIssuerProcess.ts"), args, {
            execArgv: ["--require", require.resolve("tsx/cjs")],
            stdio: ["ignore", "ignore", "pipe", "ipc"],
        });
        this.server = server;
        let said = "";
        server.stderr?.on("data", (words) => {
            said += words;
        });
        await new Promise((resolve, reject) => {
            server.once("message", resolve).once("close", () => reject(new Error(`The issuer has ended:\n${said}`)));
        });
    }
}
