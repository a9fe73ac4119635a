import { strict as assert } from "node:assert";
import { checkPlan } from "../../cli/checkPlan/checkPlan";
import { partsOf } from "../../cli/checkPlan/part";
import { readPlan } from "../../cli/checkPlan/plan";
import type { ClusterConfig } from "../../config/schema/cluster";
import { operationsOf } from "../support/engine/stack";
import { StandInCluster } from "../support/engine/standInCluster";
import { told } from "../support/engine/told";
import { assertGolden } from "../support/golden";
import { expireSoon } from "../support/pki/memberCertificates";

describe("planned changes with external etcd @long", function () {
    this.timeout(300_000);

    let cluster: StandInCluster;
    before(async () => {
        cluster = await StandInCluster.start("plan");
        cluster.configure(configWith(["e1", "e2", "e3"]));
        cluster.stack.upOrThrow();
    });
    after(() => cluster?.remove());

    it("plans no changes if the members are listed in a different order", () => {
        cluster.configure(configWith(["e2", "e3", "e1"]));
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("changes no etcd member if masters are removed", () => {
        cluster.configure({ ...configWith(["e1", "e2", "e3"]), masters: cluster.config({}, ["m2"]).masters });
        assert.deepEqual(judge("masters-of-external-etcd"), [
            "master plan-m1 leaves the cluster",
            "master plan-m3 leaves the cluster",
        ]);
    });

    it("updates every API server if etcd members are added", () => {
        cluster.configure(configWith(["e1", "e2", "e3", "e4", "e5"]));
        assert.deepEqual(judge("grow-etcd"), []);
    });

    it("removes an etcd member after every API server is updated", () => {
        cluster.configure(configWith(["e2", "e3"]));
        assert.deepEqual(judge("shrink-etcd"), ["etcd member plan-e1 leaves the cluster"]);
    });

    it("removes a lost etcd member through a healthy one", () => {
        cluster.configure(configWith(["e1", "e2", "e3"], { lost: true }));
        assert.deepEqual(judge("lost-member"), [
            "etcd member plan-e1 is marked lost: another host removes it from the cluster",
        ]);
    });

    it("renews a member's certificates that expire soon, and changes nothing else", () => {
        cluster.configure(configWith(["e1", "e2", "e3"]));
        cluster.stack.import(expireSoon(cluster.stack.export(), "e2"));
        assert.deepEqual(judge("renew-certificates"), []);
    });

    /** Checks that the plan matches the golden file. Returns the reasons for which CI refuses it. */
    function judge(golden: string): string[] {
        const plan = cluster.stack.planFile();
        assertGolden(`plans/${golden}.txt`, told(operationsOf(plan)));
        return checkPlan(partsOf(readPlan(plan).resources)).map(({ words }) => words);
    }

    /** `particulars` are additional settings of e1. */
    function configWith(members: string[], particulars = {}): ClusterConfig {
        const { hostKey } = cluster.hosts;
        const hosts = members.map((name) => ({
            name,
            host: `127.0.0.${15 + Number(name.slice(1))}`,
            hostKey,
            ...(name === "e1" ? particulars : {}),
        }));
        return cluster.config({ etcd: { topology: "external", hosts } });
    }
});
