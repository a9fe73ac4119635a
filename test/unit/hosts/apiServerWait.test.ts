import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

describe("a step that waits for the API server in vain", () => {
    it("has kubectl's last error in its log", () => {
        const host = new HostFolder();
        try {
            const { status } = host.run(
                ["node/kubectl"],
                `
                ENDPOINT=192.0.2.10:6443
                present_endpoint() { :; }
                sleep() { SECONDS=$((SECONDS + 60)); }
                kubectl() { echo "error: You must be logged in to the server" >&2 && return 1; }
                wait_for_api_server admin.conf`,
            );
            assert.equal(status, 1);
            assert.match(host.read("log"), /must be logged in to the server\n.* fails: the API server at /);
        } finally {
            host.remove();
        }
    });
});
