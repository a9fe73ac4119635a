import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { addPlugin, installed } from "../engine/projects";
import { TestStack } from "../engine/stack";
import { StandInHosts } from "../engine/standInHosts";
import { ApiServer, type Stored } from "./apiServer";
import { ports, type Settings, secretsOf, type Variant } from "./shapes";
import type { State } from "./stateFile";

/** All that a stack's next run depends on, besides its state and its settings. */
export interface Surroundings {
    sshKeys?: Record<string, string>;
    /** Texts by their paths in the project. */
    files: Record<string, string>;
    /** The cluster's objects. Default: it has no API server. */
    objects?: Stored;
}

/** Content of a file in test/fixtures/states. */
export interface RichState extends Surroundings {
    settings: Settings;
    state: State;
}

export const nameOf = ({ format, shape, runner }: Variant): string => `${format}-${shape}-${runner}`;

/** A project with the installed package, on stand-in hosts. */
export class RichStack {
    readonly stack = new TestStack("release", installed);
    hosts!: StandInHosts;
    apiServer?: ApiServer;

    /** Call `remove` even if it fails. */
    async start({ runner }: Variant, { sshKeys, files, objects }: Surroundings): Promise<void> {
        const { folder, variables } = this.stack;
        variables.PULUMI_SKIP_CHECKPOINTS = "true";
        variables.GOGC = "400";
        if (runner === "plugin") {
            addPlugin(folder);
        }
        this.hosts = await StandInHosts.start(ports[runner].ssh, sshKeys);
        for (const [path, text] of Object.entries({ ...files, login: this.hosts.keys().login })) {
            mkdirSync(dirname(join(folder, path)), { recursive: true });
            writeFileSync(join(folder, path), text, { mode: 0o600 });
        }
        if (objects) {
            this.apiServer = new ApiServer(folder, ports[runner].endpoint);
            await this.apiServer.start(objects);
        }
    }

    configure(settings: Settings): void {
        this.stack.configure({ cluster: settings as ClusterConfig, secrets: secretsOf(settings) });
    }

    state(): State {
        return JSON.parse(this.stack.export("--show-secrets"));
    }

    async remove(): Promise<void> {
        await this.apiServer?.stop();
        this.hosts?.stop();
        this.stack.remove();
    }
}
