// npm test: runs the program on Pulumi's mocks. It needs no engine, no host and no key.
import { strict as assert } from "node:assert";
import * as pulumi from "@pulumi/pulumi";

describe("the cluster", () => {
    const resources: pulumi.runtime.MockResourceArgs[] = [];
    let kubeconfig: string;

    before(async () => {
        const mocks: pulumi.runtime.Mocks = {
            newResource: (resource) => {
                resources.push(resource);
                return { id: resource.name, state: resource.inputs };
            },
            call: ({ inputs }) => inputs,
        };
        const isPreview = true; // only a preview runs without the login key and known_hosts
        await pulumi.runtime.setMocks(mocks, "typescript-cluster", "test", isPreview);
        const program: typeof import("./index") = require("./index");
        const outputs = await program();
        kubeconfig = await new Promise((resolve) => outputs.kubeconfig.apply(resolve));
    });

    it("has three masters, so that one can fail", () => {
        assert.equal(resources.filter(({ type }) => type === "kubeadm:index:JoiningMaster").length, 3);
    });

    it("is reached through the load balancer", () => {
        assert.match(kubeconfig, /https:\/\/192\.0\.2\.10:6443/);
    });
});
