import { strict as assert } from "node:assert";
import { judgePlan } from "../../../cli/checkPlan/judgement";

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

    it("names the ports that a load balancer opens and closes", () => {
        const parent = inside("kubeadm:index:LoadBalancer", "prod-lb");
        const urn = inside("kubeadm:index:LoadBalancer$command:remote:Command", "prod-lb-back-ends");
        const state = (ports) => ({ parent, inputs: { update: `/usr/local/lib/kubeadm-ha/step back-ends${ports}` } });
        const changed = (old, next) => wordsOf([{ op: "update", urn, oldState: state(old), newState: state(next) }]);
        assert.match(changed(" 80 8080", " 80 443"), /settings; opens port 443; closes port 8080$/m);
        assert.match(changed(" 80", ""), /settings; closes port 80$/m);
        assert.match(wordsOf([step("create", urn, state(" 80"))]), /is set up; opens port 80$/m);
        assert.match(wordsOf([step("delete", urn, state(" 80"))]), /nothing runs on it$/m);
    });

    it("names what goes with a host, but not its steps", () => {
        const parent = inside(master, "prod-m1");
        const words = wordsOf([
            step("delete", parent),
            step("delete", inside(`${master}$command:remote:Command`, "prod-m1-join"), { parent }),
            step("delete", inside(`${master}$kubeadm-ha:index:HostStep`, "prod-m1-host"), { parent }),
            step("delete", inside(`${master}$hcloud:index/volume:Volume`, "data"), { parent }),
        ]);
        assert.match(words, /\(master\) leaves the cluster.*\n {2}- deletes Volume data\n\n/);
    });

    for (const type of ["command:remote:Command", "kubeadm-ha:index:HostStep"]) {
        const ofMaster = (name: string, kind: string): [string, object] => [
            inside(`${master}$${type}`, `${name}-${kind}`),
            { parent: inside(master, name) },
        ];

        it(`takes the master that runs kubeadm init from its record, with ${type}`, () => {
            const masters = ["prod-m1", "prod-m2"].map((name) => step("create", inside(master, name)));
            const record = step("create", inside(`kubeadm:index:FirstMaster$${stash}`, "prod-init-host"), {
                inputs: { input: "m2" },
            });
            const found = step("create", inside(`kubeadm:index:FirstMaster$${type}`, "prod-first-master-found"));
            const recovered = step("create", inside(stash, "prod-recovered-done"));
            assert.match(wordsOf([...masters, record, found]), /m1.* joins the cluster\n.*m2.* runs kubeadm init\n/);
            assert.doesNotMatch(wordsOf([...masters, record]), /kubeadm init/);
            assert.doesNotMatch(wordsOf([...masters, record, found, recovered]), /kubeadm init/);
        });

        it(`speaks of an outage only if there is no second master, with ${type}`, () => {
            const restarts = (name: string, ...after: string[]): object => {
                const [urn, state] = ofMaster(name, "node");
                const dependencies = [name, ...after].map((one) => ofMaster(one, "stage")[0]);
                return {
                    ...step("update", urn, { ...state, dependencies }),
                    newState: { ...state, inputs: { update: "other" } },
                };
            };
            const outage = /one master has no API/;
            assert.match(wordsOf([restarts("prod-m1")]), outage);
            assert.match(wordsOf([restarts("prod-m1"), step("create", inside(master, "prod-m2"))]), outage);
            assert.doesNotMatch(wordsOf([restarts("prod-m1", "prod-m1-b")]), outage);
            assert.doesNotMatch(wordsOf([restarts("prod-m1"), restarts("prod-m2")]), outage);
            assert.doesNotMatch(wordsOf([step("update", ...ofMaster("prod-m1", "node"))]), outage);
        });

        it(`does not take another way to become root for new settings, with ${type}`, () => {
            const [urn, state] = ofMaster("prod-m1", "node");
            const planOf = (before: string, after: string): string => {
                const [oldState, newState] = [before, after].map((update) => ({ ...state, inputs: { update } }));
                return wordsOf([{ op: "update", urn, oldState, newState }]);
            };
            assert.doesNotMatch(planOf("/lib/step maintain a", "sudo -n /lib/step maintain a"), /gets new settings/);
            assert.match(planOf("/lib/step maintain a", "sudo -n /lib/step maintain b"), /gets new settings/);
        });

        it(`does not take a login key that CI lacks for a change of the hosts, with ${type}`, () => {
            const steps = [
                step("update", inside(`${master}$${stash}`, "prod-m1-record"), { parent: inside(master, "prod-m1") }),
                ...["host", "node"].map((kind) => step("update", ...ofMaster("prod-m1", kind))),
            ];
            const lacks = { ...step("update", cluster()), newState: { inputs: { missingLogin: "unknown" } } };
            assert.match(wordsOf([lacks, ...steps]), /Nothing changes, as far as[\s\S]*lacked the login key/);
            assert.match(wordsOf(steps), /has a new address or login/);
        });
    }
});
