import { strict as assert } from "node:assert";
import * as fc from "fast-check";
import { stringify } from "yaml";
import { workerJoinConfiguration } from "../../../components/hostFiles/kubeadmConfiguration";
import { planCluster } from "../../../config/clusterPlan";
import { readYaml } from "../../../config/files/readYaml";
import { writeYaml } from "../../../config/files/writeYaml";
import { awkwardText } from "../../support/awkwardText";
import { hostKey, smallCluster } from "../../support/configs/examples";

const read = (text: string): unknown => readYaml({ text, source: "F" }, { of: "kubernetes" })[0].value;

describe("YAML for Kubernetes", () => {
    it("keeps any text, as a value and as a key", () => {
        const keepsText = fc.property(awkwardText, fc.constantFrom(0, 80), (text, lineWidth) => {
            const tree = { list: [{ value: text }, text], keys: { [text]: 1 }, last: text };
            assert.deepEqual(read(writeYaml(tree, { lineWidth })), tree);
        });
        return fc.assert(keepsText, { seed: 1, numRuns: 1500 });
    });

    it("has quotes around a taint's value that kubeadm would read as another type", () => {
        for (const value of ["yes", "off", "y", "1_000", "0b1", "0X1F"]) {
            const taints = [{ key: "gpu", value, effect: "NoSchedule" as const }];
            const plan = planCluster(smallCluster({ workers: [{ name: "w1", host: "192.0.2.21", hostKey, taints }] }));
            assert.match(workerJoinConfiguration(plan, plan.workers[0]), new RegExp(`value: "${value}"\n`));
        }
    });

    it("is the same as in earlier versions for values that need no new quotes", () => {
        const texts = "2026-01-02 1:30 10.0.0.1 10.0.0.0/8 1.37.2 7s 1e999x true 0400 1.10 << = yES ë 5% - fe80::1";
        const tree = {
            texts: [...texts.split(" "), "", "a: b", 'a"b', "a\n\tb\n", " a\nb"],
            others: [1.5, true, null],
        };
        assert.equal(writeYaml(tree), stringify(tree));
    });
});

describe("limits of YAML", () => {
    const nested = (levels: number): string => `${"[".repeat(levels)}1${"]".repeat(levels)}`;

    it("allow 100 levels, and no more", () => {
        assert.equal(JSON.stringify(read(nested(100))), nested(100));
        const indented = Array.from({ length: 200 }, (_, level) => `${" ".repeat(level)}a:\n`).join("");
        const byAlias = `a: &a ${nested(60)}\nb: ${nested(60).replace("1", "*a")}`;
        for (const text of [nested(101), nested(20_000), `${"- ".repeat(20_000)}a`, indented, byAlias]) {
            assert.throws(() => read(text), /F, line \d+: is nested more deeply than the limit of 100 levels/);
        }
    });

    it("allow no more values than fit into memory", () => {
        for (const text of ["- a\n".repeat(500_001), `[${"a,".repeat(4e6)}]`]) {
            assert.throws(() => read(text), /F has more than the limit of 500,000 lines and commas/);
        }
    });

    it("allow many aliases, but none that expand without bounds", () => {
        assert.equal((read(`- &a {b: c}\n${"- *a\n".repeat(5000)}`) as unknown[]).length, 5001);
        const levels = Array.from({ length: 30 }, (_, at) => `- &a${at + 1} [${`*a${at},`.repeat(9)}]\n`);
        assert.throws(() => read(`- &a0 x\n${levels.join("")}`), /F, line 8: has aliases that expand to more than/);
        assert.throws(() => read("a: 1\nb: &b [*b]"), /F, line 2: has an alias inside the value that it stands for/);
    });
});
