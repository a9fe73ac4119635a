import { strict as assert } from "node:assert";
import { mock } from "node:test";
import type * as pulumi from "@pulumi/pulumi";
import { withoutCluster } from "../../../cli/recover/withoutNodes";
import { dataGuard, guardedFields } from "../../../components/addons/dataGuard";
import { LiveObject } from "../../../components/addons/liveObject";
import type { AddonResource } from "../../../components/addons/ownership";
import { replacementOptions } from "../../../components/addons/replacement";
import { addonsType, clusterType, manifestType } from "../../../components/pulumi/clusterTypes";
import type { AnyMaster } from "../../../components/ssh/anyMaster";
import type { KubernetesObject } from "../../../config/files/readManifest";
import { dataObjects, immutableObjects, job } from "../../support/addonReleases";
import { type AddonsRun, registerAddons } from "../../support/engine/registerAddons";
import { userFiles } from "../../support/userFiles";

const withSpec = (object: KubernetesObject, spec: object): KubernetesObject => ({
    ...object,
    spec: { ...(object.spec as object), ...spec },
});

const inState = (applied: KubernetesObject, live = applied): AddonResource => ({
    urn: "",
    type: "",
    name: "",
    outputs: { ...live, __inputs: applied },
});

/** Answers each command with the next of these objects, and then with none. For stdin, kubectl 1.37 prints a List. */
function masterWith(...objects: object[]): AnyMaster & { commands: string[] } {
    const commands: string[] = [];
    const kubectl = async (args: string): Promise<string> => {
        const object = objects[commands.push(args) - 1];
        return object ? JSON.stringify({ kind: "List", items: [object] }, null, 4) : "";
    };
    return { kubectl, commands } as unknown as AnyMaster & { commands: string[] };
}

