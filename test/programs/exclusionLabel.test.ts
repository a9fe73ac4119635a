import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { restoreNode } from "../../cli/repair/nodes";
import { allowExternalTraffic, excludeExternalTraffic } from "../../components/cluster/work/externalTraffic";
import { placesOf } from "../../components/hostFiles/places";
import { parseAnswer } from "../../components/hostReport/hostAnswer";
import { nodeDifferences } from "../../components/hostReport/nodeDifferences";
import { AnyMaster } from "../../components/ssh/anyMaster";
import { planCluster } from "../../config/clusterPlan";
import { kubectlPath } from "../../toolchain/locate";
import { projectFolder } from "../../toolchain/projectState";
import { smallCluster } from "../support/configs/examples";
import { LoopbackControlPlane } from "../support/loopbackControlPlane";

const label = "node.kubernetes.io/exclude-from-external-load-balancers";
const all = ["m1", "m2", "m3"];

describe("the label that keeps load balancers from masters, with an API server", function () {
    this.timeout(300_000);

    let folder: string;
    let cluster: LoopbackControlPlane;
    const anyMaster = new AnyMaster(all, undefined);
    anyMaster.shell = async (script, input) => {
        const PATH = `${dirname(kubectlPath())}:${process.env.PATH}`;
        const env = { PATH, KUBECONFIG: cluster.kubeconfig, HOME: folder };
        return execFileSync("sh", ["-c", script], { env, input, encoding: "utf8" });
    };

    before(async () => {
        folder = mkdtempSync(join(tmpdir(), "control-plane-"));
        cluster = new LoopbackControlPlane(folder);
        await cluster.start(["ttl"]);
    });
    beforeEach(async () => {
        await cluster.kubectl("delete nodes --all");
        for (const name of all) {
            await markNewNode(name);
        }
    });
    after(async () => {
        await cluster?.stop();
        rmSync(folder, { recursive: true, force: true });
    });

    it("leaves the masters that take pods, and returns as kubeadm's own", async () => {
        const plan = planWith({ taints: [] }, { taints: [] }, {});
        await allowExternalTraffic({ plan, anyMaster }, ["m1", "m3"]);
        assert.equal(await labelled(), "m2 m3");
        await excludeExternalTraffic(anyMaster, ["m1"]);
        assert.equal(await labelled(), "m1 m2 m3");
        await allowExternalTraffic({ plan, anyMaster }, all);
        assert.equal(await labelled(), "m3");
    });

    it("stays if the user has set it, in the stack file or with kubectl", async () => {
        const plan = planWith({ taints: [], labels: { [label]: "" } }, { taints: [] }, { taints: [] });
        await cluster.kubectl(`label node m2 --overwrite ${label}=true`);
        await cluster.kubectl(`label node m3 ${label}-`);
        await cluster.kubectl(`label node m3 ${label}=`);
        await excludeExternalTraffic(anyMaster, all);
        await allowExternalTraffic({ plan, anyMaster }, all);
        await repair(plan);
        assert.equal(await labelled(), "m1 m2 m3");
    });

    it("is found by status, and removed by repair", async () => {
        await repair(planWith({ taints: [] }, {}, { taints: [{ key: "a", effect: "PreferNoSchedule" }] }));
        assert.equal(await labelled(), "m2");
    });

    function planWith(...entries: object[]) {
        const masters = smallCluster().masters.map((master, index) => ({ ...master, ...entries[index] }));
        return planCluster(smallCluster({ masters, workers: [] }));
    }

    function labelled(): Promise<string> {
        return cluster.kubectl(`get nodes --selector ${label} --output jsonpath={.items[*].metadata.name}`);
    }

    async function repair(plan): Promise<void> {
        const template = join(projectFolder, "hosts/status/nodes.template");
        for (const node of parseAnswer(await cluster.kubectl(`get nodes --output go-template-file=${template}`))
            .nodes) {
            const details = nodeDifferences(node, placesOf(plan).find(({ name }) => name === node.name).node);
            await restoreNode({ name: node.name, node: { details } }, undefined, anyMaster);
        }
    }

    /** Source: kubeadm, app/phases/markcontrolplane. test/cluster/threeMachines.test.ts has the real one. */
    async function markNewNode(name: string): Promise<void> {
        const metadata = { name, labels: { "kubernetes.io/hostname": name } };
        await anyMaster.kubectl("create --filename -", JSON.stringify({ apiVersion: "v1", kind: "Node", metadata }));
        await cluster.kubectl(
            `label node ${name} --field-manager kubeadm node-role.kubernetes.io/control-plane= ${label}=`,
        );
    }
});
