import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { AddonResource } from "../../../components/addons/ownership";
import { policyAgentObjects } from "../../../components/addons/policyAgent";
import {
    type Enforcement,
    enforcementIn,
    knownEnforcement,
    type ListedObject,
    nodeSelectorOf,
} from "../../../components/addons/policyEnforcement";
import { policyAgent } from "../../../config/networkAddons";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { projectFolder } from "../../../toolchain/projectState";
import { smallCluster } from "../../support/configs/examples";
import { register } from "../../support/engine/register";

describe("the agent for NetworkPolicies", () => {
    const { name, namespace } = policyAgent;
    const inState = (enforcement: Enforcement): AddonResource[] =>
        policyAgentObjects(nodeSelectorOf(enforcement)).map((one) => ({
            urn: "",
            type: "",
            name: "",
            outputs: { ...one },
        }));
    const live = (enforcement: Enforcement): ListedObject => ({
        kind: "DaemonSet",
        namespace,
        name,
        nodeSelector: JSON.stringify(nodeSelectorOf(enforcement)),
    });
    const policy: ListedObject = { kind: "NetworkPolicy", namespace: "shop", name: "deny", nodeSelector: "" };

    it("runs on all nodes of a new cluster with flannel, unless the setting is false", async () => {
        const selectorWith = async (network: ClusterConfig["network"]): Promise<unknown> => {
            const resources = await register(["c", smallCluster({ network })]);
            const agent = resources.find((one) => one.name === `c-addons-policies-daemonset-${namespace}-${name}`);
            return agent?.inputs.spec.template.spec.nodeSelector;
        };
        assert.deepEqual(await selectorWith(undefined), { "kubernetes.io/os": "linux" });
        assert.equal(await selectorWith({ policies: false }), undefined);
        assert.equal(await selectorWith({ cni: "none", policies: true }), undefined);
    });

    it("stays as the state has it, until the setting is true", () => {
        for (const enforcement of ["on", "held back"] as const) {
            const cluster = { hasRun: true, addons: inState(enforcement) };
            assert.deepEqual(
                [knownEnforcement(undefined, cluster), knownEnforcement(true, cluster)],
                [enforcement, "on"],
            );
        }
    });

    it("is held back in a running cluster that has a policy", () => {
        assert.equal(knownEnforcement(undefined, { hasRun: true, addons: [] }), undefined);
        assert.equal(enforcementIn([policy]), "held back");
        assert.equal(enforcementIn([policy, { ...live("on"), namespace: "kube-system" }]), "held back");
        assert.equal(enforcementIn([]), "on");
        assert.equal(enforcementIn([{ ...policy, name: "kubeadm-ha-verify-0a1b2c3d" }]), "on");
    });

    it("stays as the cluster has it, if the state has lost it", () => {
        assert.deepEqual(
            [enforcementIn([policy, live("on")]), enforcementIn([live("held back")])],
            ["on", "held back"],
        );
    });

    it("has one version in its image and in the toolchain's module", () => {
        const module = readFileSync(join(projectFolder, "toolchain/policyAgent/module/go.mod"), "utf8");
        assert.ok(policyAgent.image.endsWith(`:v${policyAgent.version}`));
        assert.ok(module.includes(`sigs.k8s.io/${name} v${policyAgent.version}`));
    });
});