describe("the next release of a manifest", () => {
    const write = userFiles();
    const register = (
        items: KubernetesObject[],
        last?: AddonsRun,
        name = "app",
        transformations: pulumi.ResourceTransformation[] = [],
    ): Promise<AddonsRun> => {
        const manifest = write(JSON.stringify({ apiVersion: "v1", kind: "List", items }), "app.yaml");
        return registerAddons([{ name, manifest }], last?.state, masterWith(), transformations);
    };
    const optionsOf = (object: KubernetesObject, former: AddonResource): pulumi.CustomResourceOptions =>
        replacementOptions(object, former, masterWith(), undefined as never);
    const setting =
        (kind: string, spec: object): pulumi.ResourceTransformation =>
        ({ type, props, opts }) =>
            type.endsWith(`v1:${kind}`) ? { props: withSpec(props as KubernetesObject, spec), opts } : undefined;

    it("replaces each object whose immutable field changes, after the old one has gone", () => {
        for (const [index, old] of immutableObjects(1).entries()) {
            assert.deepEqual(optionsOf(old, inState(old)), {});
            const { deleteBeforeReplace, hooks } = optionsOf(immutableObjects(2)[index], inState(old));
            // The plugin replaces a ConfigMap, and waits for its deletion.
            assert.equal(Boolean(deleteBeforeReplace && hooks?.beforeCreate), old.kind !== "ConfigMap", old.kind);
        }
    });

    it("waits only for an object that is being deleted", async () => {
        const old = job("a", 1);
        const ending = { ...old, metadata: { ...old.metadata, deletionTimestamp: "2026-01-01T00:00:00Z" } };
        for (const [master, questions] of [
            [masterWith(ending), 2],
            [masterWith(old), 1],
        ] as const) {
            await new LiveObject(job("a", 2), master).awaitDeletion(undefined as never);
            assert.deepEqual(
                master.commands.map((command) => command.split(" ")[0]),
                Array(questions).fill("get"),
            );
        }
    });

    describe("with a Job that deletes itself", () => {
        const expiring = job("a", 1, { ttlSecondsAfterFinished: 0 });
        const jobIn = ({ state }: AddonsRun): AddonResource | undefined =>
            state.find(({ type }) => type === "kubernetes:batch/v1:Job");
        const refreshed = (run: AddonsRun): AddonsRun => ({
            ...run,
            state: run.state.filter((one) => one !== jobIn(run)),
        });

        it("leaves it to the plugin, with the user's transforms and without a hook", async () => {
            const run = await register([expiring], undefined, "app", [setting("Job", { backoffLimit: 9 })]);
            assert.deepEqual(jobIn(run)?.outputs.spec, withSpec(expiring, { backoffLimit: 9 }).spec);
            assert.deepEqual(
                [...run.options.values()].filter(({ hooks }) => hooks),
                [],
            );
        });

        it("does not start it again after a refresh, also if the add-on is renamed, until it changes", async () => {
            const second = await register([expiring], refreshed(await register([expiring])));
            const third = await register([expiring], second, "renamed");
            assert.deepEqual([jobIn(second), jobIn(third)], [undefined, undefined]);
            assert.ok(jobIn(await register([withSpec(expiring, { backoffLimit: 1 })], third, "renamed")));
        });

        it("misses no change of a transform", async () => {
            const first = await register([expiring], undefined, "app", [setting("Job", { backoffLimit: 1 })]);
            assert.ok(
                jobIn(await register([expiring], refreshed(first), "app", [setting("Job", { backoffLimit: 2 })])),
            );
        });

        it("keeps its resource while the state has it, and replaces it for any change", async () => {
            assert.ok(jobIn(await register([expiring], await register([expiring]))));
            assert.deepEqual(optionsOf(expiring, inState(expiring)).replaceOnChanges, ["*"]);
        });

        it("runs it again in a cluster that is created anew", () => {
            const types = [clusterType, addonsType, manifestType];
            const urns = types.map(
                (_, depth) => `urn:pulumi:s::p::${types.slice(0, depth + 1).join("$")}::c${"-x".repeat(depth)}`,
            );
            const resources = urns.map((urn, depth) => ({ urn, type: types[depth], parent: urns[depth - 1] }));
            const { deployment } = JSON.parse(withoutCluster(JSON.stringify({ deployment: { resources } }), "c"));
            assert.equal(deployment.resources.at(-1).type, addonsType);
        });
    });

    describe("with objects that hold data", () => {
        const [claim, , database] = dataObjects(1);
        const [nextClaim, , nextDatabase] = dataObjects(2);

        const guardOf = (object: KubernetesObject, former: AddonResource, master: AnyMaster) =>
            dataGuard(object, former, async () => master);
        /** What the run says if the engine decides to replace the object. */
        const refusalOf = async (
            object: KubernetesObject,
            former: AddonResource,
            master: AnyMaster,
            newInputs = object,
        ) => {
            const guard = await guardOf(object, former, master);
            assert.equal(guard?.deleteBeforeReplace, false);
            const hook = guard.hooks?.beforeCreate?.[0] as (args: object) => Promise<void>;
            return hook({ newInputs }).then(
                () => "",
                ({ message }: Error) => message,
            );
        };
        const withMetadata = (object: KubernetesObject, metadata: object): KubernetesObject => ({
            ...object,
            metadata: { ...object.metadata, ...metadata },
        });
        before(() => register([claim])); // for the mocks

        it("is refused while they exist, or no master can tell", async () => {
            for (const [index, old] of dataObjects(1).entries()) {
                const next = dataObjects(2)[index];
                assert.match(await refusalOf(next, inState(old), masterWith(old)), /change spec\..*'kubectl delete /);
                assert.equal(await guardOf(next, inState(old), masterWith()), undefined);
            }
            const silent = { kubectl: () => Promise.reject(new Error("m1: timeout")) } as unknown as AnyMaster;
            assert.match(await refusalOf(nextClaim, inState(claim), silent), /no master can tell.*m1: timeout/);
        });

        it("asks no master about an unchanged one, unless the engine creates it", async () => {
            const master = masterWith();
            await guardOf(claim, inState(claim), master);
            assert.deepEqual(master.commands, []);
            assert.match(await refusalOf(claim, inState(claim), masterWith(claim)), /is not replaced/);
            assert.equal(await refusalOf(claim, inState(claim), masterWith()), "");
        });

        it("follows the policy that a StatefulSet has in the cluster", async () => {
            const retaining = withSpec(database, { persistentVolumeClaimRetentionPolicy: { whenDeleted: "Retain" } });
            assert.equal(await guardOf(nextDatabase, inState(database), masterWith(retaining)), undefined);
            assert.match(await refusalOf(nextDatabase, inState(retaining), masterWith(database)), /orphan/);
        });

        it("says nothing about a value that a transform has always set, and refuses a new one", async () => {
            const [plain, fast] = [withSpec(claim, { storageClassName: undefined }), { storageClassName: "fast" }];
            const transforms = [setting("PersistentVolumeClaim", fast)];
            const first = await register([plain], undefined, "app", transforms);
            const warn = mock.method(console, "warn");
            await register([plain], first, "app", transforms).finally(() => warn.mock.restore());
            assert.deepEqual(
                warn.mock.calls.flatMap((call) => call.arguments),
                [],
            );
            const refusal = await refusalOf(plain, inState(plain), masterWith(plain), withSpec(plain, fast));
            assert.match(refusal, /to change spec.storageClassName,/);
        });

        it("keeps one that the user or an interrupted run has created again", async () => {
            const [former, restored] = [
                inState(withMetadata(claim, { uid: "1" })),
                withMetadata(nextClaim, { uid: "2" }),
            ];
            const { ignoreChanges } = (await guardOf(nextClaim, former, masterWith(restored))) ?? {};
            assert.ok(ignoreChanges?.includes("spec.storageClassName"));
            assert.doesNotMatch(await refusalOf(nextClaim, former, masterWith(restored)), /kubectl delete|^$/);
            const ofRun = withMetadata(restored, { annotations: { "pulumi.com/skipAwait": "true" } });
            assert.deepEqual(await guardOf(nextClaim, former, masterWith(ofRun)), { ignoreChanges });
        });

        it("takes nothing for a change that the plugin or the API server has rewritten", () => {
            const template = (storage: unknown) => ({
                volumeClaimTemplates: [{ spec: { resources: { requests: { storage } } } }],
            });
            const isIgnored = (wanted: object, applied: string) =>
                guardedFields(withSpec(database, wanted), inState(withSpec(database, template(applied)))).includes(
                    "spec.volumeClaimTemplates[*]",
                );
            assert.ok(isIgnored(template("0.5Gi"), "512Mi") && isIgnored(template(1000), "1k"));
            assert.ok(!isIgnored(template("1G"), "1Gi") && !isIgnored({ volumeClaimTemplates: [] }, "1Gi"));
            const bound = inState(claim, withSpec(claim, { volumeName: "pv-1", volumeMode: "Filesystem" }));
            const unbound = withSpec(claim, { volumeName: "" });
            assert.deepEqual(guardedFields(unbound, bound), [
                "spec.accessModes[*]",
                "spec.storageClassName",
                "spec.volumeName",
            ]);
        });
    });
});
