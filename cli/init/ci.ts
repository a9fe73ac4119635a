import { existsSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import type { Backend } from "./backend";
import { isSecret, type StackAccess, variablesFor } from "./ciVariables";
import { type Files, textOf } from "./project";
import { type CiSystem, type Job, workflowText } from "./workflow";

export interface CiSetUp {
    /** The workflows that do not exist yet. */
    files: Files;
    /** What is left for the user to do. */
    advice: string[];
}

/** A branch can edit a workflow, so only the repository's settings can keep the secrets from it. */
const protection: Record<CiSystem, Record<Job, string>> = {
    github: { preview: "and give it required reviewers", nightly: "and limit it to the default branch" },
    gitlab: {
        preview: "and protect it, so that only maintainers can start the job",
        nightly: "with protected variables, and a nightly pipeline schedule for the default branch",
    },
};

/** Plans the workflows that preview a stack of the project in the current folder, and check its cluster each night. */
export function ciSetUp(
    system: CiSystem,
    stack: string,
    backend: StackAccess & Pick<Backend, "fullStackName">,
): CiSetUp {
    const root = repositoryAbove(resolve()) ?? resolve();
    const nameOf = (job: Job): string => `${job}-${stack.replace(/[^\w-]/g, "-")}`;
    const inRoot = (path: string): string => relative(".", join(root, path));
    const pipeline = textOf(inRoot(".gitlab-ci.yml"));
    const isPipeline = (job: Job): boolean =>
        job === "preview" && (pipeline === undefined || new RegExp(`^${nameOf(job)}:`, "m").test(pipeline));
    const pathOf = (job: Job): string =>
        ({
            github: `.github/workflows/${nameOf(job)}.yml`,
            gitlab: isPipeline(job) ? ".gitlab-ci.yml" : `.gitlab/${nameOf(job)}.yml`,
        })[system];

    const variables = variablesFor(backend);
    const isFromGit = packageSource().startsWith("git");
    const facts = { stack: backend.fullStackName(), folder: relative(root, "."), isFromGit, variables };
    const textFor = (job: Job): string =>
        workflowText(system, {
            ...facts,
            job,
            name: nameOf(job),
            ...(isPipeline(job) && { include: pathOf("nightly") }),
        });
    const jobs: Job[] = ["preview", "nightly"];
    const missing = jobs.filter((job) => textOf(inRoot(pathOf(job))) === undefined);
    const includes = jobs
        .filter((job) => system === "gitlab" && !isPipeline(job) && pipeline?.includes(pathOf(job)) === false)
        .map((job) => `{ local: ${pathOf(job)} }`);
    const needed = variables.map((variable) => `the ${isSecret(variable) ? "secret" : "variable"} ${variable}`);
    const advice = [
        ...jobs
            .filter((job) => !missing.includes(job))
            .map((job) => `${inRoot(pathOf(job))} exists, and stays as it is. To get a new one, delete it first.`),
        includes.length > 0 && `Add this to .gitlab-ci.yml: include: [${includes.join(", ")}]`,
        `In the settings of your repository, create the environment ${nameOf("preview")}, ${protection[system].preview}. Give only that environment ${new Intl.ListFormat("en-GB").format(needed)} (docs/team.md#previews-in-ci).`,
        `Also create the environment ${nameOf("nightly")}, ${protection[system].nightly}. Give it the same, and the ${system === "github" ? "secret" : "file variable"} SSH_PRIVATE_KEY, unless the stack has the secret sshPrivateKey. Its runner must reach the hosts over SSH (docs/team.md#a-nightly-check).`,
        backend.url.startsWith("file:") &&
            `Warning: the state is in a folder of this machine (${backend.url}). CI needs a backend that it can reach, such as S3 or Pulumi Cloud.`,
    ];
    return {
        files: new Map(missing.map((job) => [inRoot(pathOf(job)), textFor(job)])),
        advice: advice.filter((line) => line !== false),
    };
}

/** Where `npm ci` gets the package; empty in a clone. The lock file has one form for all kinds of Git URLs. */
function packageSource(): string {
    const { resolved = "", link = false } =
        JSON.parse(textOf("package-lock.json") ?? "{}").packages?.["node_modules/kubeadm-ha"] ?? {};
    return link ? `file:${resolved}` : resolved;
}

function repositoryAbove(folder: string): string | undefined {
    if (existsSync(join(folder, ".git"))) {
        return folder;
    }
    return dirname(folder) === folder ? undefined : repositoryAbove(dirname(folder));
}
