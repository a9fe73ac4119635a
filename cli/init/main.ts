import { existsSync } from "node:fs";
import { normalize, resolve } from "node:path";
import { commandLine } from "../../config/commandLine";
import { fullPath } from "../../config/files/readText";
import { ConfigError } from "../../config/validation/configError";
import { NoTerminal } from "../confirm";
import type { Backends } from "../stack/openStack";
import { Backend } from "./backend";
import { ciSetUp } from "./ci";
import { type Files, Project, writeAll } from "./project";
import { asksOnlyForCi, type InitOptions, requestOf, withDefaultKey } from "./request";
import { Survey } from "./survey";
import { type User, userAtTerminal } from "./user";

/**
 * Writes a project with a stack, and selects that. This process continues in its folder.
 * @returns the environment of the Pulumi CLI that has the stack
 * @throws Error, and then all files are as before
 */
export async function init(
    options: InitOptions,
    backends: Backends = async () => [process.env],
    user: User = userAtTerminal(options.yes),
): Promise<NodeJS.ProcessEnv> {
    try {
        return await write(options, backends, user);
    } catch (error) {
        if (!saysNothingChanged(error)) {
            (error as Error).message += "\nNothing was written.";
        }
        throw error;
    }
}

function saysNothingChanged(error: unknown): boolean {
    const saysItself = error instanceof ConfigError || error instanceof NoTerminal;
    return saysItself || (error instanceof Error && saysNothingChanged(error.cause));
}

async function write(options: InitOptions, backends: Backends, user: User): Promise<NodeJS.ProcessEnv> {
    if (!/^([\w.-]+\/){0,2}[\w.-]{1,100}$/.test(options.stack)) {
        throw new Error(`--stack ${options.stack}: the name of a stack has only letters, digits, '-', '_' and '.'.`);
    }
    const request = asksOnlyForCi(options) ? undefined : requestOf(options);
    if (!existsSync(options.cwd)) {
        throw new Error(`The folder ${resolve(options.cwd)} does not exist.`);
    }
    process.chdir(options.cwd);
    const project = new Project(options.stack);
    if (!request && !project.cluster) {
        throw new Error(
            `There is no cluster in ${project.stackFile} for a workflow to preview. Name its stack with --stack, or the hosts of a new one with --master.`,
        );
    }
    const [environment] = await backends(options.stack);
    const backend = new Backend(environment, options.stack, project);
    const ci = options.ci ? ciSetUp(options.ci, options.stack, backend) : { files: new Map(), advice: [] };
    if (!request) {
        const done = changesOf(ci.files);
        writeAll(ci.files, () => {});
        user.say([...done, ...ci.advice].join("\n"));
        return environment;
    }
    const { hosts, settings } = request;
    const secrets = backend.secrets();
    const survey = new Survey(
        { hosts, settings: secrets.sshPrivateKey ? settings : withDefaultKey(settings) },
        secrets,
        user,
    );
    const config = await survey.configuration(options.from !== undefined, backend.url, project.cluster);
    const files = new Map([...project.files(config, survey.trust), ...ci.files]);
    const done = changesOf(files);
    writeAll(files, () => {
        backend.select();
        for (const { path, value } of survey.carriedSecrets) {
            backend.setSecret(path, value);
        }
        if (survey.sudoPassword) {
            backend.setSecret("sudoPassword", survey.sudoPassword);
        }
    });
    user.say(
        [
            ...done,
            `The stack ${options.stack} is selected. Its settings are in ${project.stackFile}.`,
            ...ci.advice,
        ].join("\n"),
    );
    return environment;
}

/** What writing these files does. */
function changesOf(files: Files): string[] {
    return [...files.keys()].map((file) => `${existsSync(fullPath(file)) ? "Added to" : "Created"} ${normalize(file)}`);
}

/**
 * Writes the project, then checks its hosts.
 * @param check returns the exit status of `check` for the stack in this environment
 */
export async function run(
    options: InitOptions,
    backends: Backends | undefined,
    check: (environment: NodeJS.ProcessEnv) => Promise<number>,
): Promise<number> {
    const environment = await init(options, backends);
    if (asksOnlyForCi(options)) {
        return 0;
    }
    // Without a Pulumi CLI on the PATH, a clone uses its own.
    const up = environment.PATH === process.env.PATH ? "pulumi up" : "npm run pulumi -- up";
    const status = await check(environment);
    const again = commandLine("check", `--stack ${options.stack}`);
    console.log(status === 2 ? `\nNext: mend what is red, run '${again}', then '${up}'.` : `\nNext: ${up}`);
    return status;
}
