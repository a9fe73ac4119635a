import { strict as assert } from "node:assert";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { checkUninstall } from "../../../components/addons/uninstallGuard";
import type { AnyMaster } from "../../../components/ssh/anyMaster";
import { addonFiles } from "../../support/addonFiles";
import { type AddonsRun, registerAddons } from "../../support/engine/registerAddons";
import { userFiles } from "../../support/userFiles";

const namespace = (name: string): string => `{ apiVersion: v1, kind: Namespace, metadata: { name: ${name} } }`;
const crdType = "CustomResourceDefinition.apiextensions.k8s.io/apiextensions.k8s.io/v1";

describe("removing an add-on", () => {
    const write = userFiles();
    const manifest = (name: string, ...objects: string[]) => ({
        name,
        manifest: write(objects.join("\n---\n"), `${name}.yaml`),
    });
    /** The resources that stay in the state as they are, and that no later run deletes from the cluster. */
    const kept = ({ options }: AddonsRun): string[] =>
        [...options].filter(([, one]) => one.retainOnDelete && one.ignoreChanges?.includes("*")).map(([name]) => name);
    const crd = "listed-kinds-customresourcedefinition-samples.example.com";
    let folder: string;
    let files: ReturnType<typeof addonFiles>;
    before(() => {
        folder = mkdtempSync(join(tmpdir(), "addons-"));
        files = addonFiles(folder);
    });
    after(() => rmSync(folder, { recursive: true }));

    it("keeps the Namespace of a chart, and no other", async () => {
        const labels = manifest("labels", namespace("greeting"), namespace("unused"));
        const { state } = await registerAddons([labels, files.greeting]);
        const name = "listed-labels-namespace-greeting";
        const removal = await registerAddons([files.greeting], state);
        assert.deepEqual(kept(removal), [name]);
        assert.deepEqual(removal.options.get(name)?.aliases, [state.find((one) => one.name === name)?.urn]);
        assert.deepEqual(kept(await registerAddons([files.greeting], removal.state)), [name]);
        assert.deepEqual(kept(await registerAddons([labels, files.greeting], removal.state)), []);
        assert.deepEqual(kept(await registerAddons([], state)), []);
    });

    it("keeps a Namespace that is dropped from a manifest whose objects are in it", async () => {
        const claim = "{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: a, namespace: data } }";
        const { state } = await registerAddons([manifest("app", namespace("data"), claim)]);
        assert.deepEqual(kept(await registerAddons([manifest("app", claim)], state)), ["listed-app-namespace-data"]);
    });

    it("keeps a CRD whose objects a manifest has", async () => {
        const { state } = await registerAddons([files.kinds, files.sample]);
        assert.deepEqual(kept(await registerAddons([files.sample], state)), [crd]);
        const other = manifest("other", "{ apiVersion: example.com/v1, kind: Other, metadata: { name: a } }");
        assert.deepEqual(kept(await registerAddons([other], state)), []);
    });

    it("keeps what the objects of a chart need, also of one that the same run installs", async () => {
        const objects = { greeting: { "Sample.example.com/example.com/v1": ["data/first"] } };
        const removed = [files.kinds, manifest("labels", namespace("data"))];
        const [withChart, without] = [
            await registerAddons([...removed, files.greeting], [], objects),
            await registerAddons(removed),
        ];
        const both = [crd, "listed-labels-namespace-data"];
        assert.deepEqual(kept(await registerAddons([files.greeting], withChart.state)).sort(), both);
        assert.deepEqual(kept(await registerAddons([files.greeting], without.state, objects)).sort(), both);
    });

    describe("that is a chart with a CRD in use", () => {
        const resourceNames = { [crdType]: ["samples.example.com"] };
        const outputs = { name: "greeting", namespace: "greeting", resourceNames };
        const release = { urn: "", type: "", name: "listed-greeting", outputs };
        const users = (kind: string) =>
            new Map([["sample", [{ apiVersion: "example.com/v1", kind, metadata: { name: "first" } }]]]);
        /** Source of the record's form: helm/helm, encodeRelease in pkg/storage/driver/util.go */
        const masterWith = (annotations: string): AnyMaster => {
            const manifest = `---\n# Source: crd.yaml\n---\nkind: CustomResourceDefinition
metadata: { name: samples.example.com, annotations: { ${annotations} } }
spec: { names: { kind: Sample } }`;
            const record = btoa(gzipSync(JSON.stringify({ manifest })).toString("base64"));
            return { list: async () => [{ release: record }] } as unknown as AnyMaster;
        };

        it("gets a warning in a preview, also if its namespace changes", async () => {
            const { state } = await registerAddons([files.greeting, files.sample], [], { greeting: resourceNames });
            const warnings = async (addons: Parameters<typeof registerAddons>[0]): Promise<string> => {
                const { warn } = console;
                const said: string[] = [];
                console.warn = (words: string) => said.push(words);
                await registerAddons(addons, state).finally(() => Object.assign(console, { warn }));
                return said.join();
            };
            const loss =
                /chart greeting .* may delete the CustomResourceDefinition samples.example.com \(used by sample\)/;
            assert.match(await warnings([files.sample]), loss);
            assert.match(await warnings([{ ...files.greeting, namespace: "other" }, files.sample]), loss);
            assert.equal(await warnings([files.greeting, files.sample]), "");
            assert.equal(await warnings([]), "");
        });

        it("is refused if Helm would delete it", async () => {
            await assert.rejects(
                checkUninstall(release, users("Sample"), masterWith("")),
                /would delete .*used by sample/,
            );
            assert.deepEqual(await checkUninstall(release, users("Other"), masterWith("")), []);
            assert.deepEqual(
                await checkUninstall(release, users("Sample"), masterWith("helm.sh/resource-policy: keep")),
                [],
            );
        });

        it("is refused if no master can tell", async () => {
            const master = { list: () => Promise.reject(new Error("m1: timeout")) } as unknown as AnyMaster;
            await assert.rejects(checkUninstall(release, users("Sample"), master), /no master can tell.*m1: timeout/);
        });
    });
});
