import { strict as assert } from "node:assert";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { firstDataFiles } from "../../components/hostFiles/firstData";
import { claimProblems } from "../../components/hostReport/claims";
import { parseAnswer } from "../../components/hostReport/hostAnswer";
import { planCluster } from "../../config/clusterPlan";
import { projectFolder } from "../../toolchain/projectState";
import { smallCluster } from "../support/configs/examples";
import { LoopbackControlPlane } from "../support/loopbackControlPlane";

describe("an API server with the first data of a restore", function () {
    this.timeout(300_000);

    let folder: string;
    let cluster: LoopbackControlPlane;

    before(async () => {
        folder = mkdtempSync(join(tmpdir(), "control-plane-"));
        cluster = new LoopbackControlPlane(folder);
        await cluster.start(["ttl"]);
    });
    after(async () => {
        await cluster?.stop();
        rmSync(folder, { recursive: true, force: true });
    });

    function create(kind: string, namespace: string, spec: object): Promise<string> {
        const file = join(folder, "object.json");
        writeFileSync(file, JSON.stringify({ apiVersion: "v1", kind, metadata: { name: "one", namespace }, spec }));
        return cluster.kubectl(`create --validate=false --filename=${file}`);
    }

    it("admits the pods of the network, and no others", async () => {
        const data = {
            snapshot: "one",
            store: {},
            snapshotKey: btoa("k".repeat(32)),
            networkAccounts: ["kube-public/agent"],
        };
        const { content } = firstDataFiles({ plan: planCluster(smallCluster()), ...data }).at(-1);
        for (const [, key, value] of content.matchAll(/^put (\S+) (.*)$/gm)) {
            const body = JSON.stringify({ key: btoa(key), value: btoa(value) });
            assert.ok((await fetch(`${cluster.etcd.members.etcd.clientUrl}/v3/kv/put`, { method: "POST", body })).ok);
        }
        await cluster.until("run shop --image=none --dry-run=server", /has not finished its restore/);
        const pod = (namespace, serviceAccountName) =>
            create("Pod", namespace, { serviceAccountName, containers: [{ name: "one", image: "none" }] });
        await assert.rejects(pod("default", "coredns"), /has not finished its restore/);
        await pod("kube-system", "coredns");
        await pod("kube-public", "agent");
    });

    it("tells status of a claim that has no StorageClass", async () => {
        const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
        await create("PersistentVolumeClaim", "default", spec);
        const template = join(projectFolder, "hosts/status/claims.template");
        const lines = await cluster.kubectl(
            `get pvc,pv,storageclasses,pods --all-namespaces --output=go-template-file=${template}`,
        );
        const [{ words }] = claimProblems(parseAnswer(lines), Date.now());
        assert.match(words, /the claim default\/one cannot be bound: it has no StorageClass/);
    });
});
