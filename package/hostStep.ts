import { isDeepStrictEqual } from "node:util";
import type { Unwrap } from "@pulumi/pulumi";
import type { Provider } from "@pulumi/pulumi/provider";
import { unknownValue } from "@pulumi/pulumi/runtime/rpc";
import { filesForPreview } from "../components/hostFiles/filesForPreview";
import { shortDigest } from "../components/hostFiles/shortDigest";
import { asSecretAs, revealed } from "../components/pulumi/markedSecrets";
import { nameInUrn } from "../components/pulumi/nameInUrn";
import { NotReached } from "../components/ssh/hostRunner";
import type { HostStepArgs } from "../components/ssh/hostStep";
import type { Connection } from "../components/ssh/sshClient";
import { stepDigest } from "../components/ssh/stepDigest";
import { runOnHost } from "./runOnHost";

/** The inputs of the program, with the engine's marks of secrets. */
type Inputs = Unwrap<HostStepArgs>;

/** The inputs in the state; none if there is no `update`. */
interface Checked extends Pick<Inputs, "update"> {
    /** Changes if `update` must run. It is a secret if the stdin is one. */
    digest?: unknown;
    /** Digest of the host's key. If that changes, the host may have been reinstalled, so `update` must run, too. */
    hostKey?: string;
    /** For previews only. */
    files?: unknown;
}

interface State extends Omit<Checked, "files">, Partial<Pick<Inputs, "connection" | "delete">> {
    /** Stdin of `delete`. */
    lastStdin?: string;
    stdout: string;
}

/** Inputs by URN. They are not in the state, so they are here between the engine's `check` and the next operation. */
const pending = new Map<string, Inputs>();

/** Operations of the resource HostStep (components/ssh/hostStep.ts). */
export const hostStep: Required<Pick<Provider, "check" | "diff" | "create" | "update" | "delete" | "read">> = {
    async check(urn: string, former: Checked, inputs: Inputs) {
        pending.set(urn, inputs);
        return { inputs: inputs.kept ? former : checkedOf(inputs) };
    },

    async diff(_id: string, urn: string, state: State, checked: Checked) {
        const inputs = pending.get(urn);
        // A refresh compares the state with itself, and there are no inputs.
        const next = inputs && !inputs.kept ? stateOf(inputs, checked, state.stdout) : state;
        if (next.hostKey === unknownValue) {
            next.hostKey = state.hostKey; // a preview without the file with the host keys
        }
        const changes = !isDeepStrictEqual(revealed(state), revealed(next));
        // The engine also updates an unchanged resource, if its last update has failed.
        if (!changes && !inputs?.kept) {
            pending.delete(urn);
        }
        return { changes };
    },

    async create(urn: string, checked: Checked) {
        const inputs = taken(urn);
        const id = nameInUrn(urn);
        if (inputs.kept) {
            throw new Error(
                `${id} cannot be replaced while its host is paused. Remove 'paused', or run 'pulumi up' without --replace.`,
            );
        }
        const stdout = await runOnHost(urn, inputs.connection, inputs.create, inputs.stdin);
        return { id, outs: stateOf(inputs, checked, stdout) };
    },

    /** The state can be that of a `remote.Command`. Its command runs if that or its stdin differs. */
    async update(id: string, urn: string, state: State & Inputs, checked: Checked) {
        const inputs = taken(urn);
        if (inputs.kept) {
            return { outs: state };
        }
        const { connection, update, stdin, once } = inputs;
        const former = state.digest ?? digestOf({ ...state, once });
        const isSameHost = state.hostKey === undefined || state.hostKey === checked.hostKey;
        const isSame = update === undefined || (isSameHost && revealed(former) === revealed(checked.digest));
        if (isSame) {
            return { outs: stateOf(inputs, checked, state.stdout) };
        }
        const stdout = await runOnHost(urn, connection, update, once ? "" : stdin).catch((error) => {
            throw unfinished(error, id, state);
        });
        return { outs: stateOf(inputs, checked, stdout) };
    },

    /** After a refresh, a resource can still have the state of a `remote.Command`. */
    async delete(_id: string, urn: string, state: State & Inputs) {
        await runOnHost(urn, state.connection, state.delete, state.lastStdin ?? state.stdin);
    },

    async read(id: string, _urn: string, state: State) {
        return { id, props: state };
    },
};

/**
 * Adds to an error what makes the engine save that the step has not finished. Without that, nothing would run on the host if
 * the user takes a failed change back, because the state would match the configuration.
 */
function unfinished(error: Error, id: string, state: State): Error {
    const saved = { id, reasons: [error.message], properties: { ...state, digest: "" } };
    return error instanceof NotReached ? error : Object.assign(error, saved);
}

function taken(urn: string): Inputs {
    const inputs = pending.get(urn) as Inputs;
    pending.delete(urn);
    return inputs;
}

function checkedOf(inputs: Inputs): Checked {
    const { update, once, connection } = inputs;
    if (update === undefined) {
        return {};
    }
    return { update, digest: digestOf(inputs), hostKey: keyOf(connection), ...(!once && { files: filesOf(inputs) }) };
}

function filesOf({ stdin = "", brief = false }: Inputs): unknown {
    const text = revealed(stdin) as string;
    return text === unknownValue ? unknownValue : filesForPreview(text, { brief, isSecret: text !== stdin });
}

/** Leaves out the comment, because the same key can be in the configuration and in `known_hosts`. */
function keyOf(connection: unknown): string {
    const { hostKey = "" } = (revealed(connection) ?? {}) as Partial<Connection>;
    return hostKey === unknownValue ? unknownValue : shortDigest(hostKey.split(" ", 2).join(" "));
}

function digestOf({ update = "", stdin = "", once = false, connection }: Inputs): unknown {
    const { host, port } = (revealed(connection) ?? {}) as Partial<Connection>;
    const [command, input] = revealed([update, once ? "" : stdin]) as string[];
    const isKnown = ![command, input, host, port].some((part) => String(part).includes(unknownValue));
    // In a saved plan, only an unknown secret matches a secret.
    return asSecretAs(stdin, isKnown ? stepDigest(command, input, { host, port }) : unknownValue);
}

function stateOf({ connection, delete: last, stdin: lastStdin }: Inputs, checked: Checked, stdout: string): State {
    const { files, ...present } = checked;
    return { ...present, stdout, ...(last !== undefined && { connection, delete: last, lastStdin }) };
}
