import { strict as assert } from "node:assert";
import { Stash } from "@pulumi/pulumi";
import { abandonedInstalls } from "../../../components/addons/chartAttempts";
import { resolved } from "../../../components/pulumi/resolved";
import { registerAddons } from "../../support/engine/registerAddons";

describe("a chart whose run is killed", () => {
    const run = async (replicas, previous = []) => {
        const chart = { name: "shop", chart: "oci://example.com/shop", version: "1.0.0", values: { replicas } };
        return (await registerAddons([chart], previous)).state;
    };
    const isAttempt = ({ name }) => name.endsWith("-attempt");
    const releaseIn = (state) => state.find(({ type }) => type.endsWith(":Release")).outputs;
    /** The engine has saved only what comes before the release. */
    const killed = async (replicas, before) => [
        ...before.filter((one) => !isAttempt(one)),
        ...(await run(replicas, before)).filter(isAttempt),
    ];

    it("is upgraded again if the upgrade is taken back, and only once", async () => {
        const first = await run(1);
        assert.deepEqual(releaseIn(await run(1, first)), releaseIn(first));
        const back = await run(1, await killed(2, first));
        assert.notDeepEqual(releaseIn(back), releaseIn(first));
        assert.deepEqual(releaseIn(await run(1, back)), releaseIn(back));
        assert.deepEqual(releaseIn(await run(1, await killed(1, await killed(2, first)))), releaseIn(back));
    });

    it("depends on the record of its attempt, unless a run with --target would have to create that", async () => {
        const dependsOnAttempt = async (previous) => {
            const chart = { name: "shop", chart: "oci://example.com/shop", version: "1.0.0" };
            const found = [];
            const remember = ({ type, opts }) => void (type.endsWith(":Release") && found.push(opts.dependsOn));
            await registerAddons([chart], previous, undefined, [remember]);
            return (await resolved(found)).flat(2).some((one) => one instanceof Stash);
        };
        const first = await run(1);
        assert.ok(await dependsOnAttempt([]));
        assert.ok(await dependsOnAttempt(first));
        assert.ok(!(await dependsOnAttempt(first.filter((one) => !isAttempt(one)))));
    });

    it("is named if its installation is taken back", async () => {
        assert.match(abandonedInstalls(await killed(1, []), [])[0], /'helm uninstall shop --namespace kube-system'/);
        assert.deepEqual(abandonedInstalls(await killed(1, []), ["listed-shop"]), []);
        assert.deepEqual(abandonedInstalls(await run(1), []), []);
    });
});
