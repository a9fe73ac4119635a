import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Document, parseDocument, type YAMLMap, type YAMLSeq } from "yaml";
import { isClone } from "../../config/commandLine";
import { isSecret } from "./ciVariables";

export type CiSystem = "github" | "gitlab";
export type Job = "preview" | "nightly";

/** What a workflow must know of its project. */
export interface WorkflowFacts {
    job: Job;
    /** As for --stack. */
    stack: string;
    /** Of the workflow, its job and its environment. */
    name: string;
    /** The project's path in its Git repository; empty at the top. */
    folder: string;
    /** Then npm must run scripts, to compile the package. */
    isFromGit: boolean;
    /** Names of the environment variables with which Pulumi opens the stack. */
    variables: string[];
    /** Path of another file of GitLab's pipeline. */
    include?: string;
}

const examples: Record<CiSystem, Record<Job, string>> = {
    github: { preview: "github-actions.yml", nightly: "github-nightly.yml" },
    gitlab: { preview: "gitlab-ci.yml", nightly: "gitlab-nightly.yml" },
};

/** The example of examples/ci, fitted to a project. */
export function workflowText(system: CiSystem, facts: WorkflowFacts): string {
    const example = readFileSync(join(__dirname, "..", "..", "examples", "ci", examples[system][facts.job]), "utf8")
        .replace(/^# To copy it.*\n/m, "")
        .replace(/^( *)(preview|nightly):$/m, `$1${facts.name}:`)
        .replaceAll("--stack prod", `--stack ${facts.stack}`)
        .replace(/npx kubeadm-ha ([\w-]+)/g, isClone ? "npm run -s $1 --" : "$&")
        .replace(/(npm ci --ignore-scripts) # from a Git URL: (.*)/, facts.isFromGit ? "$2" : "$1")
        .replace(/(variables of the environment:(?: SSH_PRIVATE_KEY,)?) .*/, `$1 ${facts.variables.join(", ")}.`);
    const workflow = parseDocument(example);
    (system === "github" ? fitGithub : fitGitlab)(workflow, facts);
    return workflow.toString({ lineWidth: 0, flowCollectionPadding: false });
}

function fitGithub(workflow: Document, { name, folder, variables }: WorkflowFacts): void {
    const job = workflow.getIn(["jobs", name]) as YAMLMap;
    const steps = (job.get("steps") as YAMLSeq<YAMLMap>).items;
    const env = steps.find((step) => step.hasIn(["env", "PULUMI_BACKEND_URL"]))?.get("env") as YAMLMap;
    workflow.set("name", name);
    job.setIn(["environment", "name"], name);
    if (workflow.has("concurrency")) {
        workflow.setIn(["concurrency", "group"], `${name}-\${{ github.event.pull_request.number }}`);
    }
    env.delete("PULUMI_BACKEND_URL");
    env.delete("PULUMI_CONFIG_PASSPHRASE");
    for (const variable of variables) {
        env.set(variable, `\${{ ${isSecret(variable) ? "secrets" : "vars"}.${variable} }}`);
    }
    if (folder) {
        job.set("defaults", { run: { "working-directory": folder } });
        const node = steps.find((step) => step.hasIn(["with", "cache"]));
        node?.setIn(["with", "cache-dependency-path"], `${folder}/package-lock.json`);
    }
}

function fitGitlab(workflow: Document, { name, folder, include }: WorkflowFacts): void {
    if (include) {
        workflow.set("include", [{ local: include }]);
    }
    workflow.setIn([name, "environment", "name"], name);
    if (folder) {
        const script = workflow.getIn([name, "before_script"]) as YAMLSeq;
        script.items.unshift(`cd './${folder.replaceAll("'", "'\\''")}'`);
    }
}
