import { strict as assert } from "node:assert";
import { gzipSync } from "node:zlib";
import { keepPolicy, lossesOfUninstall, lossesOfUpgrade } from "../../../components/addons/chartLosses";
import { dataAmong, recordedData } from "../../../components/addons/helmRelease";
import { kubectlCommands } from "../../../components/addons/holdsData";
import { checkUninstall } from "../../../components/addons/uninstallGuard";
import { UpgradeGuard } from "../../../components/addons/upgradeGuard";
import type { AnyMaster } from "../../../components/ssh/anyMaster";
import type { KubernetesObject } from "../../../config/files/readManifest";
import { dataObjects } from "../../support/addonReleases";

const release = { name: "shop", namespace: "shop", chart: "./shop" };
const [claim, volume, database] = dataAmong(dataObjects(1), "shop");
const withMetadata = (object: KubernetesObject, metadata: object): KubernetesObject => ({
    ...object,
    metadata: { ...object.metadata, ...metadata },
});
const keeping = withMetadata(claim, { annotations: { [keepPolicy]: "keep" } });
const silent = { list: () => Promise.reject(new Error("m1: timeout")) } as unknown as AnyMaster;

/**
 * Source of the record's form: helm/helm, encodeRelease in pkg/storage/driver/util.go
 * @param revisions the objects of each, by its status, from the oldest
 */
function masterWith(revisions: Record<string, object[]>, live: object[]): AnyMaster & { annotated: string[] } {
    const annotated: string[] = [];
    const list = async (): Promise<object[]> =>
        Object.entries(revisions).map(([status, objects], index) => {
            const manifest = objects.map((one) => `---\n# Source: a.yaml\n---\n${JSON.stringify(one)}\n`).join("");
            const record = btoa(gzipSync(JSON.stringify({ manifest })).toString("base64"));
            return { version: `${index + 9}`, status, release: record };
        });
    const kubectl = async (args: string): Promise<string> => {
        annotated.push(...(/^annotate .* - (.*)/.exec(args)?.slice(1) ?? []));
        return JSON.stringify({ kind: "List", items: live }, null, 4);
    };
    return { list, kubectl, annotated } as unknown as AnyMaster & { annotated: string[] };
}

describe("the data of a chart", () => {
    it("is lost with an uninstall, unless the record has the keep policy, or the user has deleted it", () => {
        const all = [claim, volume, database];
        assert.deepEqual(lossesOfUninstall(all, all), all);
        assert.deepEqual(lossesOfUninstall([claim], [keeping]), [keeping]);
        assert.deepEqual(lossesOfUninstall([keeping], [claim]), []);
        assert.deepEqual(lossesOfUninstall(all, [withMetadata(claim, { deletionTimestamp: "now" })]), []);
        assert.deepEqual(lossesOfUninstall(all, [{ ...database, spec: { volumeClaimTemplates: [{}] } }]), []);
    });

    it("is deleted in an order in which each command ends", () => {
        const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name: "shop" } };
        const kinds = kubectlCommands("delete", [namespace, volume, claim]).map((command) => command.split(" ")[2]);
        assert.deepEqual(kinds, ["persistentvolumeclaim", "persistentvolume", "namespace"]);
    });

    it("is lost with an upgrade that lacks it, unless the object has the keep policy", () => {
        assert.deepEqual(lossesOfUpgrade([claim, volume], [volume]), [claim]);
        assert.deepEqual(lossesOfUpgrade([claim], [withMetadata(claim, { namespace: "other" })]), [claim]);
        assert.deepEqual(lossesOfUpgrade([keeping], []), []);
    });

    it("is read from the revision that Helm starts from, also in a List", async () => {
        const master = masterWith({ deployed: [{ kind: "List", items: [claim] }], failed: [database] }, []);
        assert.deepEqual(await recordedData(release, "upgrade", master), [claim]);
        assert.deepEqual(await recordedData(release, "uninstall", master), [database]);
    });
});

