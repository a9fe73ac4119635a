import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, relative, resolve } from "node:path";
import { projectFileIn } from "../../config/files/readProject";
import { fullPath, readText } from "../../config/files/readText";
import { readYaml } from "../../config/files/readYaml";
import { isTree, type Tree } from "../../config/files/tree";
import type { ClusterConfig } from "../../config/schema/cluster";
import { clusterKey } from "../stack/clusterHosts";
import { withCluster } from "./stackFile";

export const projectName = "kubeadm-ha";

/** Pulumi.yaml of a new project. */
export const newDescription: string = `# Keep the name: it is the prefix of the settings.
name: ${projectName}
runtime:
  name: nodejs
  options: # for a faster start
    typescript: false
    nodeargs: --require kubeadm-ha/compileCache
main: index.js
`;

/** Texts by their paths. */
export type Files = Map<string, string>;

/** The Pulumi project in the current folder, or what there is of it. */
export class Project {
    readonly stackFile: string;
    /** What the stack file has now. */
    readonly stackSettings: Tree;
    /** Undefined if there is no Pulumi.yaml. */
    private readonly description?: Tree;
    private readonly program: Files = new Map();
    /** Path of kubeadm-ha. */
    private readonly installed: string;

    /** @throws Error if the folder has another project, or does not have the package */
    constructor(stack: string) {
        const file = projectFileIn(".");
        this.description = file === undefined ? undefined : mappingIn(file);
        if (this.description && this.description.name !== projectName) {
            throw new Error(
                `${file} is that of the project ${this.description.name}. Use an empty folder, or import the components into that program (docs/own-program.md).`,
            );
        }
        const ending = file?.replace("Pulumi", "") ?? ".yaml";
        this.stackFile = `Pulumi.${stack.split("/").pop()}${ending}`;
        if (ending === ".json" || this.description?.stackConfigDir) {
            throw new Error(`${file} has its stack files in another form or folder. Use an empty folder.`);
        }
        this.stackSettings = existsSync(this.stackFile) ? mappingIn(this.stackFile) : {};
        this.installed = `./${relative(".", dirname(inPackage("package.json")))}`.replace(/\/$/, "");
        if (!this.description || !(this.description.main || ["index.js", "index.ts"].some(existsSync))) {
            inPackage("program");
            const isModule = existsSync("package.json") && mappingIn("package.json").type === "module";
            const program = `// The settings are in Pulumi.STACK.yaml.\n${
                isModule
                    ? 'export { default } from "kubeadm-ha/program";'
                    : 'module.exports = require("kubeadm-ha/program");'
            }\n`;
            if ((textOf("index.js") ?? program) !== program) {
                throw new Error("index.js is another program. Move it away, or use an empty folder.");
            }
            this.program.set("index.js", program);
        }
    }

    get exists(): boolean {
        return this.description !== undefined;
    }

    /** As the stack file has it now. It is not checked. */
    get cluster(): Partial<ClusterConfig> | undefined {
        return (this.stackSettings.config as Tree | undefined)?.[clusterKey] as Partial<ClusterConfig> | undefined;
    }

    /**
     * The files that must be created or added to.
     * @throws Error if one that exists would have to change in another way
     */
    files(config: ClusterConfig, knownHosts: { file: string; added: string }): Files {
        const files = new Map(this.program);
        const plugin = `plugins:\n  providers:\n    - name: kubeadm-ha\n      path: ${this.installed}/package\n`;
        const needsPlugin = config.runner === "plugin";
        if (!this.description) {
            files.set("Pulumi.yaml", newDescription + (needsPlugin ? plugin : ""));
        } else if (
            needsPlugin &&
            !JSON.stringify([this.description.plugins, this.description.packages]).includes('"kubeadm-ha"')
        ) {
            throw new Error(
                `This cluster needs 'runner: plugin' (docs/ssh.md#runners). Add these lines to Pulumi.yaml:\n${plugin}`,
            );
        }
        const header =
            `# yaml-language-server: $schema=${this.installed}/config/stack.schema.json\n` +
            `# All settings: ${this.installed}/docs/configuration.md\nconfig:\n`;
        files.set(this.stackFile, withCluster(this.stackFile, textOf(this.stackFile) ?? header, config));
        if (knownHosts.added) {
            files.set(knownHosts.file, withLines(knownHosts.file, knownHosts.added));
        }
        const unignored = missingIgnores(config);
        if (unignored) {
            files.set(".gitignore", withLines(".gitignore", unignored));
        }
        return new Map([...files].filter(([file, text]) => text !== textOf(file)));
    }
}

function withLines(file: string, lines: string): string {
    return (textOf(file) ?? "").replace(/[^\n]$/, "$&\n") + lines;
}

/** The lines that .gitignore lacks: for what npm and the documented commands write here, and for a login key in this folder. */
function missingIgnores({ ssh }: ClusterConfig): string {
    const bare = (line: string): string => line.trim().replace(/^\/|\/$/g, "");
    const present = (textOf(".gitignore") ?? "").split("\n").map(bare);
    const key = ssh?.privateKeyFile?.startsWith("./") ? [ssh.privateKeyFile.slice(1)] : [];
    const written = ["kubeconfig", "key.txt", "plan.json", "saved.json", "state.json", "support-*.tar.gz"];
    return ["node_modules", ...written, "/bundles", ...key]
        .filter((line) => !present.some((other) => `${bare(line)}/`.startsWith(`${other}/`)))
        .map((line) => `${line}\n`)
        .join("");
}

/** Writes files, then runs `finish`. If anything fails, all files are as before. */
export function writeAll(files: Files, finish: () => void): void {
    const before = new Map<string, Buffer | undefined>();
    try {
        for (const [file, text] of files) {
            const path = fullPath(file);
            const newFolder = mkdirSync(dirname(path), { recursive: true });
            before.set(newFolder ?? path, existsSync(path) ? readFileSync(path) : undefined);
            writeFileSync(path, text);
        }
        finish();
    } catch (error) {
        for (const [path, present] of before) {
            if (present) {
                writeFileSync(path, present);
            } else {
                rmSync(path, { force: true, recursive: true });
            }
        }
        throw error;
    }
}

/** In a clone, the package's name leads to the clone itself. @throws Error if the file is not there */
function inPackage(file: string): string {
    try {
        return createRequire(resolve("index.js")).resolve(`kubeadm-ha/${file}`);
    } catch {
        throw new Error(
            `kubeadm-ha is not installed in ${resolve()}. Run 'npm install' with its archive there first (docs/start.md#install-the-package).`,
        );
    }
}

export function textOf(file: string): string | undefined {
    return existsSync(fullPath(file)) ? readText(file).text : undefined;
}

function mappingIn(file: string): Tree {
    const [{ value = {} } = {}] = readYaml(readText(file), { of: "pulumi" });
    if (!isTree(value)) {
        throw new Error(`${file} is not a mapping. Repair it, or move it away.`);
    }
    return value;
}
