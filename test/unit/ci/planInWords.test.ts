import { strict as assert } from "node:assert";
import { judgePlan } from "../../../cli/checkPlan/judgement";
import { nothingChanges } from "../../../components/cluster/plan/nothingChanges";

// The forms are those of pkg/backend/display/json.go in Pulumi 3.279. test/preview/ciWords.test.ts has the engine make them.
const outside = (type: string, name: string): string => `urn:pulumi:prod::kubeadm-ha::${type}::${name}`;
const cluster = (name = "prod"): string => outside("kubeadm:index:KubeadmCluster", name);
const inside = (types: string, name: string): string => outside(`kubeadm:index:KubeadmCluster$${types}`, name);
const master = "kubeadm:index:JoiningMaster";
const stash = "pulumi:index:Stash";
const server = "hcloud:index/server:Server";

const step = (op: string, urn: string, state: object = {}): object => ({
    op,
    urn,
    ...(op !== "create" && { oldState: state }),
    ...(op !== "delete" && { newState: state }),
});
const stack = step("same", outside("pulumi:pulumi:Stack", "kubeadm-ha-prod"));
const said = (severity: string, message: string, urn?: string): object => ({
    urn,
    severity,
    message: `${severity === "warning" ? "warning: " : ""}${message}\n`,
});

function wordsOf(steps: object[], diagnostics = [said("info", "Any words.", cluster())]): string {
    return judgePlan(JSON.stringify({ steps: [stack, ...steps], changeSummary: { update: 1 }, diagnostics }), {}).words;
}

