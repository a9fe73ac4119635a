import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Judgement, judgePlan } from "../../../cli/checkPlan/judgement";
import { projectFolder } from "../../../toolchain/projectState";
import { assertGolden } from "../../support/golden";
import { savedAs } from "../../support/userFiles";

const fileOf = (name: string) => join(projectFolder, "test", "golden", "plans", "ci", `${name}.json`);
/** Plan that the real engine created (test/preview/ciCheck.test.ts). */
const planOf = (name: string) => readFileSync(fileOf(name), "utf8");

interface Step {
    op: string;
    urn: string;
    oldState?: object;
    newState?: object;
}

const urn = (types: string, name: string) =>
    `urn:pulumi:prod::kubeadm-ha::kubeadm:index:KubeadmCluster$${types}::${name}`;
const master = "kubeadm:index:JoiningMaster";
const parent = urn(master, "prod-m1");
const step = (op: string, name: string, state: object = {}): Step => ({
    op,
    urn: urn(`${master}$command:remote:Command`, `prod-m1-${name}`),
    [op === "create" ? "newState" : "oldState"]: { parent, ...state },
});

/** The steps for the component of m1 and its record. */
const ofHost = (op: string, input: object = {}): Step[] => [
    { op, urn: parent, oldState: {} },
    { op, urn: urn(`${master}$pulumi:index:Stash`, "prod-m1-record"), oldState: { parent, inputs: { input } } },
];

function judge(...steps: Step[]): Judgement {
    const diagnostics = ["prod", "prod-eu"].map((name) => ({
        urn: `urn:pulumi:prod::kubeadm-ha::kubeadm:index:KubeadmCluster::${name}`,
        severity: "info",
        message: "Kubernetes 1.37.2 at 192.0.2.10:6443, with 1 master and 0 workers. No host joins or leaves.",
    }));
    return judgePlan(JSON.stringify({ steps, changeSummary: {}, diagnostics }), { resources: true });
}

