import { strict as assert } from "node:assert";
import { mock } from "node:test";
import { droppedData } from "../../../components/addons/droppedData";
import type { AddonResource } from "../../../components/addons/ownership";
import { manifestType } from "../../../components/pulumi/clusterTypes";
import { resolved } from "../../../components/pulumi/resolved";
import type { KubernetesObject } from "../../../config/files/readManifest";
import { dataObjects } from "../../support/addonReleases";
import { type AddonsRun, registerAddons } from "../../support/engine/registerAddons";
import { userFiles } from "../../support/userFiles";

const object = (kind: string, name: string, apiVersion = "v1"): KubernetesObject => ({
    apiVersion,
    kind,
    metadata: { name },
});
const [claim, volume, database] = dataObjects(1);
const retaining = { ...database, spec: { volumeClaimTemplates: [{}] } };
const crd = object("CustomResourceDefinition", "samples.example.com", "apiextensions.k8s.io/v1");
const data = [object("Namespace", "shop"), crd, claim, volume, database];
const others = [object("ConfigMap", "settings"), object("Namespace", "queue", "example.com/v1")];

describe("an object that leaves its manifest", () => {
    const write = userFiles();
    const manifest = (name: string, items: KubernetesObject[], namespace?: string) => ({
        name,
        namespace,
        manifest: write(JSON.stringify({ apiVersion: "v1", kind: "List", items }), `${name}.yaml`),
    });
    /** The resources that stay in the state as they are, and that no later run deletes from the cluster. */
    const kept = ({ options }: AddonsRun): string[] =>
        [...options]
            .filter(([, one]) => one.retainOnDelete && one.ignoreChanges?.includes("*"))
            .map(([name]) => name.replace("listed-app-", ""))
            .sort();
    const all = [
        "customresourcedefinition-samples.example.com",
        "namespace-shop",
        "persistentvolume-volume",
        "persistentvolumeclaim-claim",
        "statefulset-database",
    ];
    let state: AddonResource[];
    let warn: ReturnType<typeof mock.method>;
    beforeEach(async () => {
        ({ state } = await registerAddons([manifest("app", [...data, ...others])]));
        warn = mock.method(console, "warn", () => {});
    });
    afterEach(() => warn.mock.restore());

    it("stays if it holds data, and only the first run says how to delete it", async () => {
        const removal = await registerAddons([], state);
        assert.deepEqual(kept(removal), all);
        const name = "listed-app-namespace-shop";
        assert.deepEqual(removal.options.get(name)?.aliases, [state.find((one) => one.name === name)?.urn]);
        assert.deepEqual(kept(await registerAddons([], removal.state)), all);
        assert.equal(warn.mock.callCount(), 1);
        assert.match(`${warn.mock.calls[0].arguments}`, /'pulumi refresh':.*\n {2}kubectl delete namespace shop$/ms);
    });

    it("stays if the manifest omits it, renames it, or gets another namespace", async () => {
        assert.deepEqual(kept(await registerAddons([manifest("app", others)], state)), all);
        const renamed = data.map((one) => (one === claim ? { ...one, metadata: { name: "new" } } : one));
        assert.deepEqual(kept(await registerAddons([manifest("app", renamed)], state)), [all[3]]);
        const first = await registerAddons([manifest("app", [claim], "a")]);
        assert.deepEqual(kept(await registerAddons([manifest("app", [claim], "b")], first.state)), [
            "namespace-a",
            "persistentvolumeclaim-a-claim",
        ]);
    });

    it("keeps its resource if the add-on is renamed, or comes back", async () => {
        assert.deepEqual(kept(await registerAddons([manifest("renamed", data)], state)), []);
        const removal = await registerAddons([], state);
        assert.deepEqual(kept(await registerAddons([manifest("app", data)], removal.state)), []);
    });

    it("is not replaced by another object whose resource has the same name", async () => {
        const inNamespace = (namespace: string, name: string) => [{ ...claim, metadata: { namespace, name } }];
        const first = await registerAddons([manifest("app", inNamespace("a", "b-c"))]);
        const second = await registerAddons([manifest("app", inNamespace("a-b", "c"))], first.state);
        assert.deepEqual(kept(second), []);
        // With this option, the guard's hook comes before the deletion.
        const options = second.options.get("listed-app-persistentvolumeclaim-a-b-c");
        assert.equal(Reflect.get(options ?? {}, "deleteBeforeReplace"), false);
    });

    const inState = (outputs: KubernetesObject): AddonResource[] => [
        { urn: manifestType, type: "", name: "", outputs },
    ];

    it("stays if it is a StatefulSet that deletes its claims in the cluster, or no master can tell", async () => {
        const stays = async (live: () => Promise<KubernetesObject | undefined>): Promise<boolean> =>
            (await droppedData(inState(retaining), new Map(), live)).kept.length > 0;
        assert.equal(await stays(async () => database), true);
        assert.equal(await stays(() => Promise.reject(new Error("m1: timeout"))), true);
        assert.equal(await stays(async () => retaining), false);
        assert.equal(await stays(async () => undefined), false);
    });

    it("stays without advice to delete it, if it existed before the add-on", async () => {
        const metadata = { name: "kube-system", annotations: { "kubeadm-ha/retain": "true" } };
        const previous = inState({ ...data[0], metadata });
        assert.deepEqual(await droppedData(previous, new Map(), assert.fail), { kept: previous });
    });
});

describe("the provider for the user's resources", () => {
    async function providers(previous: AddonResource[]): Promise<unknown[][]> {
        const { component, state } = await registerAddons(
            [{ name: "a", chart: "oci://example.com/a:1.0.0" }],
            previous,
        );
        await resolved(component.provider.urn);
        return state
            .filter(({ type }) => type === "pulumi:providers:kubernetes")
            .map(({ name, outputs }) => [name, outputs.clusterIdentifier, outputs.upsertExistingObjects]);
    }

    it("takes no object over, unlike that of the add-ons, and has the same identifier", async () => {
        assert.deepEqual(await providers([]), [
            ["c-addons", "c-addons", "true"],
            ["workloads", "c-addons", undefined],
        ]);
    });

    it("keeps the identifier of the state if the cluster is renamed", async () => {
        const provider = (name: string, clusterIdentifier: string): AddonResource => ({
            urn: "",
            type: "pulumi:providers:kubernetes",
            name,
            outputs: { clusterIdentifier },
        });
        assert.equal((await providers([provider("addons", "old")]))[1][1], "old");
        assert.equal((await providers([provider("addons", "c-addons"), provider("workloads", "old")]))[1][1], "old");
    });
});
