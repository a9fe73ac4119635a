import { strict as assert } from "node:assert";
import { smallCluster } from "../../support/configs/examples";
import { register } from "../../support/engine/register";

describe("time in which the API server of kubeadm init must answer", () => {
    async function limitsByStep(timeouts) {
        const resources = await register(["c", smallCluster({ kubeadm: { initConfiguration: { timeouts } } })]);
        return resources.flatMap(({ name, inputs }) => {
            const [, limit] = /kubernetesAPICall: (\w+)/.exec(JSON.stringify(inputs.stdin ?? "")) ?? [];
            return limit ? [`${name}: ${limit}`] : [];
        });
    }

    it("is four minutes, and changes no other step", async () => {
        assert.deepEqual(await limitsByStep({}), ["c-first-master-found: 4m"]);
        assert.deepEqual(await limitsByStep({ etcdAPICall: "9m" }), ["c-first-master-found: 4m"]);
    });

    it("can be set", async () => {
        assert.ok((await limitsByStep({ kubernetesAPICall: "30s" })).includes("c-first-master-found: 30s"));
    });
});
