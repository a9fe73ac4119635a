import { strict as assert } from "node:assert";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { KubernetesObject } from "../../config/files/readManifest";
import { kubectlPath } from "../../toolchain/locate";
import { addonFiles } from "../support/addonFiles";
import { dataObjects, immutableObjects, job, writeChartWithData } from "../support/addonReleases";
import { type Run, TestStack } from "../support/engine/stack";
import { LoopbackControlPlane } from "../support/loopbackControlPlane";

const expiring = (release: number): KubernetesObject => job("expiring", release, { ttlSecondsAfterFinished: 0 });

/** The program has a transform for these. */
const transformed: KubernetesObject[] = [
    job("transformed", 1, { ttlSecondsAfterFinished: 0 }),
    {
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        metadata: { name: "transformed" },
        spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    },
];

const named = (kind: string, name: string): KubernetesObject => ({ apiVersion: "v1", kind, metadata: { name } });

const shop = (claim: string, password = "first secret"): object => ({
    name: "shop",
    chart: "./shop",
    namespace: "default",
    values: { claim, password },
});

describe("the next release of an add-on, with the engine and an API server", function () {
    this.timeout(400_000);
    this.bail(true);

    let folder: string;
    let cluster: LoopbackControlPlane;
    let stack: TestStack;
    before(async () => {
        folder = mkdtempSync(join(tmpdir(), "control-plane-"));
        cluster = new LoopbackControlPlane(folder);
        await cluster.start([
            "garbagecollector",
            "job",
            "ttl-after-finished",
            "deployment",
            "replicaset",
            "statefulset",
        ]);
        stack = new TestStack("addons", "test/support/addonsProgram");
        stack.paths = [dirname(kubectlPath())];
        stack.variables = { KUBECONFIG: cluster.kubeconfig, KUBECACHEDIR: join(folder, "cache"), AS_RELEASED: "1" };
        writeChartWithData(join(stack.programFolder, "shop"));
        writeFileSync(join(folder, "space.yaml"), JSON.stringify(named("Namespace", "space")));
        list(addonFiles(folder).kinds, { name: "space", manifest: join(folder, "space.yaml") }, shop("orders"));
        publish([...immutableObjects(1), ...dataObjects(1), expiring(1)]);
        stack.upOrThrow();
    });
    after(async () => {
        await cluster?.stop();
        stack?.remove();
        rmSync(folder, { recursive: true, force: true });
    });

    it("keeps what holds data when it leaves a manifest or a chart, and moves the user's claim to another provider", async () => {
        const data = [
            ...dataObjects(1),
            ...transformed.slice(1),
            ...["orders", "own"].map((name) => named("PersistentVolumeClaim", name)),
            ...["space", "looked-up"].map((name) => named("Namespace", name)),
            named("CustomResourceDefinition", "samples.example.com"),
        ];
        const before = await uids(data);
        stack.variables.AS_RELEASED = "";
        publish([...immutableObjects(1), expiring(1)], transformed.slice(0, 1));
        list(shop("orders", "second secret"));
        const { output } = stack.upOrThrow();
        assert.deepEqual(await uids(data), before);
        for (const deleted of [
            "persistentvolumeclaim (claim transformed|transformed claim) --namespace default",
            "persistentvolume volume",
            "statefulset database --namespace default",
            "namespace space",
            "namespace looked-up",
            "customresourcedefinition samples.example.com",
        ]) {
            assert.match(output, new RegExp(`kubectl delete ${deleted}$`, "m"));
        }
        assert.doesNotMatch(output, /replace|second secret/);
        assert.doesNotMatch(await cluster.kubectl("get pvc/orders namespace/looked-up -o yaml"), /keep|kept/);
        const { resources } = JSON.parse(stack.export()).deployment;
        assert.match(resources.find(({ urn }: { urn: string }) => urn.endsWith("::own")).provider, /-workloads::/);
        assert.doesNotMatch(stack.pulumiOrThrow(["preview", "--expect-no-changes"]).output, /kubectl delete/);
    });

    it("is refused if Helm would delete a claim, until the user has deleted it", async () => {
        publish([...immutableObjects(1), ...dataObjects(1), expiring(1)]);
        const claim = [named("PersistentVolumeClaim", "orders")];
        const before = await uids(claim);
        for (const [addon, action] of [
            [shop("renamed"), "Upgrading"],
            [{ ...shop("orders"), namespace: "space" }, "Uninstalling"],
        ] as const) {
            list(addon);
            const { status, output } = stack.up();
            assert.notEqual(status, 0);
            assert.match(output, new RegExp(`${action} the chart shop .* would delete the \\w+ default/orders,`));
            assert.deepEqual(await uids(claim), before);
        }
        await cluster.kubectl("delete persistentvolumeclaim orders --namespace default --wait=false");
        list();
        stack.upOrThrow();
        assert.equal(await cluster.kubectl("get secret shop --ignore-not-found"), "");
    });

    it("is refused if it would replace objects that hold data, and keeps one that the user has restored", async () => {
        const [claim, ...others] = dataObjects(2);
        await cluster.kubectl('patch pvc claim --type merge --patch {"metadata":{"finalizers":null}}');
        await cluster.kubectl("delete pvc claim");
        writeFileSync(join(folder, "claim.json"), JSON.stringify(claim));
        await cluster.kubectl(`create --filename ${folder}/claim.json`);
        const before = await uids(dataObjects(1));
        publish([...immutableObjects(1), ...dataObjects(2), expiring(1)]);
        const { status, output } = stack.up("--continue-on-error");
        assert.notEqual(status, 0);
        for (const { kind, metadata } of others) {
            assert.match(output, new RegExp(`${kind} (default/)?${metadata.name}\\b.*'kubectl delete `));
        }
        assert.match(output, /default\/claim has been created again.*'pulumi refresh'/);
        assert.doesNotMatch(output, /kubectl delete persistentvolumeclaim|Claim default\/transformed/);
        assert.deepEqual(await uids(dataObjects(1)), before);
    });

    it("does not run a Job again that has finished and gone", async () => {
        const pods = "get pods --selector job-name=expiring --output name";
        await cluster.until(pods, /pod/);
        const pod = (await cluster.kubectl(pods)).trim();
        await cluster.kubectl(`patch ${pod} --subresource status --patch {"status":{"phase":"Succeeded"}}`);
        await cluster.until("get job expiring --ignore-not-found", /^$/);
        publish([...immutableObjects(1), dataObjects(2)[0], ...dataObjects(1).slice(1), expiring(1)]);
        stack.pulumiOrThrow(["refresh", "--yes", "--skip-preview"]);
        // The restored claim only gets its annotation back.
        const { output } = stack.pulumiOrThrow(["preview"]);
        assert.match(output, /claim-claim update \[diff: ~metadata\].*Resources:\s+~ 1 to update\s+\d+ unchanged/s);
        assert.match(await cluster.kubectl("get job transformed --output json"), /mirror\/pause/);
    });

    it("replaces the other objects in one run, and one with data that the user has deleted", async () => {
        const [claim, volume] = [dataObjects(2)[0], dataObjects(1)[1]];
        const kept = [claim, volume].map((one) => ({ ...one, metadata: { ...one.metadata, labels: { new: "yes" } } }));
        const replaced = [...immutableObjects(2), dataObjects(2)[2]];
        const withData = [...kept, ...transformed, { ...claim, metadata: { name: "data-database-0" } }];
        const [before, data] = [await uids(replaced), await uids(withData)];
        publish([...replaced, ...kept, expiring(2)]);
        assert.match(stack.pulumiOrThrow(["preview"]).output, /Replacing the StatefulSet default\/database can delete/);
        await cluster.kubectl("delete statefulset database --cascade=orphan");
        const { status, output } = await upWithKubelet();
        assert.equal(status, 0, output);
        assert.deepEqual(
            (await uids(replaced)).filter((one) => before.includes(one)),
            [],
        );
        assert.deepEqual(await uids(withData), data);
        assert.match(await cluster.kubectl("get job expiring --output json"), /expiring-2/);
        stack.pulumiOrThrow(["preview", "--expect-no-changes"]);
    });

    it("is refused if fewer replicas would delete claims, until the user has scaled the StatefulSet", async () => {
        const publishWith = (replicas: number) => {
            const set = dataObjects(2)[2];
            const spec = { ...set.spec, replicas, persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" } };
            publish([...immutableObjects(2), { ...set, spec }, expiring(2)]);
        };
        publishWith(2);
        stack.upOrThrow();
        publishWith(1);
        assert.match(stack.up().output, /default\/database is not changed, .* the claims of database-1\./);
        assert.equal(await cluster.kubectl("get statefulset database --output jsonpath={.spec.replicas}"), "2");
        await cluster.kubectl("scale statefulset database --replicas 1");
        stack.upOrThrow();
    });

    it("leaves a stack that is destroyed without its program, or a kubelet", () => {
        rmSync(join(stack.programFolder, "app.yaml"));
        assert.match(
            stack.pulumiOrThrow(["destroy", "--yes", "--skip-preview", "--non-interactive"]).output,
            /\d+ deleted/,
        );
    });

    function list(...addons: object[]): void {
        writeFileSync(join(stack.programFolder, "others.json"), JSON.stringify(addons));
    }

    function publish(objects: KubernetesObject[], others = transformed): void {
        const items = [...objects, ...others];
        writeFileSync(join(stack.programFolder, "app.yaml"), JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    }

    /** Fails if an object is missing. One that is being deleted has the time of that after its uid. */
    async function uids(objects: KubernetesObject[]): Promise<string[]> {
        const names = objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`).join(" ");
        const columns = "K:.kind,U:.metadata.uid,D:.metadata.deletionTimestamp";
        const listed = await cluster.kubectl(`get ${names} --no-headers --output custom-columns=${columns}`);
        const lines = listed.trim().replace(/ +/g, " ").split("\n");
        assert.deepEqual(
            lines.filter((line) => !line.endsWith("<none>")),
            [],
        );
        return lines;
    }

    /** A kubelet removes a deleted pod when its containers have ended. Source: pkg/kubelet/status/status_manager.go, syncPod */
    async function upWithKubelet(): Promise<Run> {
        let run: Run | undefined;
        let said = "";
        const ended = stack.upWatched((output) => {
            said = output;
        });
        void ended.then((result) => {
            run = result;
        });
        for (let round = 0; !run; round++) {
            assert.ok(round < 80, `The run does not end:\n${said}`);
            const pods = await cluster.kubectl("get pods --no-headers");
            const ending = pods.match(/^\S+(?=.* Terminating )/gm);
            await sleep(3000);
            if (ending) {
                await cluster.kubectl(`delete pods ${ending.join(" ")} --force --ignore-not-found --wait=false`);
            }
        }
        return run;
    }
});
