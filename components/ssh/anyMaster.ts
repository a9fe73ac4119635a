import { randomUUID } from "node:crypto";
import { HostRunner } from "./hostRunner";
import { loginSeconds } from "./loginFailure";
import { Limiter, queriesAtOnce } from "./loginLimits";
import { type HostCommand, type RunOptions, runOnHosts } from "./runOnHosts";
import type { SshAccess } from "./sshAccess";
import { shortTimeouts } from "./timeouts";

/** For each field, its JSONPath. */
export type Fields<Name extends string> = Record<Name, string>;

/** Lets the program use the cluster during a run. That goes over SSH, because this machine may not reach an API server. */
export class AnyMaster {
    private readonly queries = new Limiter(queriesAtOnce);

    /** @param names of the masters. The one that has answered last comes first. */
    constructor(
        private names: string[],
        private readonly access: Pick<SshAccess, "login">,
    ) {}

    /** Returns the stdout of the first master on which the command succeeds. @param seconds default: no limit */
    async run(command: HostCommand, seconds?: number): Promise<string> {
        const failures: string[] = [];
        for (const name of this.names) {
            try {
                const stdout = await this.runOn(name, command, seconds);
                this.names = [name, ...this.names.filter((other) => other !== name)];
                return stdout;
            } catch (error) {
                failures.push(`${name}: ${(error as Error).message}`);
            }
        }
        throw new Error(failures.join("; "));
    }

    /** Runs a long command only on the master that has answered last. */
    runOnce(command: HostCommand, say: RunOptions["say"]): Promise<string> {
        return this.runOn(this.names[0], command, undefined, say);
    }

    /** @param args for sh, without single quotes */
    kubectl(args: string, stdin = ""): Promise<string> {
        return this.shell(`kubectl --request-timeout=30s ${args}`, stdin);
    }

    /** Returns the stdout of a short script in which kubectl is an administrator. @param script one line, without single quotes */
    async shell(script: string, stdin: string): Promise<string> {
        // sudo's PATH may lack the folder of a bundle's programs. As in a step, kubectl is the one beside kubelet, and the
        // login's proxy and preferences do not apply.
        const path = 'PATH="/usr/local/bin:$PATH"; k=$(command -v kubelet) && PATH="$(dirname "$k"):$PATH"';
        const environment = `${path}; export PATH KUBECONFIG=/etc/kubernetes/admin.conf KUBERC=off NO_PROXY="*"`;
        // A login shell may print a greeting first. The record separator ends that, and no message shows it.
        const command = `sh -c 'printf "\\036"; ${environment}; head -c 0 $KUBECONFIG || exit; ${script}'`;
        const stdout = await this.queries.run(() => this.run({ command, stdin }, loginSeconds + 60));
        return stdout.slice(stdout.indexOf("\x1e") + 1);
    }

    /** Returns these fields of each object; a missing one is empty. @param what arguments of `kubectl get` that give a list */
    async list<Name extends string>(what: string, fields: Fields<Name>): Promise<Record<Name, string>[]> {
        const columns = Object.values(fields).map((path) => `{"\\t"}{${path}}`);
        // Tells an object from a further line in a field, which any author of a pod can write.
        const word = randomUUID();
        const template = `{range .items[*]}${word}${columns.join("")}{"\\n"}{end}`;
        const lines = (await this.kubectl(`get ${what} --output "jsonpath=$(cat)"`, template)).split("\n");
        const recordOf = (values: string[]): Record<string, string> =>
            Object.fromEntries(Object.keys(fields).map((name, index) => [name, values[index + 1] ?? ""]));
        return lines.filter((line) => line.startsWith(`${word}\t`)).map((line) => recordOf(line.split("\t")));
    }

    /** @param patch a JSON merge patch */
    async patchNodes(nodes: string[], patch: object): Promise<void> {
        if (nodes.length > 0) {
            await this.kubectl(`patch node ${nodes.join(" ")} --type merge --patch "$(cat)"`, JSON.stringify(patch));
        }
    }

    private async runOn(
        name: string,
        command: HostCommand,
        seconds?: number,
        say?: RunOptions["say"],
    ): Promise<string> {
        const runner = new HostRunner({ ...shortTimeouts, command: seconds });
        const [outcome] = await runOnHosts([{ ...this.access.login(name), ...command }], { runner, say });
        if ("failed" in outcome) {
            throw new Error(outcome.failed);
        }
        return outcome.stdout;
    }
}
