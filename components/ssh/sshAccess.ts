import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { hostAndPortOf } from "../../config/schema/formats";
import { isAuthorities } from "../../config/ssh/knownHosts";
import { type SshEndpoint, sshEndpoints } from "../../config/ssh/sshEndpoint";
import type { SshSecrets } from "../../config/sshSecrets";
import { ConfigError } from "../../config/validation/configError";
import { CommandLimits } from "./commandLimits";
import { type ConnectionArgs as Connection, hopsOf, type Connection as Known } from "./connection";
import { FirstUse } from "./firstUse";
import type { SshServer } from "./hostKeyScan";
import { HostKeys } from "./hostKeys";
import { PrivateKeys } from "./privateKeys";
import { ProjectFiles, unknownText } from "./projectFiles";
import type { Login } from "./runOnHosts";
import type { Elevation } from "./sudo";

/**
 * Waits for a host that boots or a network that comes back: half a minute if connections are refused, more than 3
 * minutes if nothing answers. Each attempt is shown beside the step.
 */
const patience = { dialErrorLimit: 15 };

/**
 * Connections to all hosts of a cluster. Host keys are always checked: an unknown key is a mistake in the
 * configuration, unless that trusts it on first use.
 * Only a preview continues if a file or the SSH agent is missing, because it opens no connection.
 */
export class SshAccess {
    /** Its keys are known only after it has got their source. */
    readonly firstUse = new FirstUse();
    private readonly endpoints: Map<string, SshEndpoint>;
    private readonly files = new ProjectFiles();
    private readonly limits = new CommandLimits();
    private readonly hostKeys: HostKeys;
    private readonly privateKeys: PrivateKeys;
    private readonly connections = new Map<string, Connection>();
    /** By the addresses of a host and its bastions. */
    private readonly keyFiles = new Map<string, (string | undefined)[]>();
    /** Masters with a load balancer, by the load balancer's name. */
    private readonly masterOf: Map<string, string | undefined>;

    /**
     * @param machines resources that a host needs, by its name
     * @param runner that will use the connections
     * @throws ConfigError that names every missing file and every missing key
     */
    constructor(
        private readonly plan: ClusterPlan,
        private readonly secrets: SshSecrets = {},
        machines: Record<string, pulumi.Resource[]> = {},
        private readonly runner = plan.runner,
    ) {
        const endpoints = sshEndpoints(plan);
        this.endpoints = endpoints;
        this.hostKeys = new HostKeys(this.files, [...endpoints.values()], this.limits);
        this.privateKeys = new PrivateKeys(this.files, secrets, this.limits);
        this.masterOf = new Map(plan.loadBalancers.map(({ name, master }) => [name, master]));
        for (const [name, endpoint] of endpoints) {
            const connection = this.connect(endpoint, this.masterOf.get(name) ?? name);
            this.keyFiles.set(
                addressesOf(connection as Known),
                hopsOf(connection as Known).map((hop) => hop.privateKeyFile),
            );
            const urns = machines[this.masterOf.get(name) ?? name]?.map(({ urn }) => urn) ?? [];
            // So each step on the host depends on them, and they are deleted after its last one.
            const host = urns.length > 0 ? pulumi.all(urns).apply(() => endpoint.host) : endpoint.host;
            this.connections.set(name, { ...connection, host });
        }
        this.report();
    }

    /** Whether this preview goes on without a key file or `known_hosts`. */
    get lacksFiles(): boolean {
        return this.files.mistakes().length > 0;
    }

    /** Connection to a host of the plan, by its name. */
    connection(name: string): Connection {
        return this.connections.get(name) as Connection;
    }

    /** The key files for the host at the address of this connection, and for its bastions. None if the plan has no such host. */
    keyFilesAt(stored: Known): (string | undefined)[] {
        return this.keyFiles.get(addressesOf(stored)) ?? [];
    }

    /** How steps become root on a host of the plan, by its name. */
    elevation(name: string): Elevation {
        if (this.connection(name).user === "root") {
            return { how: "root" };
        }
        const password = this.secrets.sudoPasswords?.[this.masterOf.get(name) ?? name] ?? this.secrets.sudoPassword;
        return password === undefined ? { how: "passwordless" } : { how: "password", password };
    }

    /** For commands that run outside the engine. */
    login(name: string): Login {
        return { connection: this.connection(name), elevation: this.elevation(name) };
    }

    /** @param name of the host, or of the one behind this bastion */
    private connect(endpoint: SshEndpoint, name: string, isBastion = false): Connection {
        const { path, host, port, user, bastion, route } = endpoint;
        const isTrusted = this.plan.ssh.hostKeys === "firstUse" && !this.hostKeys.isConfigured(endpoint);
        const hostKey = isTrusted ? undefined : this.hostKeys.keyOf(endpoint);
        const { openSsh: ofLogin, ...login } = this.privateKeys.login(endpoint);
        const hostKeyAlias = isAuthorities(hostKey ?? "") ? route?.hostKeyAlias : undefined;
        const openSsh = hostKeyAlias ? { ...ofLogin, hostKeyAlias } : ofLogin;
        if (bastion?.bastion) {
            this.limits.prevents("bastions", path, "is behind more than one bastion");
        }
        const proxy = bastion && { proxy: this.connect(bastion, name, true) };
        return {
            host,
            port,
            user,
            hostKey: isTrusted ? this.trustedKey({ host, port, ...proxy }, name, isBastion) : (hostKey ?? unknownText),
            ...login,
            ...(openSsh && this.runner !== "command" && { openSsh }),
            ...patience,
            ...proxy,
        };
    }

    /** A bastion that is a host of the cluster has that host's key, which follows its `instance`. */
    private trustedKey(to: Connection & SshServer, name: string, isBastion: boolean): Connection["hostKey"] {
        for (const [other, endpoint] of isBastion && !to.proxy ? this.endpoints : []) {
            if (!endpoint.bastion && endpoint.host === to.host && endpoint.port === to.port) {
                return this.connect(endpoint, other).hostKey;
            }
        }
        const key = this.firstUse.keyOf(name, isBastion ? hostAndPortOf(to.host, to.port) : name, to);
        return pulumi.output(key).apply((known) => (known === undefined ? unknownText : pulumi.output(known)));
    }

    private report(): void {
        const limits = this.runner === "command" ? this.limits : new CommandLimits();
        const mistakes = [...this.hostKeys.mistakes(), ...this.privateKeys.mistakes(), ...limits.mistakes()];
        const absent = [...this.files.mistakes(), ...this.privateKeys.absent()];
        if (mistakes.length > 0 || (absent.length > 0 && !pulumi.runtime.isDryRun())) {
            throw new ConfigError([...mistakes, ...absent]);
        }
        for (const { path, words } of absent) {
            pulumi.log.warn(`${path}: ${words}; the preview continues without it, but 'pulumi up' will fail`);
        }
        for (const { path, words } of limits.warnings()) {
            pulumi.log.warn(`${path}: ${words}`);
        }
    }
}

function addressesOf(to: Known): string {
    return JSON.stringify(hopsOf(to).map(({ host, port }) => [host, port]));
}
