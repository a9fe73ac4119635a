import { strict as assert } from "node:assert";
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { mock } from "node:test";
import { refusePartialRollback } from "../../../components/cluster/phases/refusePartialRollback";
import { Run } from "../../../components/cluster/run";
import { nameInUrn } from "../../../components/pulumi/nameInUrn";
import { projectFolder } from "../../../toolchain/projectState";
import { hostKey, smallCluster } from "../../support/configs/examples";
import { type Registered, register, registerAfter, registeredState } from "../../support/engine/register";

describe("the lists of order.ts", () => {
    const folder = join(projectFolder, "components", "cluster");
    const source = readFileSync(join(folder, "order.ts"), "utf8");
    const lists = [...source.matchAll(/^const \w+: (?:Phase|Task)\[\] = \[([^\]]*)\]/gm)];
    const names = new Set(lists.flatMap(([, list]) => list.split(",").flatMap((name) => name.trim() || [])));

    it("have only bare names, each of which the file of that name in phases/ exports", () => {
        assert.ok(names.has("requireReachableHosts") && names.has("rehearseRollback"));
        for (const name of names) {
            assert.ok(source.includes(`import { ${name} } from "./phases/${name}";`), name);
            assert.equal(require(join(folder, "phases", name))[name].name, name);
        }
    });

    it("have all files of phases/, except those that run between or after the lists", () => {
        const files = readdirSync(join(folder, "phases")).map((file) => basename(file, ".ts"));
        assert.deepEqual(files.filter((name) => !names.has(name)).sort(), ["leave", "showProgress", "waitForSteps"]);
    });
});

describe("the order of a change of the version", () => {
    const workers = [1, 2].map((number) => ({ name: `w${number}`, host: `192.0.2.2${number}`, hostKey }));
    const changing = ["rehearseRollback", "updateKubeadmAddons", "updateWorkers", "waitForWorkers", "updateMasters"];
    afterEach(() => mock.restoreAll());

    async function change(kubernetesVersion: string, upgrade = {}) {
        await register(["c", smallCluster({ workers, kubernetesVersion: "1.37.1" })]);
        const begin = mock.method(Run.prototype, "begin");
        const config = smallCluster({ workers, kubernetesVersion, upgrade });
        const resources = await registerAfter(registeredState(), ["c", config]);
        const phases = begin.mock.calls.map((call) => call.arguments[0].name);
        return { resources, phases: phases.filter((name) => changing.includes(name)) };
    }

    /** The steps that change a version, and that this one depends on, also through others. */
    function updatesBefore(resources: Registered[], step: string): string[] {
        const all = new Set([step]);
        for (const name of all) {
            const urns = resources.filter((one) => one.name === name).flatMap(({ dependencies }) => dependencies);
            urns.forEach((urn) => void all.add(nameInUrn(urn)));
        }
        return [...all].filter((name) => name !== step && /-(node|kubeadm-addons)$/.test(name)).sort();
    }

    it("is masters, kube-proxy, workers in an upgrade", async () => {
        const { resources, phases } = await change("1.37.2");
        assert.deepEqual(phases, ["updateMasters", "updateKubeadmAddons", "updateWorkers"]);
        const masters = ["c-m1-node", "c-m2-node", "c-m3-node"];
        assert.deepEqual(updatesBefore(resources, "c-w2-node"), ["c-kubeadm-addons", ...masters, "c-w1-node"]);
    });

    it("is the rehearsal, kube-proxy, workers, masters in a rollback", async () => {
        const { resources, phases } = await change("1.37.0", { rollBackFrom: "1.37.1" });
        assert.deepEqual(phases, changing);
        assert.deepEqual(updatesBefore(resources, "c-kubeadm-addons"), []);
        assert.deepEqual(updatesBefore(resources, "c-w2-node"), ["c-kubeadm-addons"]);
        // The program waits for the workers, so that the state gets no master that depends on one.
        assert.deepEqual(updatesBefore(resources, "c-m3-node"), ["c-m1-node", "c-m2-node"]);
        const inputOf = (record: string): unknown => resources.find(({ name }) => name === record)?.inputs.input;
        assert.deepEqual(inputOf("c-rollback-attempts"), { reverted: 0, begunFrom: "1.37.1" });
        assert.equal(inputOf("c-rollbacks"), "1.37.1");
    });
});

describe("a run that the engine does not record, as with --target", () => {
    const check = (isRollback: boolean, isRecorded: boolean) =>
        refusePartialRollback({
            plan: { upgrade: { rollBackFrom: "1.37.2" } },
            runPlan: { isRollback },
            work: { mayConnect: true },
            of: () => ({ recorded: { record: { isRecorded } } }),
        } as never);

    it("cannot begin a rollback, whose workers would go back without the rehearsal", async () => {
        await assert.rejects(check(true, false), /Only a whole 'pulumi up' can begin a rollback/);
        await check(true, true);
        await check(false, false);
    });

    it("names the version with which a destroy or a refresh works", () =>
        assert.rejects(check(true, false), /For a destroy or a refresh, set kubernetesVersion to 1\.37\.2 again/));
});
