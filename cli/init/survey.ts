import { availabilityWarnings } from "../../components/adoption/availability";
import { Comparison } from "../../components/adoption/comparison";
import { differencesInWords } from "../../components/adoption/differences";
import { planCluster } from "../../config/clusterPlan";
import { merge, type Tree } from "../../config/defaults/merge";
import type { ClusterConfig } from "../../config/schema/cluster";
import type { SshSecrets } from "../../config/sshSecrets";
import type { Secret } from "../../config/validation/secrets";
import { type Finding, findingsInWords, worstOf } from "../findings";
import { splitSecrets } from "./carriedSecrets";
import { carriedSettings } from "./carriedSettings";
import { configurationOf, type Host, namesIn } from "./configuration";
import { Logins } from "./logins";
import { natWarnings } from "./natWarnings";
import { hasEndpoint, type Request, withPort } from "./request";
import { adoptionOf, parseCluster } from "./runningCluster";
import { withTaints } from "./taints";
import { Trust } from "./trust";
import type { User } from "./user";

/** Completes a request with what the hosts say. It changes nothing, neither here nor there. */
export class Survey {
    readonly trust: Trust;
    /** If the user has typed it. */
    sudoPassword?: string;
    /** From a running cluster. The configuration has placeholders for them. */
    carriedSecrets: Secret[] = [];
    /** Whether the settings of a running cluster are still to be read. */
    private isUnread = false;

    /** @param secrets those of the stack, if it exists */
    constructor(
        private readonly request: Request,
        private readonly secrets: SshSecrets,
        private readonly user: User,
    ) {
        this.trust = new Trust(String((request.settings.ssh as Tree).knownHosts), user);
    }

    /**
     * @param adopts whether the first host is a master of a running cluster
     * @param backendUrl where the state is going to be
     * @param present the cluster that the stack file has already
     * @returns a configuration without mistakes
     */
    async configuration(
        adopts: boolean,
        backendUrl?: string,
        present?: Partial<ClusterConfig>,
    ): Promise<ClusterConfig> {
        this.isUnread = adopts;
        const asked = { ...this.request, hosts: await this.introduced(this.request) };
        const whole = adopts ? await this.adoption(asked) : asked;
        const { logins } = await this.loginsOf(whole);
        const settings = { runner: logins.runner(backendUrl), ...whole.settings };
        const listed = configurationOf(whole.hosts, settings, whole.otherNodes);
        const { config: given, notes } = withTaints(listed, whole.hosts, present);
        for (const note of notes) {
            this.user.say(note);
        }
        const config = adopts ? await this.withRunningSettings(given, logins) : given;
        for (const warning of [...planCluster(config).warnings, ...natWarnings(whole.hosts, config)]) {
            this.user.say(`warning: ${warning}`);
        }
        return config;
    }

    /** Adds the settings of the cluster and its first master, and names those that are left. */
    private async withRunningSettings(given: ClusterConfig, { plan, reader }: Logins): Promise<ClusterConfig> {
        this.user.say("Reads the settings that the nodes run with …");
        const asked = plan.masters.filter(({ adopt }) => adopt).map(({ name }) => reader.master(name, plan.endpoint));
        const masters = (await Promise.all(asked)).flatMap((master) => master ?? []);
        if (masters.length === 0) {
            return given;
        }
        const carried = await carriedSettings(plan, reader, masters[0]);
        const config = Object.keys(carried).length > 0 ? (merge(given, { kubeadm: carried }) as ClusterConfig) : given;
        const running = [...plan.masters, ...plan.workers].filter(({ name }) => masters[0].nodes.includes(name));
        const { differences, hostFiles } = await new Comparison(planCluster(config), reader, masters).withStack(
            running,
        );
        const { plain, secrets } = splitSecrets(config, carried);
        this.carriedSecrets = secrets;
        const lines = (isLoss: boolean): string[] =>
            differencesInWords(differences.filter((one) => one.isLoss === isLoss));
        for (const warning of [
            ...lines(true).map(
                (line) => `${line} is not in the stack file. A run that would lose it is refused (docs/adopting.md)`,
            ),
            ...lines(false),
            ...[...hostFiles.keys()].map((path) => `The stack file cannot have ${path}. Copy it to each new master`),
            ...availabilityWarnings(plan, masters[0].endpointAddresses),
        ]) {
            this.user.say(`warning: ${warning}`);
        }
        return plain;
    }

