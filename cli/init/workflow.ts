import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Document, parseDocument, type YAMLMap, type YAMLSeq } from "yaml";
import { isClone } from "../../config/commandLine";
import { isSecret } from "./ciVariables";

export type CiSystem = "github" | "gitlab";

/** What a workflow must know of its project. */
export interface WorkflowFacts {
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
}

const examples: Record<CiSystem, string> = { github: "github-actions.yml", gitlab: "gitlab-ci.yml" };

/** The example of examples/ci, fitted to a project. */
export function workflowText(system: CiSystem, facts: WorkflowFacts): string {
    const example = readFileSync(join(__dirname, "..", "..", "examples", "ci", examples[system]), "utf8")
        .replace(/^# To copy it.*\n/m, "")
        .replace(/^( *)preview:$/m, `$1${facts.name}:`)
        .replaceAll("--stack prod", `--stack ${facts.stack}`)
        .replace("npx kubeadm-ha check-plan", isClone ? "npm run -s check-plan --" : "$&")
        .replace(/(npm ci --ignore-scripts) # from a Git URL: (.*)/, facts.isFromGit ? "$2" : "$1")
        .replace(/(variables of the environment:) .*/, `$1 ${facts.variables.join(", ")}.`);
    const workflow = parseDocument(example);
    (system === "github" ? fitGithub : fitGitlab)(workflow, facts);
    return workflow.toString({ lineWidth: 0, flowCollectionPadding: false });
}

function fitGithub(workflow: Document, { name, folder, variables }: WorkflowFacts): void {
    const job = workflow.getIn(["jobs", name]) as YAMLMap;
    const steps = (job.get("steps") as YAMLSeq<YAMLMap>).items;
    const env = steps.find((step) => step.get("id") === "preview")?.get("env") as YAMLMap;
    workflow.set("name", name);
    job.setIn(["environment", "name"], name);
    workflow.setIn(["concurrency", "group"], `${name}-\${{ github.event.pull_request.number }}`);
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

function fitGitlab(workflow: Document, { name, folder }: WorkflowFacts): void {
    workflow.setIn([name, "environment", "name"], name);
    if (folder) {
        const script = workflow.getIn([name, "before_script"]) as YAMLSeq;
        script.items.unshift(`cd './${folder.replaceAll("'", "'\\''")}'`);
    }
}
