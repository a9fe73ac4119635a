import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { dirname } from "node:path";
import { controlPlaneFiles } from "../../../components/hostFiles/controlPlaneFiles";
import { patchFiles } from "../../../components/hostFiles/patches";
import { planCluster } from "../../../config/clusterPlan";
import { safeDefaults } from "../../../config/safeDefaults";
import type { ClusterConfig } from "../../../config/schema/cluster";
import type { TextOrFile } from "../../../config/schema/textOrFile";
import { externalCa, smallCluster } from "../../support/configs/examples";
import { register } from "../../support/engine/register";
import { savedAs, userFiles } from "../../support/userFiles";

describe("patches and files of the control plane", () => {
    const write = userFiles();
    const withPatch = (patch: TextOrFile, name = "kube-apiserver.yaml"): ClusterConfig =>
        smallCluster({ kubeadm: { patches: { [name]: patch } } });
    const delivered = (content: string | Buffer): string =>
        controlPlaneFiles(planCluster(smallCluster({ kubeadm: { files: { a: { file: write(content) } } } })))[0]
            .content;
    const text = "metadata:\r\n  annotations: {owner: Zoë}\r\n";

    it("reach hosts in UTF-8", () => {
        const plan = planCluster(withPatch({ file: write(savedAs["UTF-16LE"](text)) }));
        assert.equal(patchFiles(plan, plan.masters[0], "master")[0].content, text);
        assert.equal(delivered(savedAs["UTF-16BE"](text)), text);
    });

    it("lose their BOM", () => {
        for (const content of [text, readFileSync(externalCa.caFile, "utf8"), "token,user,1\n"]) {
            assert.equal(delivered(`\uFEFF${content}`), content);
        }
    });

    it("are mistakes with setting, file and line if they are broken", () => {
        const patch = "a: 1\n---\nb: &b [*b]\n";
        assert.throws(
            () => planCluster(withPatch({ file: write(patch, "p.yaml") })),
            /"\]\.file: ".*p\.yaml", line 3: has an alias/,
        );
        assert.throws(() => planCluster(withPatch(patch)), /\.yaml"\]: the text, line 3: has an alias/);
        assert.throws(() => delivered(Buffer.from(text, "latin1")), /files\.a\.file: ".*", line 2: is not UTF-8/);
    });

    describe("with arguments for encryption and audit", () => {
        const name = "kube-apiserver+json.yaml";
        const patch = ["--encryption-provider-config=/e", "--audit-policy-file=/a"]
            .map((value) => `- {op: add, path: /spec/containers/0/command/-, value: ${value}}\n`)
            .join("");
        const defaultsWith = (given: TextOrFile) =>
            Object.keys(safeDefaults(withPatch(given, name), () => ({ isNew: true })));

        it("replace the defaults of a new cluster, inline and in a file", () => {
            assert.deepEqual(defaultsWith(patch), []);
            assert.deepEqual(defaultsWith({ file: write(patch) }), []);
        });

        it("replace no default if they are in a comment", () => {
            const commented = `${patch.replace(/^-/gm, "# -")}- {op: remove, path: /a}\n`;
            assert.deepEqual(defaultsWith(commented), ["audit", "encryption"]);
            assert.deepEqual(defaultsWith({ file: write(commented) }), ["audit", "encryption"]);
        });

        it("leave a cluster the key that it has, and give warnings", () => {
            const config = { ...withPatch({ file: write(patch) }, name), audit: "metadata" as const };
            const completed = { resources: ["secrets"], generation: 1 };
            const defaults = safeDefaults(config, () => ({ isNew: false, completed }));
            assert.deepEqual(defaults, { encryption: completed });
            assert.deepEqual(
                planCluster({ ...config, ...defaults }).warnings.map((warning) => warning.split(":")[0]),
                ["cluster.encryption", "cluster.audit"],
            );
        });
    });
});

describe("certificates in files", () => {
    const write = userFiles();
    const pem = readFileSync(externalCa.caFile, "utf8");

    it("are read in UTF-16 for an external CA", () => {
        const caFile = write(savedAs["UTF-16LE"](pem));
        assert.equal(
            planCluster(smallCluster({ pki: { external: { ...externalCa, caFile } } })).pki.external?.caFile,
            caFile,
        );
    });

    it("are mistakes with the cause if those of an existing etcd cannot be read", () => {
        const files = { caFile: "./none.crt", certificateFile: dirname(write(pem)) };
        const etcd = { topology: "existing" as const, endpoints: ["https://192.0.2.31:2379"], ...files };
        assert.throws(
            () => planCluster(smallCluster({ etcd })),
            /2 mistakes.*\n.*etcd\.caFile: "\.\/none\.crt" does not exist.*\n.*etcd\.certificateFile: .* is a folder/,
        );
    });

    it("reach hosts without a BOM for an existing etcd", async () => {
        const stepsWith = async (content: string): Promise<unknown[]> => {
            const file = write(content);
            const etcd = {
                topology: "existing" as const,
                endpoints: ["https://192.0.2.31:2379"],
                caFile: file,
                certificateFile: file,
            };
            const resources = await register(["c", { ...smallCluster({ etcd }), etcdClientKey: "KEY" }]);
            return resources.filter(({ name }) => name === "c-first-master-found").map(({ inputs }) => inputs);
        };
        const plain = await stepsWith(pem);
        assert.equal(plain.length, 1);
        assert.deepEqual(await stepsWith(`\uFEFF${pem}`), plain);
    });
});
