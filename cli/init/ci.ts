import { existsSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import type { Backend } from "./backend";
import { isSecret, type StackAccess, variablesFor } from "./ciVariables";
import { type Files, textOf } from "./project";
import { type CiSystem, workflowText } from "./workflow";

export interface CiSetUp {
    /** None if the workflow exists. */
    files: Files;
    /** What is left for the user to do. */
    advice: string[];
}

/** A branch can edit the workflow, so only the repository's settings can keep the secrets from it. */
const protection: Record<CiSystem, string> = {
    github: "and give it required reviewers",
    gitlab: "and protect it, so that only maintainers can start the job",
};

/** Plans the workflow that previews a stack of the project in the current folder. */
export function ciSetUp(
    system: CiSystem,
    stack: string,
    backend: StackAccess & Pick<Backend, "fullStackName">,
): CiSetUp {
    const root = repositoryAbove(resolve()) ?? resolve();
    const name = `preview-${stack.replace(/[^\w-]/g, "-")}`;
    const inRoot = (path: string): string => relative(".", join(root, path));
    const pipeline = textOf(inRoot(".gitlab-ci.yml"));
    const needsInclude = system === "gitlab" && pipeline !== undefined && !new RegExp(`^${name}:`, "m").test(pipeline);
    const path = {
        github: `.github/workflows/${name}.yml`,
        gitlab: needsInclude ? `.gitlab/${name}.yml` : ".gitlab-ci.yml",
    }[system];

    const source = packageSource();
    const variables = variablesFor(backend);
    const isFromGit = source.startsWith("git");
    const folder = relative(root, ".");
    const text = workflowText(system, { stack: backend.fullStackName(), name, folder, isFromGit, variables });
    const file = inRoot(path);
    const present = textOf(file);
    const needed = variables.map((variable) => `the ${isSecret(variable) ? "secret" : "variable"} ${variable}`);
    const advice = [
        present !== undefined && `${file} exists, and stays as it is. To get a new one, delete it first.`,
        needsInclude && !pipeline.includes(path) && `Add this to .gitlab-ci.yml: include: [{ local: ${path} }]`,
        `In the settings of your repository, create the environment ${name}, ${protection[system]}. Give only that environment ${new Intl.ListFormat("en-GB").format(needed)} (docs/team.md#previews-in-ci).`,
        backend.url.startsWith("file:") &&
            `Warning: the state is in a folder of this machine (${backend.url}). CI needs a backend that it can reach, such as S3 or Pulumi Cloud.`,
        isOutside(source, root) &&
            `Warning: kubeadm-ha is installed from ${source}, which CI does not have. Install an archive that you commit with the project (docs/start.md#install-the-package).`,
    ];
    return {
        files: new Map(present === undefined ? [[file, text]] : []),
        advice: advice.filter((line) => line !== false),
    };
}

/** Where `npm ci` gets the package; empty in a clone. The lock file has one form for all kinds of Git URLs. */
function packageSource(): string {
    const { resolved = "", link = false } =
        JSON.parse(textOf("package-lock.json") ?? "{}").packages?.["node_modules/kubeadm-ha"] ?? {};
    return link ? `file:${resolved}` : resolved;
}

function isOutside(source: string, repository: string): boolean {
    const path = /^(?:git\+)?file:(.*)/.exec(source)?.[1];
    return path !== undefined && (source.startsWith("git") || relative(repository, path).startsWith(".."));
}

function repositoryAbove(folder: string): string | undefined {
    if (existsSync(join(folder, ".git"))) {
        return folder;
    }
    return dirname(folder) === folder ? undefined : repositoryAbove(dirname(folder));
}
