import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { StandInCluster } from "../support/engine/standInCluster";
import { told } from "../support/engine/told";
import { assertGolden } from "../support/golden";

describe("planned changes for new scripts", function () {
    this.timeout(300_000);

    let cluster: StandInCluster;
    before(async () => {
        cluster = await StandInCluster.start("plan", ".");
        cluster.configure(cluster.config());
        cluster.stack.upOrThrow();
    });
    after(() => cluster?.remove());

    it("updates each host's first step if a host script changes, and repeats no join", () => {
        const script = join(cluster.stack.folder, "hosts", "step");
        appendFileSync(script, "true\n");
        assertGolden("plans/script-edit.txt", told(cluster.stack.plan()));
    });
});
