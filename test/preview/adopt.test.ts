import { strict as assert } from "node:assert";
import { checkPlan } from "../../cli/checkPlan/checkPlan";
import { partsOf } from "../../cli/checkPlan/part";
import { readPlan } from "../../cli/checkPlan/plan";
import { operationsOf } from "../support/engine/stack";
import { StandInCluster } from "../support/engine/standInCluster";
import { told } from "../support/engine/told";
import { assertGolden } from "../support/golden";

describe("planned changes for an adopted cluster @long", function () {
    this.timeout(300_000);

    const managed = { adoption: "managed" };
    let cluster: StandInCluster;
    before(async () => {
        cluster = await StandInCluster.start("plan");
    });
    after(() => cluster?.remove());

    it("refuses 'adoption: managed' before the adoption", () => {
        declare(["m1", "m2"], "m1", managed);
        assert.match(cluster.stack.pulumi(["preview"]).output, /is for a cluster that this stack has adopted/);
    });

    it("plans an inspection and the steps of each host, but no new PKI", () => {
        declare(["m1", "m2"], "m1");
        assertGolden("plans/adopt.txt", told(cluster.stack.plan()));
    });

    it("plans no changes for the same configuration after the adoption", () => {
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("encrypts all keys in the state", () => {
        const state = cluster.stack.export();
        assert.match(state, /"ciphertext"/);
        assert.doesNotMatch(state, /PRIVATE KEY|client-key-data/);
    });

    it("refuses in CI to remove 'adopt: true', because that would replace the PKI", () => {
        declare(["m1", "m2"]);
        const [words, ...others] = judge();
        assert.match(words, /^the PKI loses .*plan-pki-source.*: no node, token or kubeconfig of the cluster would be/);
        assert.deepEqual(others, []);
    });

    it("removes the adopted master, and keeps the PKI", () => {
        declare(["m2", "m3"], "m2");
        const plan = cluster.stack.planFile();
        assertGolden("plans/drop-adopted.txt", told(operationsOf(plan)));
        assert.deepEqual(judge(plan), ["master plan-m1 leaves the cluster"]);
    });

    it("becomes managed with the same PKI, but not while a node joins, and does not go back", () => {
        const before = cluster.stack.output("kubeconfig");
        declare(["m1", "m2", "m3"], undefined, managed);
        assert.match(cluster.stack.pulumi(["preview"]).output, /cannot begin in the same run as the join of m3/);
        declare(["m1", "m2"], undefined, managed);
        assert.deepEqual(judge(), []);
        assert.match(cluster.stack.up("--target", "**-m1-host**").output, /Run 'pulumi up' without --target/);
        const earlier = cluster.hosts.stepsOn("127.0.0.11").length;
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.hosts.stepsOn("127.0.0.11").slice(earlier), ["prepare", "maintain", "follow-addons"]);
        assert.equal(cluster.stack.output("kubeconfig"), before);
        declare(["m1", "m2"], "m1");
        assert.match(cluster.stack.pulumi(["preview"]).output, /is managed, and there is no way back/);
    });

    it("passes CI in a rotation of the adopted CAs", () => {
        declare(["m1", "m2"], undefined, { ...managed, pki: { generation: 2 } });
        assert.match(judge().join(), /the PKI loses plan-pki-source/);
        declare(["m1", "m2"], undefined, { ...managed, pki: { rotate: "sign" } });
        cluster.stack.upOrThrow();
        declare(["m1", "m2"], undefined, { ...managed, pki: { generation: 2 } });
        assert.deepEqual(judge(), []);
    });

    /** Reasons for which CI refuses the plan. */
    function judge(plan = cluster.stack.planFile()): string[] {
        return checkPlan(partsOf(readPlan(plan).resources)).map(({ words }) => words);
    }

    function declare(names: string[], adopted?: string, changes = {}): void {
        const { masters, ...config } = cluster.config(changes, names);
        cluster.configure({
            ...config,
            masters: masters.map((master) => ({ ...master, ...(master.name === adopted ? { adopt: true } : {}) })),
        });
    }
});
