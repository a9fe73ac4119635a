import { strict as assert } from "node:assert";
import { parse } from "yaml";
import { judge, type Recovery } from "../../cli/recover/judgement";
import { nextSteps, recoveryInWords } from "../../cli/recover/recoveryInWords";
import { restoreInWords } from "../../cli/recover/restorePlan";
import type { Survey, Told } from "../../cli/recover/survey";
import type { HostInState } from "../../cli/stack/clusterInState";
import { summary } from "../../components/cluster/plan/summary";
import { planCluster } from "../../config/clusterPlan";
import { smallCluster } from "../support/configs/examples";
import { codeBelow, codeIn, type Page, pages } from "../support/docs";
import { previousWith } from "../support/previousState";

describe("output in the emergency procedures", () => {
    const all = pages();
    const page = (path: string) => all.find((one) => one.path === path) as Page;

    /** The page shows this output, however it is indented. */
    function assertShows(path: string, output: string): void {
        const unindented = (text: string) => text.replaceAll(/^ +/gm, "").trim();
        const shown = codeIn(page(path), "text").map(unindented);
        assert.ok(
            shown.some((block) => block.startsWith(unindented(output))),
            `${path} does not show:\n${output}`,
        );
    }

    it("is that of a recovery from a lost quorum", () => {
        const masters = new Map<string, Told>([
            ["m1", { etcd: "no-quorum", index: 4711, members: 3 }],
            ["m2", { unreachable: "…" }],
            ["m3", { unreachable: "…" }],
        ]);
        const survey: Survey = { cluster: "prod", masters, ready: [] };
        const recovery = judge(survey, "m1") as Recovery;
        assertShows("docs/emergencies.md", recoveryInWords(survey, "m1", recovery));
        assertShows("docs/emergencies.md", nextSteps("m1", recovery));
    });

    it("is that of a restore", () => {
        const [m1, ...others] = ["m1", "m2", "m3"].map((name) => ({ name }) as HostInState);
        const snapshot = { name: "2026-12-20T13-23-50Z", taken: "2026-12-20T13:23:50Z", size: 1 };
        assertShows("docs/snapshots.md", restoreInWords({ snapshot, member: m1, master: m1, others, unreachable: [] }));
    });

    it("is that of the settings which replace a dead master", () => {
        const path = "docs/nodes.md";
        const { masters } = parse(codeBelow(path, "Replace a dead host", "yaml")[0]);
        const plan = planCluster(smallCluster({ masters, ssh: { knownHosts: "./known_hosts" } }));
        assertShows(path, summary(plan, previousWith(["m1", "m2", "m3", "w1"]), "m1"));
        assert.deepEqual(masters.at(-1).taints, []);
    });
});
