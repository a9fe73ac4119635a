import { strict as assert } from "node:assert";
import { members, withExternalEtcd } from "../support/lab/externalEtcd";
import { cluster, describePart } from "../support/lab/parts";
import { countReboots, offerPatches, patchedVersions, versionsOn } from "../support/lab/patches";

describePart("patches with the plugin", withExternalEtcd(["m2", "w1"]), () => {
    it("reach all hosts, and reboot those with a new kernel once", async () => {
        const hosts = ["m2", "w1", ...members];
        const reboots = await countReboots(cluster.lab, hosts);
        await Promise.all(
            ["lb", ...hosts].map((host) => offerPatches(cluster.lab, host, { kernel: host.endsWith("1") })),
        );
        cluster.up({ maintenance: { generation: 1 } });
        assert.deepEqual(await reboots(), { m2: 0, w1: 1, e1: 1, e2: 0, e3: 0 });
        for (const host of hosts) {
            assert.equal(await versionsOn(cluster.lab, host), patchedVersions, host);
        }
        await cluster.isSettled();
    });
});
