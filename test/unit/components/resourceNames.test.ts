import { strict as assert } from "node:assert";
import { judgePlan } from "../../../cli/checkPlan/judgement";
import { withoutControlPlane, withoutNodes } from "../../../cli/recover/withoutNodes";
import type { KubeadmClusterArgs } from "../../../components/cluster/cluster";
import { nameInUrn } from "../../../components/pulumi/nameInUrn";
import { stashType, stepTypes } from "../../../components/pulumi/pluginTypes";
import { kindOf, kinds } from "../../../components/pulumi/resourceNames";
import { hostKey, smallCluster } from "../../support/configs/examples";
import { type Registered, register } from "../../support/engine/register";

const host = (name: string, number: number, more: object = {}) => ({
    name,
    host: `192.0.2.${number}`,
    hostKey,
    ...more,
});
const lost = { lost: true };
const s3 = { endpoint: "https://s3.example.com", bucket: "snapshots", accessKeyId: "ID" };

const everyHost: KubeadmClusterArgs = {
    ...smallCluster({
        loadBalancer: undefined,
        loadBalancers: [host("lb1", 7), host("lb2", 8), host("lb3", 9, lost)],
        virtualIp: { address: "192.0.2.6" },
        masters: [host("m1", 11, { reset: true }), host("m2", 12), host("m3", 13, lost)],
        workers: [host("w1", 21, { drained: true, reset: true, instance: "a" }), host("w2", 22, lost), host("w3", 23)],
        etcd: { topology: "external", hosts: [host("e1", 31), host("e2", 32), host("e3", 33), host("e4", 34, lost)] },
        pki: { revoked: ["w3"] },
        snapshots: { s3 },
        maintenance: { generation: 1 },
    }),
    s3SecretAccessKey: "SECRET",
};
const adopted = smallCluster({
    masters: [host("m1", 11, { adopt: true })],
    network: { cni: "none" },
    containerd: { upgrade: true },
});

interface Resource {
    urn: string;
    type: string;
    parent: string;
}

/** The mocks put only the nearest parent's type into a URN, and the engine all of them. */
function inState(all: Registered[]): Resource[] {
    const parentOf = ({ parent }: Registered) => all.find(({ type, name }) => parent.endsWith(`${type}::${name}`));
    const typesOf = (one?: Registered): string[] => (one ? [...typesOf(parentOf(one)), one.type] : []);
    const urnOf = (one?: Registered) => `urn:pulumi:s::p::${typesOf(one).join("$")}::${one?.name}`;
    return all.map((one) => ({ urn: urnOf(one), type: one.type, parent: urnOf(parentOf(one)) }));
}

const nodeOf = (name: string) => /^c-(m|w|e|lb)\d?(?=-)/.exec(name)?.[0] ?? "";
const namesOfHosts = (resources: Resource[], types: string[]) =>
    resources.flatMap(({ urn, type }) => (types.includes(type) ? nameInUrn(urn) : [])).filter(nodeOf);

describe("names of a host's resources", () => {
    const states: Record<string, Resource[]> = {};
    before(async () => {
        for (const [title, config] of Object.entries({
            plugin: { ...everyHost, runner: "plugin" as const },
            command: { ...everyHost, runner: "command" as const },
            adopted,
        })) {
            states[title] = inState(await register(["c", config]));
        }
    });

    it("are all in the table, which has no others except those that need a state or a machine", () => {
        const names = namesOfHosts(Object.values(states).flat(), [...stepTypes, stashType]);
        assert.deepEqual(
            names.filter((name) => !kindOf(name, nodeOf(name))),
            [],
        );
        assert.ok(names.includes("c-w1-drain-undo"));
        const found = names.map((name) => kindOf(name, nodeOf(name)));
        assert.deepEqual(
            kinds.all.filter((kind) => !found.includes(kind)),
            ["forget-former", "rejoin", "machine-ids", "machine-guard", "paused"],
        );
    });

    for (const runner of ["plugin", "command"]) {
        describe(`with runner: ${runner}`, () => {
            const judge = (changes: Record<string, string>) => {
                const steps = Object.entries(changes).map(([name, op]) => {
                    const { urn, parent } = states[runner].find(({ urn }) => nameInUrn(urn) === name) as Resource;
                    return { op, urn, [op === "create" ? "newState" : "oldState"]: { parent } };
                });
                return judgePlan(JSON.stringify({ steps, changeSummary: {} }), {});
            };
            const forgotten = (change: (exported: string) => string) => {
                const { deployment } = JSON.parse(
                    change(JSON.stringify({ deployment: { resources: states[runner] } })),
                );
                const left = namesOfHosts(deployment.resources, stepTypes);
                return namesOfHosts(states[runner], stepTypes).filter((name) => !left.includes(name));
            };
            const stepsOf = (pattern: RegExp) =>
                namesOfHosts(states[runner], stepTypes).filter((name) => pattern.test(name));

            it("let check-plan see that a node stays if it gets or loses reset: true", () => {
                for (const op of ["create", "delete"]) {
                    const { passes, words } = judge({ "c-m1-check-join": op, "c-w1-check-join": op });
                    assert.doesNotMatch(words, /joins|leaves/);
                    assert.ok(passes, words);
                }
            });

            it("let recover forget all steps of a node, and no others", () => {
                assert.doesNotMatch(
                    withoutNodes(JSON.stringify({ deployment: { resources: states[runner] } }), "c", ["w1"]),
                    /w1-machine/,
                );
                for (const name of ["m1", "w1", "e1"]) {
                    assert.deepEqual(
                        forgotten((state) => withoutNodes(state, "c", [name])),
                        stepsOf(new RegExp(`^c-${name}-`)),
                    );
                }
            });

            it("let recover forget all steps of the control plane, and no others", () => {
                assert.deepEqual(
                    forgotten((state) => withoutControlPlane(state, "c", ["m1", "m2"])),
                    stepsOf(/^c-(m|lb)\d/),
                );
                const state = JSON.stringify({ deployment: { resources: states[runner] } });
                assert.match(state, /c-lb1-record/);
                assert.doesNotMatch(withoutControlPlane(state, "c", ["m1"]), /c-(m|lb)\d-record"|c-lb[^"]*-undo"/);
            });
        });
    }
});
