import { strict as assert } from "node:assert";
import * as pulumi from "@pulumi/pulumi";
import { FirstMaster } from "../../../components/cluster/firstMaster";
import { hostKey, smallCluster } from "../../support/configs/examples";
import { register } from "../../support/engine/register";

describe("the work to register a cluster", () => {
    /** Counts how often the SDK comes by the first master as it searches the cluster's fields for unknown values. */
    async function searches(count: number, runner: "command" | "plugin"): Promise<number> {
        const workers = Array.from({ length: count }, (_, at) => ({
            name: `w${at}`,
            host: `192.0.2.${100 + at}`,
            hostKey,
        }));
        let found = 0;
        // The SDK asks each object that it visits whether it is the mark of an unknown value.
        const mark = Object.keys(pulumi.unknown)[0];
        Object.defineProperty(FirstMaster.prototype, mark, { configurable: true, get: () => void found++ });
        try {
            await register(["c", smallCluster({ workers, runner })]);
        } finally {
            Reflect.deleteProperty(FirstMaster.prototype, mark);
        }
        return found;
    }

    for (const runner of ["command", "plugin"] as const) {
        it(`has no search through all workers for each worker, with runner: ${runner}`, async () => {
            assert.equal(await searches(6, runner), await searches(2, runner));
        });
    }
});