describe("uninstalling a chart", () => {
    const resourceNames = { "PersistentVolumeClaim/v1": ["claim"], "Secret/v1": ["shop"] };
    const inState = { urn: "", type: "", name: "listed-shop", outputs: { ...release, resourceNames } };

    it("gets a warning in a preview", async () => {
        assert.match(`${await checkUninstall(inState)}`, /may delete the PersistentVolumeClaim claim\. /);
        assert.deepEqual(await checkUninstall({ ...inState, outputs: release }), []);
    });

    it("is refused if Helm would delete data, or no master can tell", async () => {
        await assert.rejects(
            checkUninstall(inState, masterWith({ deployed: [claim] }, [claim])),
            /would delete .*then 'pulumi up':\n {2}kubectl delete persistentvolumeclaim claim --namespace shop --wait/s,
        );
        const own = [{ apiVersion: "v1", kind: "Namespace", metadata: { name: "shop" } }];
        await assert.rejects(checkUninstall(inState, masterWith({ deployed: own }, own)), /then 'pulumi refresh'/);
        await assert.rejects(checkUninstall(inState, silent), /no master can tell.*m1: timeout/);
    });

    it("says how to delete what Helm keeps", async () => {
        const warnings = await checkUninstall(inState, masterWith({ deployed: [keeping] }, [keeping]));
        assert.match(`${warnings}`, /kubectl delete persistentvolumeclaim claim --namespace shop$/);
        assert.deepEqual(await checkUninstall(inState, masterWith({ deployed: [claim] }, [])), []);
    });
});

describe("upgrading a chart", () => {
    const temporary = "kubeadm-ha/kept-for-upgrade";
    const marked = withMetadata(claim, { annotations: { [keepPolicy]: "keep", [temporary]: "true" } });

    it("is refused if the next revision lacks a claim, also after a failed upgrade, or if no master answers", async () => {
        for (const live of [claim, marked]) {
            const master = masterWith({ deployed: [claim] }, [live]);
            await assert.rejects(
                new UpgradeGuard(master, async () => []).before(release),
                /would delete the PersistentVolumeClaim shop\/claim.*kubectl annotate .*=keep.*kubectl delete /s,
            );
            assert.deepEqual(master.annotated, live === marked ? [`${keepPolicy}-`, `${temporary}-`] : []);
        }
        await assert.rejects(new UpgradeGuard(silent, assert.fail).before(release), /no master can.*m1: timeout/);
    });

    it("is refused if it scales down a StatefulSet that then deletes claims", async () => {
        const set = (replicas, whenScaled = "Delete", more = {}) => ({
            ...database,
            spec: {
                volumeClaimTemplates: [{}],
                persistentVolumeClaimRetentionPolicy: { whenScaled },
                replicas,
                ...more,
            },
        });
        const refusal = (former, live, next) =>
            new UpgradeGuard(masterWith({ deployed: [former] }, [live]), async () => [next]).before(release).then(
                () => "",
                ({ message }) => message,
            );
        assert.match(
            await refusal(set(3), set(3), set(1)),
            /claims of database-1, database-2\..*'kubectl scale statefulset database --namespace shop --replicas 1'/,
        );
        assert.match(await refusal(set(2), set(3), set(2)), /claims of database-2\./);
        assert.match(await refusal(set(2), set(2), set(undefined)), /claims of database-1\./);
        assert.match(await refusal(set(2, "Retain"), set(2, "Retain"), set(1)), /claims of database-1\./);
        assert.match(await refusal(set(2), set(2), set(2, "Delete", { ordinals: { start: 1 } })), /of database-0\./);
        const broken = new UpgradeGuard(masterWith({ deployed: [set(2)] }, [set(2)]), () =>
            Promise.reject(new Error("x")),
        );
        await assert.rejects(broken.before(release), /its chart cannot be rendered \(x\)/);
        for (const objects of [
            [set(3), set(1), set(1)],
            [set(3), set(3), set(4)],
            [set(3), set(3), set(1, "Retain")],
            [set(undefined), set(3), set(undefined)],
        ]) {
            assert.equal(await refusal(...objects), "");
        }
    });

    it("gives the data the keep policy, also if the chart cannot be rendered", async () => {
        for (const render of [async () => [claim], () => Promise.reject(new Error("no such folder"))]) {
            const master = masterWith({ deployed: [claim] }, [claim]);
            await new UpgradeGuard(master, render).before(release);
            assert.deepEqual(master.annotated, [`${keepPolicy}=keep ${temporary}=true`]);
        }
    });

    it("leaves a keep policy that the next revision sets", async () => {
        const [revisions, live] = [{ deployed: [claim] }, [claim]];
        const master = masterWith(revisions, live);
        const guard = new UpgradeGuard(master, async () => [keeping]);
        await guard.before(release);
        [revisions.deployed, live[0]] = [[keeping], marked];
        assert.deepEqual(await guard.after(release), []);
        assert.deepEqual(master.annotated.slice(1), [`${temporary}-`]);
    });
});
