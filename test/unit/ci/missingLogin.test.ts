import { strict as assert } from "node:assert";
import * as pulumi from "@pulumi/pulumi";
import { waitForRPCs } from "@pulumi/pulumi/runtime/settings";
import { KubeadmCluster, type KubeadmClusterArgs } from "../../../components";
import { clusterType } from "../../../components/pulumi/clusterTypes";
import { resolved } from "../../../components/pulumi/resolved";
import { hostKey, smallCluster } from "../../support/configs/examples";

describe("the inputs of a cluster's component", () => {
    const masters = [{ name: "m1", host: "192.0.2.11", hostKey }];

    async function inputNames(args: KubeadmClusterArgs): Promise<string[]> {
        await pulumi.runtime.setMocks(
            { call: () => ({}), newResource: ({ name, inputs }) => ({ id: name, state: inputs }) },
            "kubeadm-ha",
            "test",
            true,
        );
        let names: string[] = [];
        const watch: pulumi.ResourceTransformation = ({ type, props }) => {
            names = type === clusterType ? Object.keys(props) : names;
            return undefined;
        };
        const { log, warn } = console;
        Object.assign(console, { log: () => {}, warn: () => {} }); // the cluster prints its messages
        try {
            await resolved(new KubeadmCluster("prod", args, { transformations: [watch] }).kubernetesVersion);
            await waitForRPCs();
        } finally {
            Object.assign(console, { log, warn });
        }
        return names;
    }

    it("tell check-plan that a preview lacks the key file, and are empty otherwise", async () => {
        assert.deepEqual(await inputNames(smallCluster({ masters, ssh: { privateKeyFile: "absent" } })), [
            "missingLogin",
        ]);
        assert.deepEqual(await inputNames({ ...smallCluster({ masters }), sshPrivateKey: "a key" }), []);
    });
});
