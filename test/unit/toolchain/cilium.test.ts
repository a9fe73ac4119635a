import { strict as assert } from "node:assert";
import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ciliumVersion } from "../../../components/addons/cilium";
import { cilium } from "../../../toolchain/cilium/cilium";
import { SourceRefused } from "../../../toolchain/piece";
import { projectFolder } from "../../../toolchain/projectState";

describe("the toolchain's Cilium", () => {
    it("has the version that clusters get", () => {
        const pinned = readFileSync(join(projectFolder, "toolchain/cilium/module/go.mod"), "utf8");
        assert.equal(cilium.version, ciliumVersion);
        assert.ok(pinned.includes(`github.com/cilium/cilium v${ciliumVersion}`));
    });

    describe("as an official download", () => {
        const digest = createHash("sha256").update("chart").digest("hex");
        let scratch: string;
        beforeEach(() => {
            scratch = mkdtempSync(join(tmpdir(), "cilium-"));
        });
        afterEach(() => rmSync(scratch, { recursive: true }));

        /** Serves an index with this version, and no image. Source of its form: helm/helm, pkg/repo/index.go */
        async function requestsWith(version) {
            const requests = [];
            const download = async (url, to, expected) => {
                requests.push([url, expected]);
                if (!url.startsWith("https://helm.cilium.io/")) {
                    throw new SourceRefused("no registry");
                }
                writeFileSync(
                    to,
                    `apiVersion: v1\nentries:\n  cilium:\n  - { version: ${version}, digest: ${digest} }\n`,
                );
            };
            await assert.rejects(cilium.sources[0].make(scratch, { scratch, download } as never), SourceRefused);
            return requests.slice(1);
        }

        it("checks the chart against its repository's index, and then asks for the images", async () => {
            assert.deepEqual(await requestsWith(ciliumVersion), [
                [`https://helm.cilium.io/cilium-${ciliumVersion}.tgz`, { sha256: digest }],
                [`https://quay.io/v2/cilium/cilium/manifests/v${ciliumVersion}`, {}],
            ]);
        });

        it("takes no chart that the index does not list", async () => {
            assert.deepEqual(await requestsWith("1.20.0"), []);
        });
    });
});
