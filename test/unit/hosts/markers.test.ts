import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { matchesGlob } from "node:path";
import { projectFolder } from "../../../toolchain/projectState";
import { HostFolder } from "../../support/hostFolder";

const lines = (script) =>
    execFileSync("bash", ["-c", script], { cwd: projectFolder, encoding: "utf8" }).trim().split("\n");

describe("marker files", () => {
    it("are all in the table that says which survive a reset", () => {
        const listed = lines(`. hosts/lib/node/markers.sh; printf '%s\\n' "\${marker_table[@]#*:}"`);
        const written = lines("grep -rhoP '/var/lib/kubeadm-ha/\\K[\\w{},./-]+' hosts components");
        const used = lines(`printf '%s\\n' ${written.join(" ")} | cut -d/ -f1`);
        assert.ok(used.includes("joined"));
        const unlisted = used.filter((name) => !listed.some((pattern) => matchesGlob(name, pattern)));
        assert.deepEqual(unlisted, []);
    });

    it("keep the number of reverts when a failed join is undone, because `prepare` does not run again", () => {
        const host = new HostFolder();
        try {
            host.write("var/lib/kubeadm-ha/settings-reverts", "0\n");
            host.write("run/kubeadm-ha/repairs", "1\n");
            const { status } = host.run(["core/edits", "node/markers"], "remove_markers; is_revert_requested");
            assert.equal(status, 0);
        } finally {
            host.remove();
        }
    });
});
