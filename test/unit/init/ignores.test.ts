import { strict as assert } from "node:assert";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Project } from "../../../cli/init/project";
import { projectFolder } from "../../../toolchain/projectState";

describe("the .gitignore of a new project", () => {
    it("has the default folder of 'kubeadm-ha bundle', and the snapshot key that the docs write", () => {
        const [before, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), "project-"))];
        process.chdir(folder);
        try {
            mkdirSync("node_modules");
            symlinkSync(projectFolder, "node_modules/kubeadm-ha");
            const config = { kubernetesVersion: "1.37.2", masters: [{ name: "m1", host: "192.0.2.1" }] };
            const files = new Project("prod").files(config, { file: "known_hosts", added: "" });
            assert.match(files.get(".gitignore") ?? "", /^\/bundles$/m);
            assert.match(files.get(".gitignore") ?? "", /^key\.txt$/m);
        } finally {
            process.chdir(before);
            rmSync(folder, { recursive: true });
        }
    });
});
