import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { buildFlags } from "../../../toolchain/kubernetes/buildPart";
import { newestVersion } from "../../../toolchain/kubernetes/releases";
import { nodeSoftware } from "../../../toolchain/kubernetes/versions";

const read = (path: string): string => readFileSync(join(__dirname, "../../../toolchain", path), "utf8");

/** Returns the version that is compiled of each required module. */
function versionsOf(folder: string): Map<string, string> {
    const text = read(`${folder}/go.mod`).replace(/^exclude (\([^)]*\)|.*)/gm, "");
    const lines = text.matchAll(/^(?:\t|require |replace )(\S+) (?:=> \1 )?(v\S+)/gm);
    return new Map([...lines].map(([, module, version]) => [module, version]));
}

function exception(name: string): RegExp {
    const [, pattern] = new RegExp(`^${name}='(.*)'`, "m").exec(read("pulumi/share-versions.sh")) ?? assert.fail(name);
    return new RegExp(pattern);
}

describe("shared compilation", () => {
    const kubernetes = `kubernetes/modules/kubernetes-${newestVersion.kubernetes}`;
    const pairs: [follower: string, leader: string, except?: RegExp][] = [
        ["pulumi/engine", kubernetes, exception("not_from_kubernetes")],
        ["pulumi/kubernetes-plugin", kubernetes, exception("not_from_kubernetes")],
        ["pulumi/kubernetes-plugin", "pulumi/engine", exception("not_from_engine")],
        ["pulumi/bridge", "pulumi/engine", exception("not_from_engine")],
        ["command-plugin", "pulumi/kubernetes-plugin"],
        ...[
            `coredns-${newestVersion.coredns}`,
            `cri-tools-${nodeSoftware.criTools}`,
            `flannel-${nodeSoftware.flannel}`,
        ].map((name): [string, string, RegExp] => [
            `kubernetes/modules/${name}`,
            kubernetes,
            exception("not_for_bundle"),
        ]),
    ];
    for (const [follower, leader, except] of pairs) {
        it(`gives ${follower} the dependency versions of ${leader}`, () => {
            const leading = versionsOf(leader);
            const common = [...versionsOf(follower)].filter(([module]) => leading.has(module) && !except?.test(module));
            assert.ok(common.length > 10);
            assert.deepEqual(
                common.filter(([module, version]) => leading.get(module) !== version),
                [],
                `Run: toolchain/pulumi/share-versions.sh ${newestVersion.kubernetes}`,
            );
        });
    }

    it("keeps all optimizations in a bundle", () => {
        const flags = buildFlags({}).join(" ");
        assert.match(flags, /-gcflags=all=/);
        assert.doesNotMatch(flags, /[ =]-[lN]\b/);
    });
});
