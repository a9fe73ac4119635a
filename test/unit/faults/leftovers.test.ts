import { strict as assert } from "node:assert";
import { differences } from "../../faults/leftovers";
import { dependsOnHistory, operations } from "../../faults/operations";

describe("files after a repaired fault", () => {
    const until = "/etc/kubeadm-ha/certificates-until";
    const lastUpgrade = "/var/lib/kubeadm-ha/last-upgrade";
    const snapshot = "/var/lib/kubeadm-ha/snapshots/before-1.37.2.db";
    const created = { m1: [until], w1: [] };
    const upgraded = { m1: [until, lastUpgrade, snapshot], w1: [until, lastUpgrade] };
    const ignoredIn = (name: string) => dependsOnHistory(operations.filter((one) => one.name === name)[0]);

    it("may differ by those of an earlier upgrade, of this cluster or the recorded one", () => {
        assert.deepEqual(differences(created, upgraded, ignoredIn("replace")), []);
        assert.deepEqual(differences(upgraded, created, ignoredIn("shrink")), []);
    });

    it("include those that the operation itself adds", () => {
        assert.equal(differences(upgraded, created, ignoredIn("upgrade")).length, 4);
        assert.deepEqual(differences(upgraded, created, ignoredIn("change settings")), [`w1: ${until} is missing`]);
    });

    it("may not differ in any other way", () => {
        assert.deepEqual(differences(created, { m1: [`${lastUpgrade}.tmp`, `${snapshot}.part`] }, ignoredIn("grow")), [
            `m1: ${lastUpgrade}.tmp is left over`,
            `m1: ${snapshot}.part is left over`,
            `m1: ${until} is missing`,
        ]);
    });
});
