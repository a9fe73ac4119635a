import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import { shortDigest } from "../../../components/hostFiles/shortDigest";
import { projectFolder } from "../../../toolchain/projectState";
import { StandInCluster } from "./standInCluster";

/** Connection settings of a state's hosts. */
interface Access {
    port: number;
    hostKey: string;
    privateKey: string;
}

interface Release {
    access: Access;
    /** JSON of `pulumi stack export --show-secrets`. */
    state: unknown;
}

const stackName = "release";

/** Fixed, because it is part of the digests in the state. With another port, every step would run again. */
const sshPort = 22022;

const digestOfKey = ({ hostKey }: Access) => shortDigest(hostKey.split(" ", 2).join(" "));

const fileOf = (version: string) => join(projectFolder, "test", "fixtures", "states", `${version}.json.br`);

/** Saves the state that this version leaves after the first `pulumi up`, for tests of later versions. */
export async function recordRelease(version: string): Promise<void> {
    const cluster = await StandInCluster.start(stackName, ".", sshPort);
    try {
        cluster.configure(cluster.config());
        cluster.stack.upOrThrow();
        // The engine's source positions name the folder of this clone.
        const state = cluster.stack
            .export("--show-secrets")
            .replaceAll(/(?<=project:\/\/\/)[^"]*?(?=node_modules\/)/g, "");
        const release: Release = { access: accessOf(cluster), state: JSON.parse(state) };
        // The state contains the same scripts for each host. The compression window must reach from one copy to the
        // next.
        const params = { [constants.BROTLI_PARAM_LGWIN]: 24 };
        writeFileSync(fileOf(version), brotliCompressSync(JSON.stringify(release), { params }));
    } finally {
        cluster.remove();
    }
}

/** Stack on running simulated hosts with the state and configuration of that release. */
export async function stackOfRelease(version: string, program?: string): Promise<StandInCluster> {
    const { access, state } = JSON.parse(brotliDecompressSync(readFileSync(fileOf(version))).toString()) as Release;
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
