import { strict as assert } from "node:assert";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { planCluster } from "../../../config/clusterPlan";
import { type ChangeMark, changeMarkOf, changeMarks } from "../../../config/schema/changeMarks";
import { type ClusterConfig, clusterConfig } from "../../../config/schema/cluster";
import { type JsonSchema, jsonSchemaOf, variants } from "../../../config/schema/jsonSchema";
import { changeMistakes, changeWarnings, settingsRecord } from "../../../config/settingChanges";
import { isAtOrBelow } from "../../../config/validation/settingPath";
import { check } from "../../../config/validation/validate";
import { type SettingChange, settingChanges } from "../../support/configs/settingChanges";
import { differences, type Effects, effectsOf } from "../../support/engine/effects";

/** Immutable settings that only a host can compare, and the resource whose step refuses the change. */
const refusedBy: [RegExp, string][] = [
    [/^(masters|workers)\[\]\.name$/, "c-other-host"],
    [/^masters\[\]\.(host|nodeIp|adopt)$|^pki\.external\.\w+File$/, "c-m1-host"],
    [/^workers\[\]\.(host|nodeIp)$/, "c-w1-host"],
    [/^etcd\.hosts\[\]\.name$/, "c-other-prepare"],
    [/^etcd\.hosts\[\]\.(host|nodeIp)$/, "c-e1-prepare"],
    [/^loadBalancer\.port$/, "c-access"],
    [/^loadBalancers\[\]\.port$/, "c-lb-virtual-ip-192.0.2.10"],
    [/^virtualIp\.(address|port)$/, "c-m1-lb-virtual-ip-192.0.2.11"],
    [/^encryption\.resources$/, "c-m1-node"],
];

/** Settings that users set for one run and then remove. They describe no state, so no warning is due. */
const instructions = /\.reset$|^initMaster$|^etcd\.initHost$/;

/** Settings that only decide whether a run goes on. */
const permissions = ["ssh.hostKeys", "drain.workloadTimeoutSeconds", "drain.onWorkloadTimeout", "upgrade.acceptLoss"];

describe("a change of a setting", () => {
    const settings = [...new Set(settingsBelow(jsonSchemaOf(clusterConfig), ""))];
    const known = new Map<ClusterConfig, Effects>();
    const checks: Record<ChangeMark, (path: string, change: SettingChange) => Promise<void>> = {
        "rolled out": assertRolledOut,
        "join only": assertJoinOnly,
        immutable: assertImmutable,
    };
    let folder: string;
    let changes: Map<string, SettingChange>;

    before(() => {
        folder = mkdtempSync(join(tmpdir(), "settings-"));
        changes = settingChanges(folder);
    });
    after(() => rmSync(folder, { recursive: true }));

    // Masters have the schema of workers, but no pool, and cannot be paused.
    for (const path of settings.filter((one) => !["masters[].pool", "masters[].paused"].includes(one))) {
        const mark = changeMarkOf(path);
        it(`${path}: ${mark}`, async () => {
            const change = changes.get(path);
            assert.ok(change, `add a change of ${path} to test/support/configs/settingChanges.ts`);
            await checks[mark](path, change);
        });
    }

    it("has no mark and no example for a setting that does not exist", () => {
        const isUnknown = (path: string) => !settings.some((setting) => isAtOrBelow(setting, path));
        assert.deepEqual([...changeMarks.keys(), ...changes.keys()].filter(isUnknown), []);
    });

    it("shows no effect if nothing changes", async () => {
        for (const path of ["profile", "snapshots.s3.bucket", "etcd.version", "network.cni"]) {
            const { after } = changes.get(path) as SettingChange;
            assert.deepEqual((await compare({ before: after, after }))("applied"), [], path);
        }
    });

    async function assertRolledOut(path: string, change: SettingChange): Promise<void> {
        const changed = await compare(change);
        assert.deepEqual(previewOf(change), { mistakes: [], warnings: [] });
        assert.equal(
            changed("applied").length === 0,
            permissions.includes(path),
            "nothing changes in an existing cluster",
        );
        for (const prepared of changed("staged").filter((name) => name.endsWith("-host"))) {
            const maintained = prepared.replace(/host$/, "node");
            assert.ok(changed("updates").includes(maintained), `${maintained} does not apply what ${prepared} gets`);
        }
    }

    async function assertJoinOnly(path: string, change: SettingChange): Promise<void> {
        const changed = await compare(change);
        const { mistakes, warnings } = previewOf(change);
        assert.notDeepEqual(changed("inputs"), [], "nothing changes for a host that joins");
        assert.deepEqual(changed("applied"), []);
        assert.deepEqual(mistakes, []);
        assert.equal(warnings.length, instructions.test(path) ? 0 : 1);
    }

    async function assertImmutable(path: string, change: SettingChange): Promise<void> {
        const step = refusedBy.find(([pattern]) => pattern.test(path))?.[1];
        if (step) {
            assert.ok((await compare(change))("updates").includes(step), `${step} does not run`);
            return;
        }
        const checked = check(change.after, undefined);
        const { mistakes } = "mistakes" in checked ? checked : previewOf(change);
        assert.deepEqual(
            mistakes.map((mistake) => mistake.path),
            [`cluster.${path.replace("[]", "[0]")}`],
        );
    }

    async function compare({ before, after }: SettingChange): Promise<(kind: keyof Effects) => string[]> {
        const present = known.get(before) ?? (await effectsOf(before));
        known.set(before, present);
        const wanted = await effectsOf(after);
        return (kind) => differences(present[kind], wanted[kind]);
    }
});

function previewOf({ before, after }: SettingChange) {
    const [record, plan] = [settingsRecord(planCluster(before)), planCluster(after)];
    return { mistakes: changeMistakes(record, plan), warnings: changeWarnings(record, plan) };
}

/** Returns the paths of all settings. A value that is passed on as a whole, such as a type of kubeadm, is one. */
function settingsBelow(schema: JsonSchema, path: string): string[] {
    const fields = variants(schema.items ?? schema)
        .flatMap(({ properties = {} }) => Object.entries(properties))
        .filter(([, { not }]) => !not);
    const hasSeveralMarks = /clusterConfiguration(\.dns|\.proxy)?$/.test(path);
    if (fields.length === 0 || (!hasSeveralMarks && /kubeadm\.|\.(ssh|taints|extraArgs|cni)$/.test(path))) {
        return [path];
    }
    const prefix = path && `${path}${schema.items ? "[]" : ""}.`;
    const others = schema.additionalProperties ? [path] : [];
    return [...others, ...fields.flatMap(([name, field]) => settingsBelow(field, prefix + name))];
}
