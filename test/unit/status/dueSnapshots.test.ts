import { strict as assert } from "node:assert";
import type { HostStatus } from "../../../components/hostReport/clusterStatus";
import { dueSnapshots } from "../../../components/hostReport/dueSnapshots";

describe("snapshots at the end of a run", () => {
    const due = (...members: (object | undefined)[]) =>
        dueSnapshots({ hosts: members.map((etcd, index) => ({ name: `m${index + 1}`, etcd }) as HostStatus) });
    const current = { hasLeader: true };

    it("are not taken while the last ones can be restored", () => assert.deepEqual(due(current, undefined), []));

    it("are taken on each member with a quorum if one needs it, and stored once", () => {
        assert.deepEqual(due({ hasLeader: false }, current, { ...current, needsSnapshot: true }, undefined), [
            { host: "m2", stores: true },
            { host: "m3", stores: false },
        ]);
    });
});
