import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { relative, resolve } from "node:path";
import { keysOfAgent } from "../../components/ssh/sshAgent";
import { isTree, merge, type Tree } from "../../config/defaults/merge";
import { fullPath, readText } from "../../config/files/readText";
import { readYaml } from "../../config/files/readYaml";
import { apiServerPort } from "../../config/schema/formats";
import { exampleVersion } from "../../config/schema/kubernetesVersions";
import { privateKeyForm } from "../../config/ssh/privateKey";
import type { Host } from "./configuration";
import { parseTarget } from "./target";
import type { CiSystem } from "./workflow";

export interface InitOptions {
    master?: string[];
    worker?: string[];
    loadBalancer?: string[];
    from?: string;
    endpoint?: string;
    virtualIp?: string;
    kubernetesVersion?: string;
    sshKey?: string;
    sshConfig?: string;
    settings?: string;
    ci?: CiSystem;
    stack: string;
    cwd: string;
    yes?: boolean;
}

/** What the command line asks for. */
export interface Request {
    /** That of --from is the first. */
    hosts: Host[];
    /** All of `kubeadm-ha:cluster`, except these hosts. */
    settings: Tree;
    /** Names of the Nodes of a running cluster. */
    otherNodes?: string[];
}

export const endpointAdvice =
    "Add --load-balancer HOST to set up nginx there, --virtual-ip ADDRESS to let the masters share an address, or --endpoint HOST:PORT for your own load balancer.";

/** Whether no flag describes a cluster, so that `init` only adds a workflow to a project. */
export function asksOnlyForCi({ ci, stack, cwd, yes, ...ofCluster }: InitOptions): boolean {
    return ci !== undefined && Object.values(ofCluster).every((value) => value === undefined);
}

/** @throws Error if a flag or the file of settings has a mistake */
export function requestOf(options: InitOptions): Request {
    const { from, master = [], worker = [], loadBalancer = [], endpoint, virtualIp, kubernetesVersion } = options;
    const listed = (flag: string, role: Host["role"], texts: string[]): Host[] =>
        texts.map((text) => ({ role, target: parseTarget(flag, text) }));
    const hosts = [
        ...listed("--from", "master", from === undefined ? [] : [from]),
        ...listed("--master", "master", master),
        ...listed("--worker", "worker", worker),
        ...listed("--load-balancer", "load-balancer", loadBalancer),
    ];
    const path = (file: string): string => portablePath(file, options.cwd);
    const ofFlags = {
        ...(kubernetesVersion !== undefined && { kubernetesVersion: kubernetesVersion.replace(/^v/, "") }),
        ...(endpoint !== undefined && { endpoint: withPort(endpoint) }),
        ...(virtualIp !== undefined && { virtualIp: { address: virtualIp } }),
        ssh: {
            ...(options.sshKey && { privateKeyFile: path(options.sshKey) }),
            ...(options.sshConfig && { configFile: path(options.sshConfig) }),
        },
    };
    const defaults = { kubernetesVersion: exampleVersion, ssh: { knownHosts: "./known_hosts" } };
    const ofFile = options.settings === undefined ? {} : readSettings(options.settings);
    const settings = merge(merge(defaults, ofFile), ofFlags);
    if (!hosts.some(({ role }) => role === "master") && !settings.masters) {
        throw new Error("There is no master. Name each one with --master, or a running cluster with --from.");
    }
    if (loadBalancer.length > 1 && !settings.virtualIp && !settings.endpoint) {
        throw new Error(
            "Several load balancers need one address. Add --virtual-ip ADDRESS, or --endpoint NAME:PORT with a name that leads to all.",
        );
    }
    if (from === undefined && !hasEndpoint({ hosts, settings })) {
        throw new Error(`The cluster needs one address for its masters. ${endpointAdvice}`);
    }
    return { hosts, settings };
}

export function hasEndpoint({ hosts, settings }: Request): boolean {
    const { endpoint, virtualIp, loadBalancer, loadBalancers } = settings;
    return (
        Boolean(endpoint ?? virtualIp ?? loadBalancer ?? loadBalancers) ||
        hosts.some(({ role }) => role === "load-balancer")
    );
}

/** kubeadm takes an endpoint without a port, too. */
export function withPort(endpoint: string, port = apiServerPort): string {
    return /^([^:]+|\[.*\])$/.test(endpoint) ? `${endpoint}:${port}` : endpoint;
}

/** Without a key in the settings or in the agent, this adds one of the files that ssh would try. */
export function withDefaultKey(settings: Tree): Tree {
    const { privateKeyFile, configFile } = settings.ssh as Tree;
    if (privateKeyFile || configFile || keysOfAgent(process.env.SSH_AUTH_SOCK).length > 0) {
        return settings;
    }
    const file = ["ed25519", "ecdsa", "rsa"]
        .map((type) => `~/.ssh/id_${type}`)
        .find((one) => existsSync(fullPath(one)) && privateKeyForm(readText(one).text) === "plain");
    if (!file) {
        throw new Error("There is no key for the login. Name one with --ssh-key FILE, or add it to your SSH agent.");
    }
    return merge(settings, { ssh: { privateKeyFile: file } });
}

function readSettings(file: string): Tree {
    const [{ value = undefined } = {}, second] = readYaml(readText(file), { of: "pulumi" });
    if (!isTree(value) || second || "config" in value) {
        throw new Error(`--settings ${file} must be one mapping, as below kubeadm-ha:cluster in a stack file.`);
    }
    return value;
}

/** A path for the stack file, which other users share: below the project or the home folder, if it can be. */
function portablePath(file: string, project: string): string {
    const path = resolve(fullPath(file));
    const below = [`./${relative(project, path)}`, `~/${relative(homedir(), path)}`];
    return below.find((one) => !one.includes("/../")) ?? path;
}
