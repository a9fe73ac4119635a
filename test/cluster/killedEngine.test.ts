import { strict as assert } from "node:assert";
import { cluster, describePart } from "../support/lab/parts";

describePart("an engine that is killed while a master joins", { application: true }, () => {
    it("needs only the manual's commands to finish the join", async () => {
        const master = `m${cluster.masters.length + 1}`;
        await cluster.add(master);
        await cluster.application.serves(() => cluster.upKilledAndContinued(`${master}: joins as`));
        assert.doesNotMatch(cluster.stack.export(), /pending_operations/);
        await cluster.isSettled();
    });
});
