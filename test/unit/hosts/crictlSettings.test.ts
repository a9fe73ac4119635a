import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

describe("settings of crictl", () => {
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder();
        host.write("etc/crictl.yaml", "");
    });
    afterEach(() => host.remove());

    function written() {
        assert.equal(host.run(["packages/tools"], "write_crictl_settings").stderr, "");
        return host.read("etc/crictl.yaml");
    }

    it("give a busy containerd time, also where an earlier version has written only the socket", () => {
        const settings = written();
        assert.match(settings, /^runtime-endpoint: \S+\ntimeout: 30\n$/);
        host.write("etc/crictl.yaml", settings.replace("timeout: 30\n", ""));
        assert.deepEqual([written(), written()], [settings, settings]);
    });

    it("stay as the user has written them", () => {
        host.write("etc/crictl.yaml", "debug: true\n");
        assert.equal(written(), "debug: true\n");
    });
});
