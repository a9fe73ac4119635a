import { strict as assert } from "node:assert";
import { differences } from "../../faults/leftovers";
import { dependsOnHistory, operations } from "../../faults/operations";

describe("files after a repaired fault", () => {
    const until = "/etc/kubeadm-ha/certificates-until";
    const lastUpgrade = "/var/lib/kubeadm-ha/last-upgrade";
    const snapshot = "/var/lib/kubeadm-ha/snapshots/before-1.37.2.db";
    const regular = "/var/lib/kubeadm-ha/snapshots/2026-01-02T03-04-05Z.db";
    const created = { m2: [until], w1: [] };
    const upgraded = { m2: [until, lastUpgrade, snapshot], w1: [until, lastUpgrade] };
    const ignoredIn = (name: string) => {
        const [operation] = operations.filter((one) => one.name === name);
        return dependsOnHistory(operation, operation.start);
    };

    it("may differ by those of an earlier upgrade, of this cluster or the recorded one", () => {
        assert.deepEqual(differences(created, upgraded, ignoredIn("replace")), []);
        assert.deepEqual(differences(upgraded, created, ignoredIn("shrink")), []);
    });

    it("include those that the operation itself adds", () => {
        assert.equal(differences(upgraded, created, ignoredIn("upgrade")).length, 4);
        assert.deepEqual(differences(upgraded, created, ignoredIn("change settings")), [`w1: ${until} is missing`]);
    });

    it("may differ by a master's record of an earlier change of settings", () => {
        const changed = { m2: [until, "/var/lib/kubeadm-ha/settings-applied"], w1: [] };
        assert.deepEqual(differences(created, changed, ignoredIn("replace")), []);
        assert.deepEqual(differences(changed, created, ignoredIn("shrink")), []);
        assert.equal(differences(changed, created, ignoredIn("change settings")).length, 1);
    });

    it("may include copies of files that a person could have edited after the fault, but only in the cluster", () => {
        const copy = "/var/lib/kubeadm-ha/settings-edited/var/lib/kubelet/config.yaml.e4be271d";
        assert.deepEqual(differences(created, { m2: [until, copy], w1: [copy] }, ignoredIn("upgrade")), []);
        assert.equal(differences({ m1: [] }, { m1: [copy] }, ignoredIn("shrink")).length, 1);
        assert.equal(differences(created, { w1: [`${copy}.tmp`] }, ignoredIn("upgrade")).length, 1);
    });

    it("may include a master's regular snapshots", () => {
        assert.deepEqual(differences(created, { m2: [until, regular] }, ignoredIn("upgrade")), []);
    });

    it("include no snapshot and no marker on a host that has left", () => {
        assert.equal(differences({ m1: [] }, { m1: [lastUpgrade, snapshot, regular] }, ignoredIn("shrink")).length, 3);
    });

    it("may not differ in any other way", () => {
        assert.deepEqual(differences(created, { m2: [`${lastUpgrade}.tmp`, `${snapshot}.part`] }, ignoredIn("grow")), [
            `m2: ${lastUpgrade}.tmp is left over`,
            `m2: ${snapshot}.part is left over`,
            `m2: ${until} is missing`,
        ]);
    });
});