    /** Asks the hosts for their names and addresses, unless that is done. */
    private async introduced(request: Request): Promise<Host[]> {
        const { logins, names } = await this.loginsOf(request);
        const unasked = names.filter((_, index) => !request.hosts[index].told);
        const answers = new Map(
            (await logins.ask(unasked, "host", false)).map((lines, index) => [unasked[index], lines]),
        );
        const all = (name: string, kind: string): string[] =>
            (answers.get(name) ?? []).flatMap(([first, value]) => (first === kind ? [value] : []));
        const withPassword = unasked.filter((name) => all(name, "sudo").length > 0);
        if (withPassword.length > 0) {
            await this.askForPassword(request.hosts[names.indexOf(withPassword[0])]);
            await (await this.loginsOf(request)).logins.ask(withPassword, "host", true);
        }
        return request.hosts.map((host, index) => ({
            ...host,
            told: host.told ?? {
                name: all(names[index], "name")[0] ?? "",
                addresses: all(names[index], "address"),
                ipv6: all(names[index], "ipv6"),
            },
        }));
    }

    private async askForPassword({ target }: Host): Promise<void> {
        if (this.secrets.sudoPassword ?? Object.keys(this.secrets.sudoPasswords ?? {})[0]) {
            return;
        }
        this.sudoPassword ??= await this.user.secret(
            `Password for sudo on ${target.host} (the stack keeps it as a secret): `,
        );
        if (this.sudoPassword === undefined) {
            throw new Error(
                `On ${target.host}, sudo does not work without a password. Run this in a terminal, which asks for it, or set the secret sudoPassword of the stack first (docs/start.md#set-secrets-first).`,
            );
        }
    }

    private async adoption(request: Request): Promise<Request> {
        const first = await this.loginsOf(request);
        const [from] = request.hosts;
        const cluster = parseCluster((await first.logins.ask([first.names[0]], "cluster", true))[0]);
        this.isUnread = false;
        const { host: _, ...login } = from.target;
        // An alias of ssh.configFile may have a user that the addresses of the other nodes do not have.
        const user = first.logins.plan.sshRoutes && { user: first.logins.userOf(first.names[0]) };
        const { findings, ...adoption } = adoptionOf(cluster, request, { ...login, ...user });
        this.report(new Map([[from.target.host, findings]]));
        const hosts = await this.introduced(adoption).catch((error: Error) => {
            const advice = "If a node has another address, user or port for SSH, name it with --master or --worker.";
            throw new Error(`${error.message}\n${advice}`, { cause: error });
        });
        const { logins, names } = await this.loginsOf({ ...adoption, hosts });
        const masters = hosts.flatMap(({ role, node }, index) => (role === "master" && node ? [index] : []));
        const answers = (
            await logins.ask(
                masters.map((index) => names[index]),
                "cluster",
                true,
            )
        ).map(parseCluster);
        const ofOthers = masters.map((index, at): [string, Finding[]] => [
            names[index],
            hosts[index].target === from.target ? [] : answers[at].findings,
        ]);
        this.report(new Map(ofOthers));
        for (const [at, index] of masters.entries()) {
            // With several networks, kubelet may announce another address than the API server.
            const { node } = hosts[index];
            hosts[index] = { ...hosts[index], node: node && { ...node, address: answers[at].address } };
        }
        return { ...adoption, hosts };
    }

    /** @throws Error if a finding is red */
    private report(findings: Map<string, Finding[]>): void {
        const words = findingsInWords(findings).join("\n");
        if (worstOf([...findings.values()].flat()) === "red") {
            throw new Error(`The cluster cannot be adopted as it is:\n${words}`);
        }
        if (words) {
            this.user.say(words);
        }
    }

    private async loginsOf(request: Request): Promise<{ logins: Logins; names: string[] }> {
        // A running cluster may have an endpoint, but is not read yet.
        const endpoint = hasEndpoint(request) ? {} : { endpoint: withPort("unknown.invalid") };
        // The default networks could contain its hosts. These are reserved.
        const network = this.isUnread && { network: { podSubnet: "240.0.0.0/12", serviceSubnet: "241.0.0.0/16" } };
        const config = configurationOf(
            request.hosts,
            { ...request.settings, ...endpoint, ...network },
            request.otherNodes,
        );
        const secrets = { ...this.secrets, ...(this.sudoPassword && { sudoPassword: this.sudoPassword }) };
        return { logins: await Logins.approved(config, this.trust, secrets), names: namesIn(config, request.hosts) };
    }
}
