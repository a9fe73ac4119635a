import { strict as assert } from "node:assert";
import { judgePlan } from "../../cli/checkPlan/judgement";
import { addonFiles } from "../support/addonFiles";
import { stackOfRelease } from "../support/engine/release";
import { operationsOf } from "../support/engine/stack";
import type { StandInCluster } from "../support/engine/standInCluster";

interface State {
    urn: string;
    type: string;
    inputs?: object;
}

describe("add-ons in a state of an earlier version, without an API server", function () {
    this.timeout(300_000);
    this.bail(true);

    let cluster: StandInCluster;
    let planFile: string;
    before(async () => {
        cluster = await stackOfRelease("05c9130");
    });
    after(() => cluster?.remove());

    it("are previewed, and pass check-plan", () => {
        const addons = Object.values(addonFiles(cluster.stack.folder));
        cluster.configure(cluster.config({ network: { cni: "flannel" }, addons }));
        planFile = cluster.stack.planFile();
        const listed = operationsOf(planFile).filter(
            ({ type, name }) => /^kubernetes:/.test(type) && /-listed-/.test(name),
        );
        assert.deepEqual(
            listed.map(({ operation, type }) => `${operation} ${type.split(":").at(-1)}`),
            ["create Release", "create CustomResourceDefinition", "create Sample"],
        );
        const { passes, words } = judgePlan(planFile, { resources: true });
        assert.ok(passes, words);
        assert.match(words, /listed-greeting/);
    });

    it("refuse another network before a host is changed", () => {
        pretendManifestsAreInstalled();
        const connections = cluster.hosts.connections();
        cluster.configure(cluster.config({ network: { cni: "none" } }));
        const { status, output } = cluster.stack.up();
        assert.notEqual(status, 0);
        assert.match(output, /removes flannel from the running cluster/);
        assert.equal(cluster.hosts.connections(), connections);
        assert.match(cluster.stack.stateFile(), /daemonset-kube-flannel/);
    });

    it("leave a CRD as it is, in the run that removes its manifest", () => {
        cluster.configure(cluster.config({ network: { cni: "flannel" } }));
        const ofManifests = operationsOf(cluster.stack.planFile()).filter(({ type }) =>
            /:(CustomResourceDefinition|Sample)$/.test(type),
        );
        assert.deepEqual(
            ofManifests.map(({ operation, type }) => `${operation} ${type.split(":").at(-1)}`),
            ["delete Sample"],
        );
    });

    /** Adds their planned resources to the state. They have had these names in all versions. */
    function pretendManifestsAreInstalled(): void {
        const { steps } = JSON.parse(planFile) as { steps: { op: string; newState: State }[] };
        const planned = steps.filter(({ op }) => op === "create").map(({ newState }) => newState);
        const plugin = planned.find(({ type }) => type === "pulumi:providers:kubernetes") as State;
        // A plan hides it.
        const { output: kubeconfig } = cluster.stack.pulumiOrThrow(["stack", "output", "--show-secrets", "kubeconfig"]);
        plugin.inputs = { ...plugin.inputs, kubeconfig };
        const ofManifests = planned.filter(({ urn }) =>
            /-addons-(network(-daemonset.*)?|listed-(kinds|sample).*)$/.test(urn),
        );
        const state = JSON.parse(cluster.stack.export());
        for (const resource of [plugin, ...ofManifests]) {
            const isObject = resource.type.startsWith("kubernetes:");
            state.deployment.resources.push({
                ...resource,
                id: isObject || resource === plugin ? "made" : undefined,
                provider: isObject ? `${plugin.urn}::made` : undefined,
                outputs: resource.inputs,
                dependencies: [],
                propertyDependencies: {},
            });
        }
        cluster.stack.import(JSON.stringify(state));
    }
});
