import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import * as fc from "fast-check";
import { initConfiguration } from "../../components/hostFiles/kubeadmConfiguration";
import { planCluster } from "../../config/clusterPlan";
import { readManifest } from "../../config/files/readManifest";
import { readYaml } from "../../config/files/readYaml";
import { writeYaml } from "../../config/files/writeYaml";
import { kubeadmPath, kubectlPath } from "../../toolchain/locate";
import { awkwardText, lookAlike } from "../support/awkwardText";
import { hostKey, smallCluster } from "../support/configs/examples";
import { manifestWith, readByKubectl } from "../support/kubernetesYaml";
import { userFiles } from "../support/userFiles";

describe("YAML in the real kubectl and kubeadm", () => {
    const write = userFiles();

    function run(program: string, args: string[]): string {
        const { error, status, stdout, stderr } = spawnSync(program, args, { encoding: "utf8", maxBuffer: 2 ** 26 });
        assert.ifError(error);
        assert.equal(status, 0, stderr);
        return stdout;
    }

    /** Returns the field `value` of the manifest's object. With --local, kubectl asks no server. */
    function valueInKubectl(manifest: string): unknown {
        const args = ["label", "--local", "--kubeconfig", write(""), "-f", write(manifest), "-o", "json", "a=b"];
        return JSON.parse(run(kubectlPath(), args)).value;
    }

    it("is read by kubectl as the unit tests expect", () => {
        for (const [yaml, value] of readByKubectl) {
            assert.deepEqual(valueInKubectl(manifestWith(yaml)), value, yaml);
        }
    });

    it("is read by kubectl as by this program, for text that looks like another type", async () => {
        const words = (await fc.sample(lookAlike, { seed: 1, numRuns: 3000 })).filter(
            (word) => !/^-$|:$|inf|nan/i.test(word),
        );
        const text = manifestWith(words.map((word) => `\n- ${word}`).join(""));
        // As JSON, in which -0 is 0.
        const [{ value }] = readManifest({ text, source: "the text" });
        assert.equal(JSON.stringify(value, null, 1), JSON.stringify(valueInKubectl(text), null, 1));
    });

    it("has the written text for kubectl", async () => {
        const value = (await fc.sample(awkwardText, { seed: 1, numRuns: 3000 })).map((text) => ({ [text]: text }));
        const object = { apiVersion: "example.com/v1", kind: "Sample", metadata: { name: "a" }, value };
        assert.deepEqual(valueInKubectl(writeYaml(object, { lineWidth: 0 })), value);
    });

    it("has the written taints and arguments for kubeadm", async () => {
        const taints = ["yes", "off", "1_000"].map((value) => ({ key: value, value, effect: "NoSchedule" as const }));
        // kubeadm cannot write these characters again.
        const extraArgs = (await fc.sample(awkwardText, { seed: 1, numRuns: 500 }))
            .filter((text) => !/[\x7f-\x9f\u2028\u2029\ufffe\uffff]/.test(text))
            .map((value, index) => ({ name: `a${index}`, value }));
        const plan = planCluster(smallCluster({ masters: [{ name: "no", host: "192.0.2.11", hostKey, taints }] }));
        plan.kubeadm.clusterConfiguration.scheduler = { extraArgs };
        const file = write(initConfiguration(plan, plan.masters[0]));
        // This command prints what kubeadm has read.
        const text = run(kubeadmPath(), ["config", "migrate", "--old-config", file]);
        const [init, cluster] = readYaml({ text, source: "kubeadm" }, { of: "kubernetes" }).map(
            ({ value }) => value as Record<string, Record<string, unknown>>,
        );
        assert.deepEqual([init.nodeRegistration.name, init.nodeRegistration.taints], ["no", taints]);
        assert.deepEqual(cluster.scheduler.extraArgs, extraArgs);
    });
});
