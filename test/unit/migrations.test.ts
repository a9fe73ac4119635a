import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { projectFolder } from "../../toolchain/projectState";
import { git } from "../support/git";

const knowOldFormats = /^(components|hosts)\/migrations\/|^hosts\/lib\/etcd\/snapshot-store\.sh$/;
const oldFormat =
    /\b(version|before|until|since|up to|kubeadm-ha|of|in) 0\.[1-6]\.0\b|\b(states?|scripts|commands) of (an )?(earlier|older) (version|release)/i;

describe("the product", () => {
    it("mentions old formats only in its migrations and the reader of snapshots", () => {
        const files = git("ls-files", "cli", "components", "config", "hosts", "package", ":!*.json").split("\n");
        const mentions = files
            .filter((file) => !knowOldFormats.test(file))
            .flatMap((file) =>
                readFileSync(join(projectFolder, file), "utf8")
                    .split("\n")
                    .flatMap((line) => (oldFormat.test(line) ? `${file}: ${line}` : [])),
            );
        assert.deepEqual(mentions, []);
    });
});
