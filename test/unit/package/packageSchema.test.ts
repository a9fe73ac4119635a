import { strict as assert } from "node:assert";
import { join } from "node:path";
import { packageSchema } from "../../../package/packageSchema";
import { projectFolder } from "../../../toolchain/projectState";
import { assertFile } from "../../support/golden";

describe("schema of the Pulumi package", () => {
    const schema = packageSchema();
    const file = join(projectFolder, "package", "schema.json");

    it("matches package/schema.json", () => {
        assertFile(
            file,
            `${JSON.stringify(schema, null, 2)}
`,
        );
    });

    it("leaves only to kubeadm, containerd and charts what they define", () => {
        const open = [
            schema.resources["kubeadm-ha:index:Cluster"].inputProperties,
            ...Object.values(schema.types).map(({ properties = {} }) => properties),
        ]
            .flatMap((properties) => Object.entries(properties))
            .filter(([, property]) => JSON.stringify(property).includes("pulumi.json#/Any"))
            .map(([name]) => name);
        assert.deepEqual([...new Set(open)].sort(), [
            "cniEnv",
            "cniValues",
            "containerd",
            "kubeProxyConfiguration",
            "kubeletConfiguration",
            "valueFrom",
            "values",
        ]);
    });
});
