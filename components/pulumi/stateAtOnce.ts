import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { getMonitor } from "@pulumi/pulumi/runtime/settings";
import { fullStackName } from "./fullStackName";
import { isMocked } from "./mocks";
import { knownStates, type ResourceOutputs, unreadableState } from "./state";

/** The SDK declares only the methods of its service. */
interface GrpcClient {
    getChannel(): { getTarget(): string };
}

const question = `
require("@pulumi/pulumi").runtime.invoke("pulumi:pulumi:readStackResourceOutputs", { stackName: process.argv[1] }).then(
    ({ outputs }) => process.stdout.write(JSON.stringify(outputs ?? {}), () => process.exit()),
    ({ message }) => process.stderr.write(message, () => process.exit(1)));`;

/**
 * Like `lastResourceOutputs`, for a constructor. That cannot wait for the engine, so another process asks it, unless the program
 * has the answer already.
 * @throws RunError if the state cannot be read
 */
export function stateAtOnce(): ResourceOutputs {
    if (isMocked()) {
        return {};
    }
    const monitor = getMonitor() as unknown as GrpcClient;
    const state = knownStates.get(monitor) ?? askEngine(monitor.getChannel().getTarget());
    knownStates.set(monitor, state);
    return state;
}

function askEngine(address: string): ResourceOutputs {
    const { status, stdout, stderr, error } = spawnSync(process.execPath, ["--eval", question, fullStackName()], {
        // Where Node.js finds the SDK. In the npm package, this file's own folder does not exist.
        cwd: join(__dirname, "..", ".."),
        // Without the engine's address, the SDK sends no debug messages, which would have the state's secrets.
        // It could not look up the resources that the state refers to (lastOutputs.ts).
        env: { PULUMI_NODEJS_MONITOR: address, PULUMI_DISABLE_RESOURCE_REFERENCES: "true" },
        encoding: "utf8",
        maxBuffer: Number.POSITIVE_INFINITY,
        timeout: 120_000,
    });
    if (status !== 0) {
        throw unreadableState(error?.message ?? stderr);
    }
    return JSON.parse(stdout);
}
