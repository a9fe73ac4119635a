import { readFileSync } from "node:fs";
import { shortDigest } from "../../../components/hostFiles/shortDigest";
import { postponeRenewals, readStateFile, type State, writeStateFile } from "../states/stateFile";
import { installed, usePackage } from "./projects";
import { StandInCluster } from "./standInCluster";

/** Connection settings of a state's hosts. */
interface Access {
    port: number;
    hostKey: string;
    privateKey: string;
}

interface Release {
    access: Access;
    state: State;
}

const stackName = "release";

/** Fixed, because it is part of the digests in the state. With another port, every step would run again. */
const sshPort = 22022;

const digestOfKey = ({ hostKey }: Access) => shortDigest(hostKey.split(" ", 2).join(" "));

/** Saves the state that a commit leaves after the first `pulumi up` with the simplest settings. */
export async function recordSimpleState(version: string, commit: string): Promise<void> {
    const cluster = await StandInCluster.start(stackName, installed, sshPort);
    try {
        usePackage(cluster.stack.folder, commit);
        cluster.configure(cluster.config());
        cluster.stack.upOrThrow();
        const state = JSON.parse(cluster.stack.export("--show-secrets"));
        writeStateFile<Release>(version, { access: accessOf(cluster), state });
    } finally {
        cluster.remove();
    }
}

/** Stack on running simulated hosts with the state and configuration of that release. */
export async function stackOfRelease(version: string, program?: string): Promise<StandInCluster> {
    const { access, state } = readStateFile<Release>(version);
    postponeRenewals(state);
    const cluster = await StandInCluster.start(stackName, program, sshPort);
    cluster.configure(cluster.config());
    cluster.stack.import(JSON.stringify(replace(state, access, accessOf(cluster))));
    return cluster;
}

function accessOf({ hosts }: StandInCluster): Access {
    return { port: hosts.port, hostKey: hosts.hostKey, privateKey: readFileSync(hosts.privateKeyFile(), "utf8") };
}

/** Replaces the connection settings in a value. Secrets are JSON in a string. */
function replace(value: unknown, from: Access, to: Access): unknown {
    if (typeof value === "object" && value !== null && !Array.isArray(value)) {
        return Object.fromEntries(
            Object.entries(value).map(([key, one]) => [
                key,
                key === "plaintext" ? JSON.stringify(replace(JSON.parse(one), from, to)) : replace(one, from, to),
            ]),
        );
    }
    if (Array.isArray(value)) {
        return value.map((one) => replace(one, from, to));
    }
    if (value === digestOfKey(from)) {
        return digestOfKey(to);
    }
    if (typeof value === "string") {
        // The list of all hosts contains their ports.
        value = value.replaceAll(new RegExp(`(?<= )${from.port}(?=[ \\n])`, "g"), String(to.port));
    }
    const key = (["port", "hostKey", "privateKey"] as const).find((name) => from[name] === value);
    return key ? to[key] : value;
}
