import { strict as assert } from "node:assert";
import { gzipSync } from "node:zlib";
import { networkManifest } from "../../../components/addons/networkManifest";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { smallCluster } from "../../support/configs/examples";
import { register } from "../../support/engine/register";
import { manifestWith, readByKubectl } from "../../support/kubernetesYaml";
import { savedAs, userFiles } from "../../support/userFiles";

describe("the network's manifest", () => {
    const write = userFiles();
    const clusterWith = (content: string | Buffer): ClusterConfig =>
        smallCluster({ network: { cni: { manifest: write(content, "cni.yaml") } } });
    const read = (content: string | Buffer) => networkManifest(planCluster(clusterWith(content)));
    const valuesOf = (content: string | Buffer) => read(content)?.objects.map(({ value }) => value);

    for (const [yaml, value] of readByKubectl) {
        it(`has what kubectl reads for ${JSON.stringify(yaml)}`, () => {
            assert.deepEqual(valuesOf(manifestWith(yaml)), [value]);
        });
    }

    it("reaches the engine with an octal mode as its value", async () => {
        const resources = await register(["c", clusterWith(manifestWith("{defaultMode: 0400}"))]);
        assert.deepEqual(resources.find(({ name }) => name === "c-addons-network-sample-a")?.inputs.value, {
            defaultMode: 256,
        });
    });

    it("is the same in each encoding, with any line end, and joined from files with a BOM", () => {
        const text = `---\n${manifestWith("|\n  Zoë\n  b")}---\n# empty\n---\n\uFEFF${manifestWith("2", "b")}`;
        for (const save of Object.values(savedAs)) {
            for (const end of ["\n", "\r\n", "\r"]) {
                assert.deepEqual(valuesOf(save(text.replaceAll("\n", end))), ["Zoë\nb\n", 2]);
            }
        }
    });

    it("has the items of lists, and the last of two objects with the same name", () => {
        const roles = { apiVersion: "rbac/v1", kind: "RoleList", items: [{ metadata: { name: "r" } }] };
        const list = JSON.stringify({ apiVersion: "v1", kind: "List", items: [roles] }, null, "\t");
        assert.deepEqual(read(list)?.objects, [{ apiVersion: "rbac/v1", kind: "Role", metadata: { name: "r" } }]);
        assert.deepEqual(valuesOf(`${manifestWith("1")}---\n${manifestWith("2")}`), [2]);
    });

    it("has no empty keys in custom resources, except in the values of a chart", () => {
        const value = "{ a: , b: [{ c: ~ }, null], d: { values: null }, values: { e: null } }";
        assert.deepEqual(valuesOf(manifestWith(value)), [{ b: [{}, null], d: {}, values: { e: null } }]);
    });

    it("keeps the empty entries of ConfigMaps and Secrets, which a change would replace", () => {
        const entries = { apiVersion: "v1", metadata: { name: "a" }, data: { empty: null } };
        const [map, secret] = ["ConfigMap", "Secret"].map((kind) => ({ ...entries, kind }));
        const items = [map, { ...secret, stringData: null }];
        assert.deepEqual(read(JSON.stringify({ apiVersion: "v1", kind: "List", items }))?.objects, [map, secret]);
    });

    const refused: [string, string | Buffer, string][] = [
        ["is empty", "", " has no Kubernetes object"],
        ["has only comments", "---\n# Source: a.yaml\n---\n", " has no Kubernetes object"],
        ["has an unclosed quote", `${manifestWith('"a')}b: "c"\n`, ", line 5: is not YAML: Missing closing"],
        ["has a tab as indentation", manifestWith("\n\ta: b"), ", line 6: is not YAML: it is indented with a tab"],
        ["has a no-break space", manifestWith("1").replace(": ", ":\u00a0"), ", line 1: .* no-break space"],
        ["is copied from Markdown", `\`\`\`yaml\n${manifestWith("1")}`, ", line 1: .* of Markdown"],
        ["is a server's error", "404: Not Found", ", line 1: is not a Kubernetes object: it has no apiVersion"],
        ["is a web page", "\n<html></html>", ", line 2: is not a Kubernetes object"],
        ["is cut off", `${manifestWith("1")}---\napiVersion: v1\nkind: Pod\n`, ", line 7: .* no metadata.name"],
        ["has a name that is not text", manifestWith("1", "no"), ", line 4: .* metadata.name is empty or not text"],
        ["is a template", manifestWith("{{ .Values.a }}"), ", line 5: .* is it a template"],
        ["has an alias of itself", manifestWith("&a [*a]"), ", line 5: has an alias inside"],
        ["has an alias without anchor", manifestWith("*.example.com"), ", line 5: has an alias without an anchor"],
        ["merges text", manifestWith("{<<: a}"), ", line 5: has a merge key"],
        ["has an infinite number", manifestWith(".inf"), ", line 5: has the number .inf"],
        ["is compressed", gzipSync(manifestWith("1")), ", line 1: is not UTF-8, but binary"],
        ["is in Windows-1252", Buffer.from(manifestWith("Zoë"), "latin1"), ", line 5: is not UTF-8"],
        ["has a terminal's colours", manifestWith("\x1b[1m"), ", line 5: has a control character"],
    ];
    for (const [title, content, words] of refused) {
        it(`is a mistake if it ${title}`, () => {
            const message = new RegExp(`cluster\\.network\\.cni\\.manifest: ".*cni\\.yaml"${words}`);
            assert.throws(() => planCluster(clusterWith(content)), { name: "ConfigError", message });
        });
    }

    it("is not quoted in an error, because it may have Secrets", () => {
        for (const yaml of [
            '"a" hunter2',
            "|hunter2",
            "[a] hunter2",
            "]hunter2",
            "a\n...\n%hunter2\n]",
            "!hunter2!a b",
        ]) {
            assert.throws(
                () => read(manifestWith(yaml)),
                ({ message }: Error) => /is not YAML/.test(message) && !message.includes("hunter2"),
            );
        }
    });
});
