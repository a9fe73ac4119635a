import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { brotliDecompressSync } from "node:zlib";
import { runStep } from "../../../cli/hostSteps";
import { clustersInState } from "../../../cli/stack/clusterInState";
import { HostRunner } from "../../../components/ssh/hostRunner";
import { projectFolder } from "../../../toolchain/projectState";

interface Resource {
    urn: string;
    id?: string;
}

describe("steps of recover and snapshot", () => {
    const { run } = HostRunner.prototype;
    const isId = ({ urn }: Resource) => urn.endsWith("::release-id");
    before(() => {
        HostRunner.prototype.run = async (_connection, _command, stdin) => stdin;
    });
    after(() => {
        HostRunner.prototype.run = run;
    });

    for (const release of ["0.1.0", "0.2.0", "05c9130"]) {
        it(`name the cluster on every host, with a state of ${release}`, async () => {
            const resources = resourcesOf(release);
            assert.deepEqual(await linesAfterScripts(resources), [`#cluster ${resources.find(isId)?.id}`]);
        });
    }

    it("run with a state that has no cluster id", async () => {
        assert.deepEqual(await linesAfterScripts(resourcesOf("0.1.0").filter((one) => !isId(one))), ["#last"]);
    });

    function resourcesOf(release: string): Resource[] {
        const file = readFileSync(join(projectFolder, `test/fixtures/states/${release}.json.br`));
        return JSON.parse(brotliDecompressSync(file).toString()).state.deployment.resources;
    }

    /** The different second lines of stdin that the hosts get. */
    async function linesAfterScripts(resources: Resource[]): Promise<string[]> {
        const [{ masters, workers, loadBalancers }] = clustersInState(JSON.stringify({ deployment: { resources } }));
        const hosts = [...masters, ...workers, ...loadBalancers];
        const outcomes = [...(await runStep({ hosts, step: "survey", say: assert.fail })).values()];
        return [...new Set(outcomes.map((one) => ("stdout" in one ? one.stdout.split("\n")[1] : one.failed)))];
    }
});
