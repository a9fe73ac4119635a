import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { kubectlPath } from "../../toolchain/locate";
import { projectFolder } from "../../toolchain/projectState";

describe("the reason that 'status' reads from a pod that is not ready", () => {
    function reasonOf(container: object): string {
        const pod = {
            metadata: { name: "it", creationTimestamp: "2027-01-01T00:00:00Z" },
            spec: { nodeName: "w1" },
            status: { containerStatuses: [{ ready: false, restartCount: 0, lastState: {}, ...container }] },
        };
        // kubectl would take a List apart.
        const list = { apiVersion: "v1", kind: "Pods", metadata: { name: "all" }, pods: [pod] };
        const template = readFileSync(join(projectFolder, "hosts/status/pods.template"), "utf8").replace(
            ".items",
            ".pods",
        );
        const args = [
            "patch",
            "--local",
            "--filename=-",
            "--type=merge",
            "--patch={}",
            `--output=go-template=${template}`,
        ];
        return execFileSync(kubectlPath(), args, { input: JSON.stringify(list), encoding: "utf8" })
            .split("\t")[4]
            .trim();
    }
    const terminated = { exitCode: 1, reason: "Error" };

    it("is that of a container that has crashed, also while it runs again", () => {
        assert.equal(reasonOf({ state: { terminated } }), "Error");
        assert.equal(reasonOf({ state: { running: {} }, restartCount: 2, lastState: { terminated } }), "Error");
    });

    it("is empty for one that starts", () => assert.equal(reasonOf({ state: { running: {} } }), ""));
});