describe("CI check of a plan", () => {
    const verdicts = {
        grow: "passes",
        "drop-worker": "passes",
        address: "passes",
        "lost-deleted": "passes",
        settings: "passes",
        renewal: "passes",
        administrator: "passes",
        upgrade: "passes",
        downgrade: "is refused with the label too",
        shrink: "needs the label",
        lost: "needs the label",
        replace: "is refused with the label too",
        "rotate-trust": "passes",
        "rotate-sign": "passes",
        "rotate-drop": "passes",
        "rotate-early": "is refused with the label too",
        "rotate-at-once": "is refused with the label too",
    };
    for (const [name, verdict] of Object.entries(verdicts)) {
        it(`reports that the plan '${name}' ${verdict}`, () => {
            const { passes, words } = judgePlan(planOf(name), {});
            assertGolden(`ci/${name}.md`, words);
            assert.equal(passes, verdict === "passes");
            const allowed = judgePlan(planOf(name), { allowRemovingMasters: true });
            assert.equal(allowed.passes, verdict !== "is refused with the label too");
        });
    }

    it("begins with the preview's summary, and names resources only on request", () => {
        const { words } = judgePlan(planOf("grow"), {});
        assert.match(words, /^### Plan of plan\n\nKubernetes 1\.37\.2 at .* m6 joins\.\n\nlb reloads nginx/);
        assert.doesNotMatch(words, /record|stage|back-ends/);
        assert.match(judgePlan(planOf("grow"), { resources: true }).words, /^ {2}- create host, join/m);
    });

    it("counts as the engine does", () => {
        const plan = JSON.stringify({ steps: [step("create", "join")], changeSummary: { create: 66, same: 1 } });
        assert.match(judgePlan(plan, {}).words, /^Resources: 66 to create, 1 unchanged$/m);
    });

    it("refuses the rest of an interrupted removal of a master", () => {
        assert.match(judge({ op: "delete", urn: parent, oldState: {} }).words, /Refused[\s\S]*prod-m1 leaves/);
    });

    it("refuses to delete or replace a master, and refuses unknown operations on it", () => {
        for (const op of ["delete", "replace", "delete-replaced", "discard", "something-new"]) {
            assert.equal(judge(...ofHost(op)).passes, false, op);
        }
        assert.ok(judge(...ofHost("update")).passes);
    });

    it("passes a replaced step of a master, which only runs again", () => {
        for (const name of ["host", "join", "node"]) {
            for (const op of ["update", "replace", "delete-replaced"]) {
                assert.ok(judge(step(op, name)).passes, `${op} ${name}`);
            }
        }
    });

    it("refuses an upgrade that Kubernetes does not support", () => {
        const version = (number: string) => ({ inputs: { update: `sh /x/step maintain ${number} abc` } });
        const from = (old: string, next: string) => ({
            ...step("update", "node", version(old)),
            newState: { parent, ...version(next) },
        });
        assert.ok(judge(from("1.35.4", "1.36.3")).passes);
        assert.ok(judge(from("1.36.3", "1.36.10")).passes);
        assert.match(judge(from("1.34.1", "1.36.3")).words, /one minor version at a time; upgrade to 1\.35 first/);
        assert.match(judge(from("1.36.10", "1.36.9")).words, /does not support downgrades/);
        assert.equal(judge(from("1.36.10", "1.36.9")).passes, false);
    });

    it("passes the way back from an upgrade only while another master has the previous version, or in a rollback", () => {
        const maintain = (version: string) => ({ inputs: { update: `sh /x/step maintain ${version} abc` } });
        const back = (name: string) => ({
            op: "update",
            urn: urn(`${master}$command:remote:Command`, `prod-${name}-node`),
            oldState: { parent: urn(master, `prod-${name}`), ...maintain("1.37.2") },
            newState: { parent: urn(master, `prod-${name}`), ...maintain("1.36.3") },
        });
        const other = { ...back("m2"), urn: urn(`${master}$command:remote:Command`, "prod-m2-stage") };
        const staged = {
            ...other,
            oldState: { parent: other.oldState.parent },
            newState: { parent: other.newState.parent },
        };
        assert.ok(judge(back("m1"), staged).passes);
        assert.equal(judge(back("m1"), back("m2")).passes, false);
        const record = (input: string) => ({
            op: "create",
            urn: urn("pulumi:index:Stash", "prod-rollbacks"),
            newState: { inputs: { input } },
        });
        assert.ok(judge(back("m1"), back("m2"), record("1.37.2")).passes);
        assert.equal(judge(back("m1"), back("m2"), record("1.36.3")).passes, false);
    });

    it("passes the deletion of a master only if its record says that it was lost", () => {
        assert.ok(judge(...ofHost("delete", { lost: true }), step("delete", "forget")).passes);
        assert.equal(judge(...ofHost("delete"), step("delete", "forget")).passes, false);
    });

    it("refuses to turn a master into a worker", () => {
        const joins = { op: "create", urn: urn("command:remote:Command", "prod-m1-join"), newState: {} };
        assert.match(
            judge(...ofHost("delete"), step("delete", "join"), joins).words,
            /\(worker\): 1 to create[\s\S]*Refused[\s\S]*m1 leaves/,
        );
    });

    it("passes a new initialization host, but refuses to delete its record", () => {
        const record = (op: string) => ({
            op,
            urn: urn("kubeadm:index:FirstMaster$pulumi:index:Stash", "prod-init-host"),
            oldState: { parent: urn("kubeadm:index:FirstMaster", "prod-first-master") },
            newState: op === "delete" ? undefined : { parent: urn("kubeadm:index:FirstMaster", "prod-first-master") },
        });
        assert.equal(judge(record("create-replacement"), record("replace"), record("delete-replaced")).passes, true);
        assert.equal(judge(record("delete")).passes, false);
    });

    it("refuses to delete the initialization, the PKI or a cluster, even in a parent component", () => {
        const below = urn("kubeadm:index:Pki$kubeadm:index:CertificateAuthority$tls:index/x:X", "prod-pki-etcd-ca");
        for (const gone of [
            below,
            below.replace("kubeadm:index:KubeadmCluster", "my:own:Platform$kubeadm:index:KubeadmCluster"),
            urn("kubeadm:index:Pki", "prod-pki"),
            urn("kubeadm:index:FirstMaster$command:remote:Command", "prod-first-master-found"),
        ]) {
            const plan = JSON.stringify({ steps: [{ op: "delete", urn: gone }], changeSummary: { delete: 1 } });
            const { passes, words } = judgePlan(plan, { allowRemovingMasters: true });
            assert.ok(!passes, gone);
            assert.match(words, /No label allows/);
        }
    });

    it("reports that nothing changes, and lists changes outside the cluster", () => {
        const stack = { op: "same", urn: "urn:pulumi:prod::kubeadm-ha::pulumi:pulumi:Stack::kubeadm-ha-prod" };
        assert.match(judge(stack).words, /Nothing changes/);
        const own = { op: "delete", urn: "urn:pulumi:prod::kubeadm-ha::random:index/randomPet:RandomPet::pet" };
        assert.match(judge(stack, own).words, /outside the cluster\*\*: 1 to delete\n {2}- delete pet/);
    });

    it("prints no values of inputs, outputs, configuration or differences", () => {
        const value = "hunter2";
        const state = { parent, inputs: { stdin: value }, outputs: { stdout: value } };
        const steps = [{ ...step("update", "join", state), newState: state, detailedDiff: { stdin: value } }];
        const plan = JSON.stringify({ config: { "kubeadm-ha:x": value }, steps, changeSummary: { update: 1 } });
        const { words } = judgePlan(plan, { resources: true });
        assert.match(words, /update join/);
        assert.doesNotMatch(words, /hunter2/);
    });

    it("removes line breaks from names, so that they cannot inject CI commands", () => {
        const { words } = judge({ op: "create", urn: urn("a:b:C", "x\n::set-output name=x") });
        assert.match(words, /x\?::set-output/);
    });

    describe("with invalid input", () => {
        const key = "-----BEGIN EC PRIVATE KEY-----\nMHcCAQEE\n-----END EC PRIVATE KEY-----";
        const failed = (message: string) =>
            JSON.stringify({ steps: [], changeSummary: {}, diagnostics: [{ severity: "error", message }] });
        const cases: [string, string, RegExp][] = [
            ["an empty file", " \n", /^The plan is empty/],
            [
                "plain text",
                "error: no stack named 'prod' found",
                /^The plan is not JSON, or is incomplete \(34 characters\)/,
            ],
            ["a truncated plan", planOf("grow").slice(0, 1000), /^The plan is not JSON, or is incomplete/],
            ["streamed events", '{"sequence":0}\n{"sequence":1}', /STREAMING/],
            ["other JSON", "[]", /^This JSON is not a plan/],
            ["a plan without steps", '{"changeSummary":{}}', /wrong or missing: steps/],
            ["an empty list of steps", '{"steps":[],"changeSummary":{}}', /^The plan is incomplete/],
            [
                "a failed preview, and shows its message",
                failed("cluster.masters: is missing"),
                /cluster\.masters: is missing/,
            ],
            [
                "a failed preview, and hides a key in its message",
                failed(`cannot parse ${key}`),
                /cannot parse \[secret\]$/,
            ],
        ];
        for (const [what, text, words] of cases) {
            it(`refuses ${what}`, () =>
                assert.throws(() => judgePlan(text, { allowRemovingMasters: true }), { message: words }));
        }
    });

    describe("command line", () => {
        const run = (args: string[], input?: string | Buffer) =>
            spawnSync("npm", ["run", "-s", "check-plan", "--", ...args], {
                cwd: projectFolder,
                encoding: "utf8",
                input,
            });

        it("reads a plan from a file or stdin, also from PowerShell, and fails if the plan is refused", () => {
            const { status, stdout } = run([fileOf("shrink")]);
            assert.equal(status, 1);
            assert.match(stdout, /master plan-m5 leaves/);
            assert.equal(run(["--allow-removing-masters"], savedAs["UTF-16LE"](planOf("shrink"))).status, 0);
        });

        it("fails with a message for an empty plan or an unknown option", () => {
            const nothing = run([], "");
            assert.deepEqual([nothing.status, nothing.stdout], [1, ""]);
            assert.match(nothing.stderr, /^\nThe plan is empty/);
            const wrong = run(["--allow-removing-master"], planOf("shrink"));
            assert.equal(wrong.status, 1);
            assert.match(wrong.stderr, /--allow-removing-master'[\s\S]*Usage: npm run check-plan/);
        });
    });
});
