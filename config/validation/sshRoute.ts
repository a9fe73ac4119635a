import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { homedir, userInfo } from "node:os";
import { FileError } from "../files/fileError";
import { fullPath, readText } from "../files/readText";

/** How `ssh HOST` reaches a host. Only files that exist are listed. */
export interface SshRoute {
    host: string;
    port: number;
    user: string;
    /** Name under which known_hosts has the host's key, if that is not its address. */
    hostKeyAlias?: string;
    knownHosts?: string;
    /** Each file exists, or its public key does. */
    identityFiles: string[];
    /** Whether other keys of the agent are not offered. */
    identitiesOnly: boolean;
    certificateFiles: string[];
    /** Socket of an SSH agent that replaces SSH_AUTH_SOCK. */
    agent?: string;
    jump?: SshRoute;
}

/** A host with the settings that take precedence over the file's, as those on the command line of ssh do. */
export interface SshTarget {
    host: string;
    user?: string;
    port?: number;
    /** Bastions, the nearest to this machine first. Default: those of the file. */
    jumps?: SshTarget[];
}

/** More bastions in a row are a loop. */
const mostJumps = 8;

/** Answers of ssh, because a run checks its configuration more than once. */
const answers = new Map<string, Map<string, string>>();

/** A file in the format of ssh_config(5). OpenSSH interprets it: `ssh -G` prints the result, and connects to nothing. */
export class SshConfigFile {
    private readonly answers: Map<string, string>;

    /** @throws FileError */
    constructor(private readonly file: string) {
        const content = `${file}\n${readText(file).text}`;
        this.answers = answers.get(content) ?? new Map();
        answers.set(content, this.answers);
    }

    /** @throws FileError */
    routeTo(target: SshTarget, depth = 0): SshRoute {
        const output = this.ask(target);
        const all = (name: string) => [...output.matchAll(new RegExp(`^${name} (.*)$`, "gm"))].map(([, one]) => one);
        const [[host], [port], [user], [hostKeyAlias]] = ["hostname", "port", "user", "hostkeyalias"].map(all);
        const tokens = { h: host, p: port, r: user, n: target.host, k: hostKeyAlias ?? target.host };
        const paths = (values: string[]) => values.map((value) => expanded(value, tokens));
        const exists = (file: string) => existsSync(fullPath(file));
        if (depth > mostJumps) {
            throw new FileError(`${JSON.stringify(this.file)} has a loop of ProxyJump at ${target.host}`);
        }
        if (!target.jumps && all("proxycommand").length > 0) {
            throw new FileError(
                `${JSON.stringify(this.file)} has a ProxyCommand for ${target.host}, which is not supported; use ProxyJump, or set ssh.bastion`,
            );
        }
        const jumps = target.jumps ?? all("proxyjump").flatMap((list) => list.split(",").map(jumpTarget));
        const [last, earlier] = [jumps.at(-1), jumps.slice(0, -1)];
        return {
            ...{ host, port: Number(port), user, hostKeyAlias },
            // ssh prints these in one line, so a space can be in a path or between two.
            knownHosts: paths(all("userknownhostsfile").flatMap((list) => list.split(/ (?=[/~])/))).find(
                (file) => file !== "/dev/null" && exists(file),
            ),
            identityFiles: paths(all("identityfile")).filter((file) => exists(file) || exists(`${file}.pub`)),
            identitiesOnly: all("identitiesonly")[0] === "yes",
            certificateFiles: paths(all("certificatefile")).filter(exists),
            agent: paths(all("identityagent")).map(fullPath).find(exists),
            jump: last && this.routeTo(earlier.length > 0 ? { ...last, jumps: earlier } : last, depth + 1),
        };
    }

    private ask({ host, user, port }: SshTarget): string {
        const words = [...(user ? ["-l", user] : []), ...(port ? ["-p", `${port}`] : []), "--", host];
        const known = this.answers.get(words.join(" "));
        if (known !== undefined) {
            return known;
        }
        const args = ["-G", "-T", "-F", fullPath(this.file), ...words];
        const { status, stdout, stderr, error } = spawnSync("ssh", args, { encoding: "utf8", timeout: 30_000 });
        if (status !== 0) {
            const why = error ? `OpenSSH's program ssh is needed (${error.message})` : stderr.trim();
            throw new FileError(`'ssh -G -F ${this.file} ${host}' has failed: ${why.replace(/\s*\n/g, "; ")}`);
        }
        this.answers.set(words.join(" "), stdout);
        return stdout;
    }
}

/** "[ssh://][user@]host[:port]", with an IPv6 address in brackets. */
function jumpTarget(text: string): SshTarget {
    const [, user, host = text, port] = /^(?:ssh:\/\/)?(?:(.*)@)?(\[.*\]|[^:]*)(?::(\d+))?$/.exec(text) ?? [];
    return { user, host: host.replace(/^\[|\]$/g, ""), port: port ? Number(port) : undefined };
}

/** `ssh -G` leaves the tokens and variables in some paths. Source: ssh_config(5), "TOKENS" */
function expanded(path: string, tokens: Record<string, string>): string {
    return path.replace(/%(.)|\$\{?(\w+)\}?/g, (all, token?: string, variable = "") => {
        if (token === undefined) {
            return process.env[variable] ?? all;
        }
        return token === "u" ? userInfo().username : ({ "%": "%", d: homedir(), ...tokens }[token] ?? all);
    });
}
