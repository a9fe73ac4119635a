import { isDeepStrictEqual } from "node:util";
import type { CreateResult, DiffResult, ReadResult } from "@pulumi/pulumi/provider";
import type { HostStateInputs } from "../components/nodes/hostStates";
import { revealed } from "../components/pulumi/markedSecrets";
import type { Operations } from "./operations";

/** Inputs that `check` adds to those of the program. */
interface CheckedInputs extends HostStateInputs {
    /** How often the steps of this host ran again, to undo changes by hand. */
    repairs: number;
    /** Whether the last refresh has found changes that the steps undo. */
    isChanged?: true;
}

/** State of a resource: its inputs, and what was changed by hand. */
interface HostState extends CheckedInputs {
    differences: string[];
}

/**
 * Operations of the resource HostState (components/nodes/hostStates.ts). They change nothing on hosts, and connect to them
 * only in a refresh.
 */
export const hostState: Operations = {
    async check(_urn: string, { repairs = 0, isChanged }: Partial<CheckedInputs>, inputs: HostStateInputs) {
        return { inputs: { ...inputs, repairs: isChanged ? repairs + 1 : repairs } };
    },

    async create(_urn: string, inputs: CheckedInputs): Promise<CreateResult> {
        return { id: inputs.name, outs: { ...inputs, differences: [] } };
    },

    async read(id: string, _urn: string, { differences: _, ...inputs }: HostState): Promise<ReadResult> {
        // Not loaded earlier, because only a refresh needs it.
        const { driftOn } = require("./hostDrift") as typeof import("./hostDrift");
        const { undone, left } = await driftOn(revealed(inputs) as HostStateInputs);
        return {
            id,
            props: { ...inputs, differences: [...undone, ...left] },
            inputs: undone.length > 0 ? { ...inputs, isChanged: true } : inputs,
        };
    },

    async diff(_id: string, _urn: string, state: HostState, inputs: CheckedInputs): Promise<DiffResult> {
        const { differences, ...former } = state;
        return { changes: differences.length > 0 || !isDeepStrictEqual(revealed(former), revealed(inputs)) };
    },

    /** Does not look at the host, because steps may be changing it now. The next refresh does. */
    async update(_id: string, _urn: string, _state: HostState, inputs: CheckedInputs) {
        return { outs: { ...inputs, differences: [] } };
    },

    async delete() {},
};
