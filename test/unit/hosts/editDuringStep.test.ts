import { strict as assert } from "node:assert";
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { HostFolder, type ShellRun } from "../../support/hostFolder";

describe("an edit by hand while a step runs (hosts/step)", () => {
    const [etcd, scheduler] = ["etcd", "kube-scheduler"].map((name) => `etc/kubernetes/manifests/${name}.yaml`);
    /** Fails once, so that `within` waits. The second try stands for a person. */
    const editedInWait = `try() { if [ -e tried ]; then echo "by hand" >${etcd}; else : >tried && false; fi; }
        within 99 try`;
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder();
        host.write(etcd, "first\n");
        host.write(scheduler, "first\n");
        host.write("var/lib/kubeadm-ha/joined", "");
        step("maintain", "true");
    });
    afterEach(() => host.remove());

    it("stays an edit during a step that writes no settings", () => {
        step("snapshot", `echo "by hand" >${etcd}`);
        assertOnlyEdit("first\n");
    });

    it("stays an edit while a step waits, also in a file that the step has written", () => {
        step("maintain", `echo second >${etcd}; ${editedInWait}; echo second >${scheduler}`);
        assertOnlyEdit("second\n");
    });

    it("stays an edit while a step drains its node", () => {
        const kube = `kube() { case $* in drain*) echo "by hand" >${etcd} ;; *"get node"*) echo node/m1 ;; esac; }`;
        step("maintain", `. "$STEP_LIB/node/drain.sh"; NODE_NAME=m1 DRAIN_TIMEOUT=9; ${kube}; drain_node`);
        assertOnlyEdit("first\n");
    });

    it("is named and kept if the step then replaces the file", () => {
        const { stderr } = step("maintain", `${editedInWait}; echo second >${etcd}`);
        const copy = /has reverted \w+ edit by hand of \S+etcd.yaml; a copy is in (\S+)/.exec(stderr);
        assert.ok(copy, stderr);
        assert.equal(host.read(copy[1].replace(host.path, "")), "by hand\n");
        assert.equal(changes(), "");
    });

    it("is not the work of the trap of a step that ends in a wait", () => {
        step("maintain", `trap "echo 'put back' >${scheduler}" EXIT; steady 9 exit 0`);
        assert.equal(changes(), "");
    });

    for (const [blocked, when] of [
        ["settings.new", "end"],
        ["settings-before.tmp", "beginning"],
    ]) {
        it(`is told from the step's work if the disk is full at its ${when}`, () => {
            const obstacle = join(host.path, "var/lib/kubeadm-ha", blocked);
            host.write(etcd, "by hand\n");
            mkdirSync(join(obstacle, "unsaved-before"), { recursive: true }); // not even root can write such a file
            step("maintain", `echo second >${scheduler}`);
            rmSync(obstacle, { recursive: true, force: true });
            assert.equal(step("snapshot", "cut -f1 run/kubeadm-ha/edits").stdout, `${host.path}/${etcd}\n`);
            assertOnlyEdit("first\n");
        });
    }

    function assertOnlyEdit(repaired: string): void {
        assert.equal(changes(), `changed ${host.path}/${etcd}\n`);
        host.run(["core/recorded-settings"], `restore_settings ${host.path}/${etcd}`);
        assert.equal(host.read(etcd), repaired);
    }

    function changes(): string {
        return host.run(["core/record"], "changes_by_hand").stdout;
    }

    function step(name: string, script: string): ShellRun {
        host.write(`scripts/steps/${name}.sh`, `set -euo pipefail; . "$STEP_LIB/core/wait.sh"\n${script}\n`);
        const run = host.run([], `bash scripts/step ${name}`);
        assert.equal(run.status, 0, run.stderr);
        return run;
    }
});