describe("check-plan's description", () => {
    it("repeats all that the cluster says, whatever the words", () => {
        const words = wordsOf(
            [],
            [
                said("info", "Some summary.", cluster()),
                said("warning", "A new taint deletes pods", cluster()),
                said("info", "Taints change", cluster()),
                said("info#err", "chatter of a plugin"),
            ],
        );
        assert.match(words, /prod\n\nSome summary\.\n\nTaints change\n\n\*\*Warning:\*\* A new taint deletes pods\n\n/);
        assert.doesNotMatch(words, /chatter/);
    });

    it("repeats the warnings of other resources and of none, each text once", () => {
        const object = (name: string): string => inside("kubeadm:index:Addons$kubernetes:core/v1:Service", name);
        const words = wordsOf(
            [],
            [
                said("warning", "etcd has no key", inside("kubeadm:index:Pki", "prod-pki")),
                said("warning", "too many keys"),
                ...["a", "b", "b"].map((name) => said("warning", "is deprecated", object(name))),
            ],
        );
        assert.deepEqual(words.match(/^\*\*Warning.*/gm), [
            "**Warning for a, b:** is deprecated",
            "**Warning for prod-pki:** etcd has no key",
            "**Warning:** too many keys",
        ]);
    });

    it("says which of two clusters a message is about", () => {
        const words = wordsOf(
            [],
            [
                said("info", "One.", cluster("b")),
                said("info", "Two.", cluster("a")),
                said("warning", "Oh", cluster("b")),
            ],
        );
        assert.match(words, /\*\*a\*\*: Two\.\n\n\*\*b\*\*: One\.\n\n\*\*Warning for b:\*\* Oh\n/);
    });

    it("keeps a warning on one line, and hides a key in it", () => {
        const key = "-----BEGIN EC PRIVATE KEY-----\nMHcCAQEE\n-----END EC PRIVATE KEY-----";
        const words = wordsOf([], [said("warning", `bad\n::error::x ${key}`, cluster())]);
        assert.match(words, /^\*\*Warning:\*\* bad ::error::x \[secret\]$/m);
    });

    it("counts every resource outside the cluster, and names those that go", () => {
        const words = wordsOf([
            step("replace", outside(server, "m1")),
            step("delete", outside(server, "w2")),
            step("delete", outside(server, "w1")),
            step("delete", outside(server, "kept"), { retainOnDelete: true }),
            step("delete", outside("command:remote:Command", "own")),
            step("update", outside(server, "m2")),
        ]);
        assert.deepEqual(words.match(/^ *- .*/gm), [
            "- **outside the cluster**: 1 to update, 4 to delete, 1 to replace",
            "  - deletes Command own",
            "  - deletes Server w1, w2",
            "  - drops from the state, but keeps Server kept",
            "  - replaces Server m1",
        ]);
    });

    it("counts a replacement once, and a delete that an earlier replacement has left", () => {
        const words = wordsOf([
            ...["create-replacement", "replace", "delete-replaced"].map((op) => step(op, outside(server, "m1"))),
            step("delete-replaced", outside(server, "m2")),
        ]);
        assert.match(words, /: 1 to delete, 1 to replace\n {2}- deletes Server m2\n {2}- replaces Server m1\n\n/);
    });

    it("counts every resource directly below the cluster, and the components of two clusters", () => {
        const words = wordsOf([
            ...["1", "2"].map((one) => step("create", inside("random:index/randomBytes:RandomBytes", one))),
            ...["a", "b"].map((one) => step("create", inside("kubeadm:index:Pki", `${one}-pki`))),
        ]);
        assert.match(words, /PKI\*\*: 2 to create\n.*encryption keys\*\*: 2 to create/);
    });

    it("names the objects of an add-on that go", () => {
        const namespace = "kubeadm:index:Addons$kubeadm:index:Manifest$kubernetes:core/v1:Namespace";
        assert.match(
            wordsOf([step("delete", inside(namespace, "prod-addons-listed-labels-namespace-shop"))]),
            /addons\*\*: 1 to delete\n {2}- deletes Namespace prod-addons-listed-labels-namespace-shop\n/,
        );
    });

    it("names what goes with a host, but not its steps", () => {
        const parent = inside(master, "prod-m1");
        const words = wordsOf([
            step("delete", parent),
            step("delete", inside(`${master}$command:remote:Command`, "prod-m1-join"), { parent }),
            step("delete", inside(`${master}$kubeadm-ha:index:HostStep`, "prod-m1-host"), { parent }),
            step("delete", inside(`${master}$hcloud:index/volume:Volume`, "data"), { parent }),
        ]);
        assert.match(words, /\(master\): 4 to delete\n {2}- deletes Volume data\n\n/);
    });

    it("finds the changed files of a Command in its host's record", () => {
        const parent = inside(master, "prod-m1");
        const record = (text: string): object => ({
            parent,
            inputs: {
                input: { host: "m1", steps: { "m1-host": { files: { "/etc/join.yaml": text, "/etc/same": "" } } } },
            },
        });
        const steps = [
            { ...step("update", inside(`${master}$${stash}`, "prod-m1-record"), record("a")), newState: record("b") },
            step("update", inside(`${master}$command:remote:Command`, "prod-m1-host"), { parent }),
        ];
        const { words } = judgePlan(JSON.stringify({ steps, changeSummary: {} }), { resources: true });
        assert.match(words, /^ {2}- update host \(join\.yaml\)$/m);
    });

    for (const type of ["command:remote:Command", "kubeadm-ha:index:HostStep"]) {
        const ofMaster = (name: string, kind: string): [string, object] => [
            inside(`${master}$${type}`, `${name}-${kind}`),
            { parent: inside(master, name) },
        ];

        it(`leaves the hosts to the preview, unless the engine does what that cannot know, with ${type}`, () => {
            const idle = [said("info", nothingChanges, cluster())];
            const [updated, replaced] = ["update", "replace"].map((op) => step(op, ...ofMaster("prod-m1", "node")));
            assert.doesNotMatch(wordsOf([updated]), /prod-m1|Nothing changes/);
            assert.match(wordsOf([replaced]), /prod-m1\*\* \(master\): 1 to replace/);
            for (const one of [updated, replaced]) {
                assert.match(wordsOf([one], idle), /prod-m1\*\* \(master\): 1 to/);
                assert.doesNotMatch(wordsOf([one], idle), /Nothing changes/);
            }
            assert.deepEqual(wordsOf([], idle).match(/Nothing changes.*/g), ["Nothing changes."]);
        });

        it(`does not take a login key that CI lacks for a change of the hosts, with ${type}`, () => {
            const steps = [
                step("update", inside(`${master}$${stash}`, "prod-m1-record"), { parent: inside(master, "prod-m1") }),
                ...["host", "node"].map((kind) => step("update", ...ofMaster("prod-m1", kind))),
            ];
            const lacks = { ...step("update", cluster()), newState: { inputs: { missingLogin: "unknown" } } };
            const idle = [said("info", nothingChanges, cluster())];
            assert.match(wordsOf([lacks, ...steps], idle), /Nothing changes, as far as[\s\S]*lacked the login key/);
            assert.doesNotMatch(wordsOf([lacks, ...steps]), /Nothing changes/);
            const replaced = step("replace", ...ofMaster("prod-m1", "stage"));
            assert.doesNotMatch(wordsOf([lacks, ...steps, replaced], idle), /Nothing changes/);
        });
    }
});
