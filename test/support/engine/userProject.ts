import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { parse } from "yaml";
import { pulumiHome } from "../../../toolchain/cache";
import { pieceFolder, pluginVariables } from "../../../toolchain/locate";
import { projectFolder } from "../../../toolchain/projectState";
import { runIn } from "./freshClone";

/** An empty folder outside the checkout, on a machine with Node.js, a plain `pulumi` and a new home folder. */
export class UserProject {
    readonly root = mkdtempSync(join(tmpdir(), "kubeadm-ha-user-"));
    readonly folder = join(this.root, "project");
    readonly home = join(this.root, "home");
    private readonly backend = { PULUMI_BACKEND_URL: `file://${this.root}`, PULUMI_CONFIG_PASSPHRASE: "for tests" };

    constructor() {
        mkdirSync(this.folder);
        mkdirSync(join(this.home, ".ssh"), { recursive: true });
    }

    /** From now on, `npm` and `npx` have this version. */
    useNpm(version: string): void {
        runIn(this.root, "npm", "install", "--prefix=npm", "--prefer-offline", "--no-audit", `npm@${version}`);
        assert.equal(this.run("npm --version").trim(), version);
    }

    /** Runs commands that must succeed, and returns what they print. */
    run(script: string, folder = this.folder, variables: object = { ...this.backend, HOME: this.home }): string {
        const { status, stdout } = spawnSync("bash", ["--norc", "-eo", "pipefail", "-c", `exec 2>&1\n${script}`], {
            cwd: folder,
            env: { ...this.machine(), ...variables },
            encoding: "utf8",
            maxBuffer: 1 << 26,
        });
        assert.equal(status, 0, `${script}\n${stdout}`);
        return stdout;
    }

    /** Runs the commands of the project's workflow in a fresh clone of it, without the user's home folder. */
    runWorkflow(system: "github" | "gitlab"): string {
        const HOME = mkdtempSync(join(this.root, "runner-"));
        const copy = join(HOME, "copy");
        const commit = "git -c user.name=Test -c user.email=test@example.com commit --allow-empty --message=Test";
        this.run(`git init && git add --all && ${commit} && git clone . ${copy}`);
        const read = (file: string) => parse(readFileSync(join(copy, file), "utf8"));
        // With an empty cache, npm must find the package in the project.
        const runner = { HOME, npm_config_cache: join(HOME, "cache") };
        if (system === "gitlab") {
            const { before_script, script, variables } = read(".gitlab-ci.yml")["preview-prod"];
            // This machine has the Pulumi CLI already.
            const lines = [...before_script.filter((line) => !line.includes("/opt")), ...script];
            return this.run(lines.join("\n"), copy, { ...runner, ...this.backend, ...variables });
        }
        const context = { ...this.backend, temp: HOME };
        const GITHUB_STEP_SUMMARY = join(HOME, "summary");
        writeFileSync(GITHUB_STEP_SUMMARY, "");
        for (const { run = "", env = {} } of read(".github/workflows/preview-prod.yml").jobs["preview-prod"].steps) {
            const text = JSON.stringify(env).replace(/\$\{\{ \w+\.(\w+) \}\}/g, (_, name) => context[name]);
            this.run(run, copy, { ...runner, RUNNER_TEMP: HOME, GITHUB_STEP_SUMMARY, ...JSON.parse(text) });
        }
        return readFileSync(GITHUB_STEP_SUMMARY, "utf8");
    }

    remove(): void {
        rmSync(this.root, { recursive: true, force: true });
    }

    /** Of this machine, it keeps how npm reaches its registry, and Pulumi's plugins. */
    private machine(): NodeJS.ProcessEnv {
        const ofCheckout = /^(PULUMI_|SSH_AUTH_SOCK|npm_(?!config_registry))/;
        const path = process.env.PATH.split(delimiter).filter((one) => !one.startsWith(projectFolder));
        const own = [
            join(this.root, "npm/node_modules/.bin"),
            join(pieceFolder("pulumi"), "bin"),
            dirname(process.execPath),
        ];
        return {
            ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !ofCheckout.test(name))),
            PATH: [...own, ...path].join(delimiter),
            npm_config_userconfig: process.env.npm_config_userconfig ?? join(homedir(), ".npmrc"),
            npm_config_audit: "false",
            PULUMI_HOME: pulumiHome(),
            PULUMI_SKIP_UPDATE_CHECK: "true",
            PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
            ...pluginVariables(),
            TMPDIR: this.root,
        };
    }
}
