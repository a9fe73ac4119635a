import * as fs from "node:fs";
import { join } from "node:path";
import { configurationOf } from "../../cli/init/configuration";
import { requestOf } from "../../cli/init/request";
import { addPlugin } from "../support/engine/projects";
import { roles } from "./edits";

/** How a user declares the cluster. Each begins with a project as `init` writes it. */
export interface WayIn {
    /** Whether its program makes the machines. Otherwise, they exist before the first run. */
    makesMachines: boolean;
    changeProject?(folder: string): void;
    /** The stack's configuration for these settings, whose hosts have `machine` and `image`. */
    config(settings): object;
}

const withoutMachines = (settings) => ({
    ...settings,
    ...Object.fromEntries(
        roles.map((role) => [role, settings[role].map(({ machine, image, isDisposable, ...host }) => host)]),
    ),
});

const useProgram = (folder: string) => fs.copyFileSync(join(__dirname, "program.js"), join(folder, "index.js"));

export const waysIn: Record<string, WayIn> = {
    "a project of init": {
        makesMachines: false,
        // The survey of `init` needs real hosts. This is what it writes after that.
        config(settings) {
            const { settings: own } = requestOf({ master: ["m"], endpoint: "e", stack: "stories", cwd: "." });
            const { endpoint: _, ...defaults } = configurationOf([], own);
            return { "kubeadm-ha:cluster": { ...defaults, ...withoutMachines(settings) } };
        },
    },
    "a stack file by hand": {
        makesMachines: false,
        changeProject: (folder) =>
            fs.writeFileSync(join(folder, "Pulumi.yaml"), "name: kubeadm-ha\nruntime: nodejs\nmain: index.js\n"),
        config: ({ runner, ...settings }) => ({ "kubeadm-ha:cluster": withoutMachines(settings) }),
    },
    "the component": {
        makesMachines: true,
        changeProject: useProgram,
        config: (settings) => ({ "kubeadm-ha:machines": settings }),
    },
    "another language": {
        makesMachines: true,
        changeProject(folder) {
            useProgram(folder);
            addPlugin(folder);
        },
        config: (settings) => ({ "kubeadm-ha:machines": settings, "kubeadm-ha:throughPlugin": true }),
    },
};
