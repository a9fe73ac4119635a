import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { matchesGlob } from "node:path";
import { projectFolder } from "../../../toolchain/projectState";

const lines = (script) =>
    execFileSync("bash", ["-c", script], { cwd: projectFolder, encoding: "utf8" }).trim().split("\n");

describe("marker files", () => {
    it("are all in the table that says which survive a reset", () => {
        const listed = lines(`. hosts/lib/node/markers.sh; printf '%s\\n' "\${marker_table[@]#*:}"`);
        // A migration may name a file that no step writes any more.
        const written = lines("grep --exclude='[0-9].sh' -rhoP '/var/lib/kubeadm-ha/\\K[\\w{},./-]+' hosts components");
        const used = lines(`printf '%s\\n' ${written.join(" ")} | cut -d/ -f1`);
        assert.ok(used.includes("joined"));
        const unlisted = used.filter((name) => !listed.some((pattern) => matchesGlob(name, pattern)));
        assert.deepEqual(unlisted, []);
    });
});
