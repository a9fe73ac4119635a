import { strict as assert } from "node:assert";
import * as pulumi from "@pulumi/pulumi";
import { hostKey, smallCluster } from "../../support/configs/examples";
import { register, registeredClusters } from "../../support/engine/register";

/** The plain values that an export puts into the stack's outputs. Source: the SDK's runtime/stack.js, massageComplex */
function plainValues(value: unknown, seen = new Set()): unknown[] {
    if (typeof value !== "object" || value === null) {
        return [value];
    }
    if (seen.has(value) || pulumi.Output.isInstance(value)) {
        return [];
    }
    seen.add(value);
    return Object.entries(value).flatMap(([name, field]) => (name.startsWith("__") ? [] : plainValues(field, seen)));
}

describe("what a program can export of a cluster", () => {
    it("has no password and no key in plain text", async () => {
        const config = smallCluster({
            ssh: { user: "ops" },
            etcd: { topology: "external", hosts: [{ name: "e1", host: "192.0.2.31", hostKey }] },
            containerd: { plugins: { registry: { password: "PASSWORD of a registry" } } },
        });
        await register(["c", { ...config, sudoPassword: "PASSWORD for sudo" }]);
        const [cluster] = registeredClusters();
        const parts = { cluster, host: cluster.masters.m1.host, members: cluster.externalEtcd?.members };
        const leaks = Object.entries(parts).flatMap(([name, part]) =>
            plainValues(part).flatMap((value) => (/PASSWORD|PRIVATE KEY/.test(`${value}`) ? `${name}: ${value}` : [])),
        );
        assert.deepEqual(leaks, []);
        assert.ok(plainValues(cluster).includes(cluster.endpoint));
    });
});
