import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

describe("a step that is killed while its children go on (hosts/step)", () => {
    const manifest = "etc/kubernetes/manifests/etcd.yaml";
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder();
        host.write(manifest, "first");
        host.write("var/lib/kubeadm-ha/joined", "");
        step("true");
    });
    afterEach(() => host.remove());

    it("leaves what they write later to be recorded by the next step", () => {
        step(`(until [ -e go ]; do sleep 0.02; done; echo second >${manifest}) >/dev/null 2>&1 &\nkill -KILL $$`);
        host.write("go", "");
        assert.equal(step("true").status, 0);
        assert.equal(host.read(manifest), "second\n");
        assert.equal(host.run(["core/record"], "changes_by_hand").stdout, "");
    });

    it("is not said to have reached its time limit", () => {
        assert.match(step("kill -KILL $$").stderr, /step probe was killed/);
    });

    function step(script: string) {
        host.write("scripts/steps/probe.sh", `${script}\n`);
        return host.run([], "bash scripts/step probe");
    }
});
