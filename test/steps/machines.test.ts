import { strict as assert } from "node:assert";
import { assertConsistsOf, assertRefused } from "../support/steps/checks";
import { addresses, stacked } from "../support/steps/configs";
import { emptyHosts, onStacked, stackedCluster } from "../support/steps/situations";
import { stepsOf } from "../support/steps/steps";

describe("a worker with a new instance", () => {
    // The mocks have no state, so the components register only the step for a lost worker.
    const [ofLost] = stepsOf(stacked({ hosts: { w1: { lost: true } } }))("m1", "forget");
    const forget = {
        ...ofLost,
        input: async () => ({
            args: [],
            stdin: (await ofLost.input({})).stdin.replace(/^LOST_ADDRESS=.*/m, "REBUILT=yes"),
        }),
    };

    it("keeps its Node while the former kubelet runs", async () => {
        await assertRefused(await stackedCluster(), [forget], /kubelet of its node still runs.*a new name/s);
    });

    it("joins under its name with an empty disk", async () => {
        const cluster = await stackedCluster();
        cluster.switchOff("w1");
        cluster.restore({ w1: cluster.empty.w1 });
        await cluster.run(forget, ...onStacked("w1", "prepare", "maintain", "join"));
        assertConsistsOf(cluster, ["m1", "m2", "m3"], ["m1", "m2", "m3", "w1"]);
    });
});

describe("three new masters", () => {
    it("take the place of all three", async () => {
        const cluster = await stackedCluster();
        const names = ["e1", "e2", "e3"];
        const masters = stacked().masters.map((master, index) => ({
            ...master,
            name: names[index],
            host: addresses[names[index]],
        }));
        const onNew = stepsOf({ ...stacked(), masters });
        await cluster.run(...onStacked("m1", "grant-access"), ...names.flatMap((name) => onNew(name, "prepare")));
        await cluster.run(...onNew("e1", "grant-access"), ...names.flatMap((name) => onNew(name, "join")));
        await cluster.run(...["m3", "m2", "m1"].flatMap((name) => onStacked(name, "leave", "reset")));
        assertConsistsOf(cluster, names, [...names, "w1"]);
        assert.ok(!cluster.hadOutage);
    });
});

describe("a new host", () => {
    it("waits for cloud-init while that runs, but not for ever", async () => {
        const cluster = await emptyHosts();
        cluster.shell("w1", "install -D /etc/machine-id /run/cloud-init/status.json");
        assert.match(
            await cluster.run(...onStacked("w1", "prepare")),
            /waits until cloud-init.*still runs after 10 minutes/s,
        );
        cluster.shell("w1", "touch /run/cloud-init/result.json");
        assert.doesNotMatch(await cluster.run(...onStacked("w1", "prepare")), /cloud-init/);
    });
});
