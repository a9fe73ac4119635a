import { strict as assert } from "node:assert";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { withoutNodes } from "../../cli/recover/withoutNodes";
import { clustersInState, hostsOf } from "../../cli/stack/clusterInState";
import { stepTypes } from "../../components/pulumi/pluginTypes";
import { projectFolder } from "../../toolchain/projectState";
import { git } from "../support/git";
import { readStateFile, stateFile } from "../support/states/stateFile";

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

describe("the commands", () => {
    for (const file of readdirSync(dirname(stateFile("any")))) {
        const name = file.replace(".json.br", "");
        it(`find each host in the state ${name}, and can forget its workers`, () => {
            const { state } = readStateFile(name);
            const exported = JSON.stringify(state);
            const firstSteps = state.deployment.resources.flatMap(
                ({ urn, type }) =>
                    (stepTypes.includes(type) &&
                        /::release-(\w+)-(host|prepare|install-load-balancer)$/.exec(urn)?.[1]) ||
                    [],
            );
            const [cluster] = clustersInState(exported);
            assert.ok(cluster.masters.length > 0);
            assert.deepEqual(new Set(hostsOf(cluster).map(({ name }) => name)), new Set(firstSteps));
            const workers = cluster.workers.map(({ name }) => name);
            const [rest] = clustersInState(withoutNodes(exported, cluster.name, workers));
            assert.deepEqual([rest.workers, rest.masters], [[], cluster.masters]);
        });
    }
});
