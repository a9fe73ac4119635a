import { strict as assert } from "node:assert";
import { setTimeout } from "node:timers/promises";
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
    afterEach(async () => {
        await recordIsClosed();
        host.remove();
    });

    it("records what they write later", async () => {
        step(`(until [ -e go ]; do sleep 0.02; done; echo second >${manifest}) >/dev/null 2>&1 &\nkill -KILL $$`);
        host.write("go", "");
        await recordIsClosed();
        assert.equal(host.read(`var/lib/kubeadm-ha/settings-files${host.path}/${manifest}`), "second\n");
        assert.equal(changesByHand(), "");
        assert.equal(step(`. "$STEP_LIB/core/edits.sh"; is_edited ${host.path}/${manifest}`).status, 1);
    });

    it("shows an edit by hand that follows their end, and keeps the former file for a repair", async () => {
        step("kill -KILL $$");
        await recordIsClosed();
        host.write(manifest, "by hand");
        assert.equal(step("true").status, 0);
        assert.equal(changesByHand(), `changed ${host.path}/${manifest}\n`);
        assert.equal(host.read(`var/lib/kubeadm-ha/settings-files${host.path}/${manifest}`), "first");
    });

    it("is not said to have reached its time limit", () => {
        assert.match(step("kill -KILL $$").stderr, /step probe was killed/);
    });

    /** Fails after about ten seconds. */
    async function recordIsClosed() {
        for (let tries = 0; host.has("var/lib/kubeadm-ha/settings-before"); tries++) {
            assert.ok(tries < 500, "the record stays open");
            await setTimeout(20);
        }
        host.run([], "flock run/kubeadm-ha-locks/step true");
    }

    function changesByHand() {
        return host.run(["core/record"], "changes_by_hand").stdout;
    }

    function step(script: string) {
        host.write("scripts/steps/probe.sh", `${script}\n`);
        return host.run([], "bash scripts/step probe");
    }
});
