import { strict as assert } from "node:assert";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { brotliDecompressSync } from "node:zlib";
import { clustersInState } from "../../../cli/stack/clusterInState";
import { stateFormat } from "../../../components/migrations/format";
import { clusterType } from "../../../components/pulumi/clusterTypes";
import { compare } from "../../../config/upgradePolicy";
import { version } from "../../../package.json";
import { projectFolder } from "../../../toolchain/projectState";

const fixtures = join(projectFolder, "test", "fixtures", "states");

function formatOf(release: string): number {
    const { state } = JSON.parse(brotliDecompressSync(readFileSync(join(fixtures, `${release}.json.br`))).toString());
    return state.deployment.resources.find(({ type }) => type === clusterType).outputs.record?.format ?? 0;
}

describe("the format of the state", () => {
    it("is higher than that of the release before, which therefore refuses this version's states", () => {
        const releases = readdirSync(fixtures).flatMap((file) => /^\d+\.\d+\.\d+/.exec(file) ?? []);
        const before = releases
            .filter((release) => compare(release, version) < 0)
            .sort(compare)
            .at(-1);
        assert.ok(formatOf(before) > 0 && stateFormat > formatOf(before), "raise stateFormat in format.ts");
    });

    it("keeps the commands from using the state of a later release", () => {
        const read = (format: number) => {
            const resources = [
                { urn: `urn:pulumi:s::p::${clusterType}::prod`, type: clusterType, outputs: { record: { format } } },
            ];
            return clustersInState(JSON.stringify({ deployment: { resources } }));
        };
        assert.equal(read(stateFormat).length, 1);
        assert.throws(() => read(stateFormat + 1), /A newer version of kubeadm-ha has written this stack's state/);
    });
});
