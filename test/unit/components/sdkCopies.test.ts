import { strict as assert } from "node:assert";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type * as pulumi from "@pulumi/pulumi";
import { resetOptions } from "@pulumi/pulumi/runtime/settings";
import { withLocalStorage } from "@pulumi/pulumi/runtime/state";
import { KubeadmCluster } from "../../../components";
import { keepSecretsOutOfDebugLog } from "../../../components/pulumi/debugLog";
import { hideFields } from "../../../components/pulumi/hideFields";
import { requireResourceFields, requireSdkParts } from "../../../components/pulumi/sdkParts";
import { withTemporaryFolder } from "../../../toolchain/temporaryFolder";
import { smallCluster } from "../../support/configs/examples";
import { freePort } from "../../support/port";

/** The private parts of @pulumi/pulumi 3.279 that the guards use in another copy. */
const parts = {
    "log/index.js": "exports.hasErrors = () => false;",
    "proto/resource_pb.js": "exports.RegisterResourceResponse = class { getResult() {} };",
    "runtime/settings.js": `
        class Client {
            registerResource(request, answer) { answer(null, { toString: () => "PRIVATE KEY" }); }
            readResource() {} invoke() {} call() {} signalAndWaitForShutdown() {}
        }
        exports.getMonitor = () => new Client();`,
};

/** Runs `act` as a program that has loaded a second copy of the SDK, in whose paths and code one word is renamed. */
function withCopy(version: string, renamed: string, act: (folder: string) => unknown, hasEngine = true) {
    return withTemporaryFolder(async (project) => {
        const folder = join(project, "node_modules/@pulumi/pulumi");
        const files = { ...parts, "package.json": JSON.stringify({ version }), "index.js": "" };
        for (const [path, text] of Object.entries(files)) {
            const file = join(folder, path.replace(renamed, "renamed"));
            mkdirSync(dirname(file), { recursive: true });
            writeFileSync(file, text.replace(renamed, "renamed"));
        }
        require(folder);
        const monitor = hasEngine ? `127.0.0.1:${await freePort()}` : "";
        try {
            await withLocalStorage(() => {
                resetOptions("project", "stack", 1, "", monitor, true, "organization");
                return act(folder);
            });
        } finally {
            for (const file of Object.keys(require.cache).filter((name) => name.startsWith(folder))) {
                delete require.cache[file];
            }
        }
    });
}

describe("another version of Pulumi's SDK in the user's project", () => {
    const construct = () => new KubeadmCluster("c", smallCluster());

    it("cannot log the engine's answers, in whatever words", () =>
        withCopy("3.150.0", "nothing", (folder) => {
            keepSecretsOutOfDebugLog();
            const logged = [];
            const monitor = require(join(folder, "runtime/settings")).getMonitor();
            monitor.registerResource({}, (_, response) => logged.push(`answer: ${response}`));
            assert.deepEqual(logged, ["answer: (left out: it may hold secrets)"]);
        }));

    for (const [renamed, missing] of [
        ["getResult", "RegisterResourceResponse.getResult"],
        ["signalAndWaitForShutdown", "monitor.signalAndWaitForShutdown"],
        ["readResource", "monitor.readResource"],
        ["hasErrors", "log.hasErrors"],
        ["runtime", "getMonitor"],
    ]) {
        it(`fails the run with its version if it is newer and has renamed ${renamed}`, () =>
            withCopy("3.300.0", renamed, (folder) =>
                assert.throws(construct, ({ message }: Error) =>
                    message.startsWith(`@pulumi/pulumi 3.300.0 in ${folder} lacks ${missing}.`),
                ),
            ));
    }

    it("is accepted if it is newer and has all parts, or is older than a part", async () => {
        await withCopy("4.0.0", "nothing", () => assert.doesNotThrow(requireSdkParts));
        await withCopy("3.150.0", "signalAndWaitForShutdown", () => assert.doesNotThrow(requireSdkParts));
    });

    it("is refused by name if it keeps an inline program's engine to itself", () =>
        withCopy(
            "3.150.0",
            "nothing",
            async () => {
                const refusal = /@pulumi\/pulumi 3\.150\.0 .* Install @pulumi\/pulumi 3\.202 or newer/;
                assert.throws(construct, refusal);
                await assert.rejects(KubeadmCluster.create("c", smallCluster()), refusal);
            },
            false,
        ));

    it("is refused by name if it has started the program, and knows no hooks", () =>
        withCopy("3.150.0", "nothing", (folder) => {
            const [script] = process.argv.splice(1, 1, join(folder, "cmd/run/index.js"));
            try {
                assert.throws(construct, /@pulumi\/pulumi 3\.150\.0 .* is too old/);
            } finally {
                process.argv[1] = script;
            }
        }));

    it("fails the run if it exports hidden fields", () => {
        const component = { urn: "urn", key: "PRIVATE KEY" };
        hideFields(component as unknown as pulumi.Resource);
        assert.deepEqual({ ...component }, { urn: "urn" });
        const exportAll = () => Object.getOwnPropertyNames(component).map((name) => component[name]);
        assert.throws(exportAll, /@pulumi\/pulumi \d+\.\d+\.\d+ .* exports the hidden fields/);
    });

    it("fails the run if resources lack the fields that a rename needs", () =>
        withCopy("3.150.0", "nothing", () => {
            const parent = {} as pulumi.Resource;
            assert.throws(
                () => requireResourceFields({} as pulumi.Resource, parent),
                /@pulumi\/pulumi \d+\.\d+\.\d+ .* lacks __name, __aliases, __parentResource\./,
            );
        }));
});
