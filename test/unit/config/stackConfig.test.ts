import { strict as assert } from "node:assert";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { readStack } from "../../../config/stackConfig";
import { ConfigError } from "../../../config/validation/configError";
import { smallCluster } from "../../support/configs/examples";

describe("stack configuration", () => {
    before(() =>
        pulumi.runtime.setMocks(
            { call: () => ({}), newResource: ({ id }) => ({ id, state: {} }) },
            "kubeadm-ha",
            "prod",
        ),
    );
    afterEach(() => pulumi.runtime.setAllConfig({}));

    function read(settings: Record<string, string>) {
        pulumi.runtime.setAllConfig(settings);
        return readStack(new pulumi.Config("kubeadm-ha"));
    }

    function mistakesOf(settings: Record<string, string>): string[] {
        try {
            read(settings);
        } catch (error) {
            assert.ok(error instanceof ConfigError, String(error));
            return error.mistakes.map(({ path, words }) => `${path}: ${words}`);
        }
        throw new assert.AssertionError({ message: "accepted" });
    }

    const cluster = JSON.stringify(smallCluster());

    it("contains the cluster and the master count, but no settings of other programs", () => {
        const stack = read({ "kubeadm-ha:cluster": cluster, "kubeadm-ha:masterCount": "3", "aws:region": "x" });
        const { sshPrivateKey, sshPrivateKeyPassword, sudoPassword, sudoPasswords, ...others } = stack;
        const { etcdClientKey, s3SecretAccessKey, ...known } = others;
        assert.deepEqual(known, { ...smallCluster(), masterCount: 3 });
        assert.deepEqual(
            [sshPrivateKey, sshPrivateKeyPassword, sudoPassword, sudoPasswords, etcdClientKey, s3SecretAccessKey],
            [undefined, undefined, undefined, {}, undefined, undefined],
        );
        assert.equal(read({ "kubeadm-ha:cluster": cluster }).masterCount, undefined);
    });

    it("reports a missing setting of the cluster", () => {
        const { kubernetesVersion, ...others } = smallCluster();
        const [mistake] = mistakesOf({ "kubeadm-ha:cluster": JSON.stringify(others) });
        assert.match(mistake, /^cluster\.kubernetesVersion: is missing/);
    });

    it("reports errors in setting names and in the cluster at once", () => {
        const bad = JSON.stringify({ ...smallCluster(), endpoint: "x" });
        assert.deepEqual(
            mistakesOf({ "kubeadm-ha:cluster": bad, "kubeadm-ha:mastercount": "5", "kubeadm-ha:masterCount": "five" }),
            [
                "kubeadm-ha:mastercount: is not a known setting; did you mean kubeadm-ha:masterCount? ('pulumi config rm kubeadm-ha:mastercount' removes it)",
                'masterCount: "five" is a string, but must be a whole number',
                'cluster.endpoint: "x" has no port; the form is host:port',
            ],
        );
    });

    it("reads additional workers from a separate file", () => {
        const folder = mkdtempSync(join(tmpdir(), "workers-"));
        const file = join(folder, "workers.yaml");
        const settings = { "kubeadm-ha:cluster": cluster, "kubeadm-ha:workersFile": file };
        try {
            writeFileSync(file, "- {name: w2, host: 192.0.2.22}\n");
            assert.deepEqual(
                read(settings).workers?.map(({ name }) => name),
                ["w1", "w2"],
            );
            writeFileSync(file, "workers: []\n");
            assert.match(mistakesOf(settings)[0], /^workersFile: ".*" is not a list/);
        } finally {
            rmSync(folder, { recursive: true });
        }
        assert.match(mistakesOf(settings)[0], /^workersFile: ".*" does not exist \(paths are relative/);
    });

    it("refuses a stack without a cluster", () => {
        assert.deepEqual(mistakesOf({}), [
            "cluster: is missing; describe the cluster in the stack's file, under config, as kubeadm-ha:cluster",
        ]);
    });
});
