// Until 0.6.0, connections have had the content of key files, so that everybody who could read the state had those keys.

import type { types } from "@pulumi/command";
import type { Unwrap } from "@pulumi/pulumi";
import { revealed, storedSecret } from "../pulumi/markedSecrets";
import type { StoredResource } from "../pulumi/state";
import type { HostRecord } from "../state/hostRecord";

type Hop = Unwrap<types.input.remote.ConnectionArgs> & { privateKeyFile?: string };

/** The inputs or outputs of a step, or of a record. */
type Properties = { connection?: unknown; input?: { login?: unknown }; output?: unknown };

/** Returns the key files with which this run reaches the address of a stored connection: the host's, then those of its bastions. */
export type KeyFilesOf = (stored: Hop) => (string | undefined)[];

/**
 * Whether a login of the last run has the content of a key file.
 * @param config that of the last run. A change from the secret `sshPrivateKey` to a file is an ordinary update
 */
export function hasKeyOfFile(records: HostRecord[], config: object, filesOf: KeyFilesOf, hasSecret: boolean): boolean {
    const isOfFile = (to: Hop | undefined, files = to ? filesOf(to) : []): boolean =>
        Boolean(to && ((to.privateKey && (files[0] || !hasSecret)) || isOfFile(to.proxy as Hop, files.slice(1))));
    const namesFiles = /"(privateKeyFile|configFile)":/.test(JSON.stringify(config));
    return namesFiles && records.some(({ login }) => isOfFile(login?.connection as Hop));
}

/**
 * Gives a resource the connection that the program has now, so that no step runs for it. A host that leaves takes its key along.
 * @param ofStep converts a step's connection to the form that its provider has
 */
export function withoutKeys<Resource extends Omit<StoredResource, "urn">>(
    resource: Resource,
    filesOf: KeyFilesOf,
    ofStep = (to: Hop): Hop => to,
): Resource {
    const rewritten = (properties: Properties): Properties => {
        const { connection, input, output } = properties;
        const login = revealed(input?.login) as Properties | undefined;
        const present = (stored: unknown): Hop => withFiles(stored as Hop, filesOf(stored as Hop));
        const hasKey = (value: unknown): boolean => /"privateKey":/.test(JSON.stringify(revealed(value) ?? null));
        return {
            ...properties,
            ...(hasKey(connection) && { connection: storedSecret(ofStep(present(revealed(connection)))) }),
            ...(hasKey(login) && {
                input: { ...input, login: storedSecret({ ...login, connection: present(login?.connection) }) },
            }),
            // A Stash keeps its first input for ever. Nothing reads that of a record.
            ...(hasKey((revealed(output) as Properties["input"])?.login) && { output: null }),
        };
    };
    const { inputs, outputs } = resource;
    return {
        ...resource,
        ...(inputs && { inputs: rewritten(inputs) }),
        ...(outputs && { outputs: rewritten(outputs) }),
    };
}

function withFiles({ proxy, ...hop }: Hop, [file, ...ofBastions]: (string | undefined)[]): Hop {
    return {
        ...hop,
        ...(hop.privateKey && file && { privateKey: undefined, privateKeyFile: file }),
        ...(proxy && { proxy: withFiles(proxy as Hop, ofBastions) }),
    };
}
