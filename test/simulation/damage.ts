import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { TestStack } from "../support/engine/stack";
import { nodesPath, type SimulatedCluster } from "./cluster";
import type { Machine } from "./machine";

/** Troubles that outlast their run. Only `repair` ends them. */
export const damage: Record<string, (machine: Machine, cluster: SimulatedCluster) => unknown> = {
    "somebody deletes the Node": ({ disk }, cluster) => cluster.deleteNode(disk.node),
    "somebody stops kubelet, and strips the Node": async ({ disk }, cluster) => {
        disk.kubeletRuns = false;
        const labels = { "node-role.kubernetes.io/control-plane": null };
        await cluster.api.call("PATCH", `${nodesPath}/${disk.node}`, { metadata: { labels }, spec: { taints: null } });
    },
    "etcd's data is damaged": ({ disk }) => Object.assign(disk, { isMemberDamaged: disk.role === "master" }),
};

/** Runs each `repair` that `status` names. Returns what they have printed. */
export async function followStatus(stack: TestStack): Promise<string> {
    const run = async (...args: string[]) => {
        const options = { cwd: stack.programFolder, env: stack.environment() };
        const command = spawn(join(stack.folder, "node_modules/.bin/kubeadm-ha"), args, options);
        const [stdout, stderr] = await Promise.all([
            text(command.stdout),
            text(command.stderr),
            once(command, "close"),
        ]);
        return stdout + stderr;
    };
    const status = await run("status", "--stack", stack.name);
    const commands = new Set(status.match(/(?<=what to do: run 'npx kubeadm-ha )repair [^']+/g));
    let output = "";
    for (const command of commands) {
        output += await run(...command.split(" "), "--yes");
    }
    return output;
}
