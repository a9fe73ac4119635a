import { strict as assert } from "node:assert";
import { join } from "node:path";
import { checkPlan } from "../../cli/checkPlan/checkPlan";
import { partsOf } from "../../cli/checkPlan/part";
import { readPlan } from "../../cli/checkPlan/plan";
import { StandInCluster } from "../support/engine/standInCluster";
import { told } from "../support/engine/told";
import { assertGolden } from "../support/golden";
import { UserCas } from "../support/pki/userCas";

describe("planned changes", function () {
    this.timeout(300_000);

    let cluster: StandInCluster;
    before(async () => {
        cluster = await StandInCluster.start("plan");
    });
    after(() => cluster?.remove());

    it("creates all resources of a new cluster, including flannel and node labels", () => {
        const config = cluster.config({ network: { cni: "flannel" } });
        cluster.configure({
            ...config,
            workers: config.workers?.map((worker) => ({ ...worker, labels: { "example.com/disk": "ssd" } })),
        });
        assertGolden("plans/create.txt", told(cluster.stack.plan()));
    });

    describe("for an existing cluster", () => {
        before(() => {
            cluster.configure(cluster.config());
            cluster.stack.upOrThrow();
        });

        it("encrypts all secrets in the state", () => {
            const state = cluster.stack.export();
            assert.match(state, /"ciphertext"/);
            assert.doesNotMatch(state, /PRIVATE KEY|client-key-data/);
        });

        it("plans no changes if the masters are listed in a different order", () => {
            cluster.configure(cluster.config({}, ["m3", "m1", "m2"]));
            assert.deepEqual(cluster.stack.plan(), []);
        });

        it("records a new initMaster for an existing cluster, and initializes nothing again", () => {
            cluster.configure(cluster.config({ initMaster: "m2" }));
            assert.equal(
                told(cluster.stack.plan()),
                [
                    "replace pulumi:index:Stash plan-init-host input",
                    "update kubeadm-ha:index:HostStep plan-lb-first-back-end",
                    "update kubeadm-ha:index:HostStep plan-m1-host",
                    "update kubeadm-ha:index:HostStep plan-m2-host",
                    "update kubeadm-ha:index:HostStep plan-m3-host",
                    "update pulumi:index:Stash plan-changes input",
                    "update pulumi:index:Stash plan-changes-ended input",
                    "",
                ].join("\n"),
            );
        });

        it("refuses in CI to switch to user-provided CAs", () => {
            const external = new UserCas(join(cluster.stack.folder, "cas")).config;
            cluster.configure(cluster.config({ pki: { external } }));
            const findings = checkPlan(partsOf(readPlan(cluster.stack.planFile()).resources));
            assert.match(findings[0].words, /^the PKI loses .*plan-pki-kubernetes-ca/);
        });

        it("plans no changes if the stack is renamed", () => {
            cluster.configure(cluster.config());
            cluster.stack.rename("renamed");
            assert.deepEqual(cluster.stack.plan(), []);
            cluster.stack.rename("plan");
        });

        it("deletes no master with 'pulumi destroy --target' for a worker and its dependents", () => {
            const urn = /urn:[^"]*::plan-w1-host/.exec(cluster.stack.export())?.[0] as string;
            const options = ["--run-program", "--target", urn, "--target-dependents", "--preview-only"];
            const { output } = cluster.stack.pulumi(["destroy", ...options, "--non-interactive", "--color", "never"]);
            const deleted = [...output.matchAll(/ - +\S+:\S+ (\S+) delete/g)].map(([, name]) => name);
            assert.deepEqual(
                [...new Set(deleted)].sort(),
                ["plan-deletion-guard", "plan-w1-host", "plan-w1-join", "plan-w1-node"],
                output,
            );
        });
    });
});
