import { existsSync, readdirSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, dirname, join, relative } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { type ProjectFields, readProject } from "../../config/files/readProject";

const plugin = "kubeadm-ha";

/**
 * Checks that the engine can start the plugin that runs steps on hosts (package/). Otherwise the engine would fail in
 * the middle of the run.
 * @throws RunError that says what to add to Pulumi.yaml
 */
export function requirePlugin(): void {
    if (pluginOfProject() !== false) {
        return;
    }
    // The npm package runs from dist/npm.
    const root = join(__dirname, "..", "..").replace(/\/dist\/npm$/, "");
    throw new pulumi.RunError(
        `Pulumi.yaml does not name the plugin ${plugin}, which runs steps on hosts. Add these lines:
plugins:
  providers:
    - name: ${plugin}
      path: ${relative(process.cwd(), join(root, "package"))}`,
    );
}

/** Whether the project has the plugin. Undefined for an inline program of the Automation API, which cannot see its project. */
export function pluginOfProject(): boolean | undefined {
    const project = projectAbove(process.cwd());
    const isNamed = project?.plugins?.providers?.some(({ name }) => name === plugin) || project?.packages?.[plugin];
    // Such a program can run in a folder of another project.
    return isInstalled() || (project?.name === pulumi.getProject() ? Boolean(isNamed) : undefined);
}

function projectAbove(folder: string): ProjectFields | undefined {
    return readProject(folder) ?? (dirname(folder) === folder ? undefined : projectAbove(dirname(folder)));
}

function isInstalled(): boolean {
    const installed = join(process.env.PULUMI_HOME ?? join(homedir(), ".pulumi"), "plugins");
    const folders = (process.env.PATH ?? "").split(delimiter);
    return (
        (existsSync(installed) && readdirSync(installed).some((name) => name.startsWith(`resource-${plugin}-v`))) ||
        folders.some((folder) => existsSync(join(folder, `pulumi-resource-${plugin}`)))
    );
}
