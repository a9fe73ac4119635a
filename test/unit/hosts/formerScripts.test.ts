import { strict as assert } from "node:assert";
import { loadBalancerScripts } from "../../../components/ssh/hostScripts";
import { HostFolder } from "../../support/hostFolder";

describe("the libraries that a load balancer brings to the host of a node that leaves", () => {
    it("start containerd for the step 'reset' of version 0.5.0", () => {
        const host = new HostFolder(undefined, loadBalancerScripts());
        const programs = 'containerd() { :; }; ctr() { :; }; systemctl() { echo "$*" >>calls; }';
        try {
            const { status, stderr } = host.run(["node/node"], `${programs}; wake_runtime`);
            assert.equal(status, 0, stderr);
            assert.equal(host.read("calls"), "start containerd\n");
        } finally {
            host.remove();
        }
    });
});
