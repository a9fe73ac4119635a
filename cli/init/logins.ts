import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Client } from "ssh2";
import { NodeReader } from "../../components/adoption/nodeReader";
import { commandRunnerWarnings } from "../../components/cluster/runnerChoice";
import { resolved } from "../../components/pulumi/resolved";
import { type Connection, hopsOf } from "../../components/ssh/connection";
import { HostRunner } from "../../components/ssh/hostRunner";
import { libraryScripts, lookWith } from "../../components/ssh/hostScripts";
import { runOnHosts } from "../../components/ssh/runOnHosts";
import { SshAccess } from "../../components/ssh/sshAccess";
import { SshClient } from "../../components/ssh/sshClient";
import { reportTimeouts } from "../../components/ssh/timeouts";
import { type ClusterPlan, planCluster } from "../../config/clusterPlan";
import type { ClusterConfig } from "../../config/schema/cluster";
import { isAuthorities } from "../../config/ssh/knownHosts";
import { type SshEndpoint, sshEndpoints } from "../../config/ssh/sshEndpoint";
import type { SshSecrets } from "../../config/sshSecrets";
import type { Trust } from "./trust";

/** Stands for the keys that are not approved yet. No host has it, so no login can succeed with it. */
const unusedKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

/** The output of a script of hosts/discover: lines of fields. */
export type Lines = string[][];

/** Logins to the hosts of a configuration that is not written yet. They exist only for approved host keys. */
export class Logins {
    private constructor(
        readonly plan: ClusterPlan,
        private readonly access: SshAccess,
    ) {}

    /**
     * Asks for approval of all unknown host keys: first those of bastions, then those of the hosts behind them.
     * @throws ConfigError if the configuration has mistakes; Error if a key is not approved
     */
    static async approved(config: ClusterConfig, trust: Trust, secrets: SshSecrets): Promise<Logins> {
        const plan = planCluster(config);
        const ways = [...sshEndpoints(plan)].map(([name, endpoint]) => ({ name, hops: endpointsOnWay(endpoint) }));
        for (;;) {
            const unknown = new Set(trust.unknownAmong(ways.flatMap(({ hops }) => hops)));
            const access = accessWith(plan, trust.textWith([...unknown], unusedKey), secrets);
            if (unknown.size === 0) {
                return new Logins(plan, access);
            }
            // On the way to each host, the unknown server that is nearest to this machine.
            const next = new Map<SshEndpoint, Connection | undefined>();
            for (const { name, hops } of ways) {
                const depth = hops.map((hop) => unknown.has(hop)).lastIndexOf(true);
                if (depth >= 0) {
                    next.set(hops[depth], hopsOf((await resolved(access.connection(name))) as Connection)[depth + 1]);
                }
            }
            await approve(next, trust);
        }
    }

    /**
     * Runs a script of hosts/discover on these hosts.
     * @throws Error that names all hosts on which it has failed
     */
    async ask(names: string[], script: "host" | "cluster", asRoot: boolean): Promise<Lines[]> {
        const path = `discover/${script}.sh`;
        const libraries = script === "cluster" ? libraryScripts() : [];
        const commands = names.map((name) => ({
            connection: this.access.connection(name),
            elevation: asRoot ? this.access.elevation(name) : { how: "root" as const },
            ...lookWith(path, [...libraries, path], ""),
            report: script === "host" ? /^name\t/m : undefined,
        }));
        const outcomes = await runOnHosts(commands, { runner: new HostRunner({ ...reportTimeouts, command: 180 }) });
        const failures = outcomes.flatMap((outcome, index) => {
            const { user, host } = commands[index].connection;
            return "failed" in outcome ? [`  - ${user}@${host}: ${outcome.failed}`] : [];
        });
        if (failures.length > 0) {
            const isOfLogin =
                !asRoot && outcomes.some((outcome) => "failed" in outcome && outcome.failedAt === "login");
            const advice = isOfLogin
                ? ["Check the user (USER@HOST) and the key (--ssh-key FILE, or your SSH agent)."]
                : [];
            throw new Error(["These hosts cannot be asked:", ...failures, ...advice].join("\n"));
        }
        return outcomes.map((outcome) =>
            ("stdout" in outcome ? outcome.stdout : "").split("\n").map((line) => line.split("\t")),
        );
    }

    get reader(): NodeReader {
        return NodeReader.overSsh(this.access);
    }

    userOf(name: string): string {
        return this.access.connection(name).user as string;
    }

    /** `command`, unless the logins or the size of the cluster need the plugin (docs/ssh.md#runners). */
    runner(backendUrl?: string): NonNullable<ClusterConfig["runner"]> {
        const ways = [...sshEndpoints(this.plan).keys()].map((name) =>
            hopsOf(this.access.connection(name) as Connection),
        );
        const needsPlugin = ways.some(
            (hops) => hops.length > 2 || hops.some(({ openSsh, hostKey = "" }) => openSsh || isAuthorities(hostKey)),
        );
        const warnings = commandRunnerWarnings(this.plan, process.env.SSH_AUTH_SOCK, { backendUrl });
        return needsPlugin || warnings.length > 0 ? "plugin" : "command";
    }
}

/** @param servers each with its bastion, whose key is approved */
async function approve(servers: Map<SshEndpoint, Connection | undefined>, trust: Trust): Promise<void> {
    const client = new SshClient(reportTimeouts);
    const connected = new Map<string, Promise<Client>>();
    const connect = (bastion: Connection): Promise<Client> =>
        client.connect(bastion).catch((error: Error) => {
            throw new Error(`the bastion ${bastion.host}: ${error.message}`);
        });
    try {
        await trust.approve([...servers.keys()], async (server) => {
            const bastion = servers.get(server);
            const id = JSON.stringify(bastion);
            if (bastion && !connected.has(id)) {
                connected.set(id, connect(bastion));
            }
            return connected.get(id);
        });
    } finally {
        await Promise.allSettled([...connected.values()].map(async (one) => (await one).end()));
        await client.close();
    }
}

/** The host, then its bastions. */
function endpointsOnWay(endpoint: SshEndpoint): SshEndpoint[] {
    return [endpoint, ...(endpoint.bastion ? endpointsOnWay(endpoint.bastion) : [])];
}

/** @throws ConfigError if a login key cannot be used */
function accessWith(plan: ClusterPlan, knownHosts: string, secrets: SshSecrets): SshAccess {
    const folder = mkdtempSync(join(tmpdir(), "kubeadm-ha-init-"));
    try {
        const file = join(folder, "known_hosts");
        writeFileSync(file, knownHosts);
        return new SshAccess(
            { ...plan, ssh: { ...plan.ssh, knownHosts: file, hostKeys: undefined } },
            secrets,
            {},
            plan.runner ?? "plugin",
        );
    } finally {
        rmSync(folder, { recursive: true });
    }
}
