import { strict as assert } from "node:assert";
import type { KubeadmClusterArgs } from "../../../components/cluster/cluster";
import { commandType, hostStepType, stepTypes } from "../../../components/pulumi/pluginTypes";
import { externalCa, hostKey, smallCluster } from "../../support/configs/examples";
import { register } from "../../support/engine/register";
import { recordOf } from "../../support/records";

const host = (name: string, address: string) => ({ name, host: address, hostKey });

/** Configurations that together contain every resource that does something only when it is created. */
const configurations: Record<string, KubeadmClusterArgs> = {
    "stacked etcd, one master lost": smallCluster({
        masters: [...smallCluster().masters, { ...host("m4", "192.0.2.14"), lost: true }],
    }),
    "external etcd, one member lost": smallCluster({
        etcd: {
            topology: "external",
            hosts: [
                host("e1", "192.0.2.31"),
                host("e2", "192.0.2.32"),
                host("e3", "192.0.2.33"),
                { ...host("e4", "192.0.2.34"), lost: true },
            ],
        },
    }),
    adopted: smallCluster({
        masters: smallCluster().masters.map((master) => ({ ...master, adopt: true })),
        network: { cni: "none" },
    }),
    "external CAs": smallCluster({ pki: { external: externalCa } }),
};

/** Every command that runs only for a new resource, and what an update does. docs/contributing/architecture.md#steps-that-run-once explains each. */
const expected = [
    "adopted: c-first-master-found: runs nothing",
    "adopted: c-m1-inspect: runs nothing",
    "adopted: c-m2-inspect: runs nothing",
    "adopted: c-m3-inspect: runs nothing",
    "adopted: c-pki-source-read: runs nothing",
    "adopted: c-pki-source: runs nothing",
    ...["m1", "m2", "m3", "w1"].map((name) => `adopted: c-${name}-join: looks whether the host has joined`),
    "external CAs: c-first-master-found: runs nothing",
    ...["m1", "m2", "m3", "w1"].map((name) => `external CAs: c-${name}-join: looks whether the host has joined`),
    ...["e1", "e2", "e3"].map(
        (name) => `external etcd, one member lost: c-${name}-join-etcd: looks whether the host has joined`,
    ),
    "external etcd, one member lost: c-e4-forget: runs nothing",
    "external etcd, one member lost: c-etcd-found: runs nothing",
    "external etcd, one member lost: c-first-master-found: runs nothing",
    ...["m1", "m2", "m3", "w1"].map(
        (name) => `external etcd, one member lost: c-${name}-join: looks whether the host has joined`,
    ),
    "stacked etcd, one master lost: c-first-master-found: runs nothing",
    "stacked etcd, one master lost: c-m4-forget: runs nothing",
    ...["m1", "m2", "m3", "w1"].map(
        (name) => `stacked etcd, one master lost: c-${name}-join: looks whether the host has joined`,
    ),
];

/** Records in the state, which the engine manages itself. No plugin can change them or run commands for them. */
const records = ["c-etcd-init-host", "c-init-host"];

describe("steps that run only once per cluster", () => {
    let found: { where: string; type: string; name: string; ignored: string[]; update?: string }[];
    before(async () => {
        found = [];
        for (const [where, config] of Object.entries(configurations)) {
            for (const { type, name, inputs, ignoreChanges } of await register(["c", config])) {
                const isOnce = type === hostStepType && inputs.create && inputs.update !== inputs.create;
                if (ignoreChanges.length > 0 || isOnce) {
                    found.push({ where, type, name, ignored: ignoreChanges, ...inputs });
                }
            }
        }
    });

    it("do not run again if their resource is updated", () => {
        const commands = found.filter(({ type }) => stepTypes.includes(type));
        const lines = commands.map(({ where, name, update }) => `${where}: ${name}: ${does(update)}`);
        assert.deepEqual(lines.sort(), [...expected].sort());
    });

    it("ignore changes to stdin only, not to the connection or the update command", () => {
        const ignoredOf: Record<string, string> = {
            "pulumi:index:Stash": "input",
            [commandType]: "stdin",
            // The trigger for certificate renewals accepts any key.
            "tls:index/selfSignedCert:SelfSignedCert": "privateKeyPem",
        };
        for (const { type, name, ignored } of found) {
            assert.deepEqual(ignored, type === hostStepType ? [] : [ignoredOf[type]], name);
        }
    });

    it("run on the host that the state records", () => {
        const stashes = found.filter(({ type }) => type === "pulumi:index:Stash").map(({ name }) => name);
        assert.deepEqual([...new Set(stashes)].sort(), records);
    });

    it("leave no command of a lost host that an update or deletion could run", async () => {
        const resources = await register(["c", configurations["stacked etcd, one master lost"]]);
        const own = resources.filter(({ name }) => name.startsWith("c-m4-"));
        assert.deepEqual(own.map(({ name }) => name).sort(), ["c-m4-forget", "c-m4-record"]);
        assert.doesNotMatch(JSON.stringify(resources.map(({ inputs }) => inputs.connection)), /192\.0\.2\.14/);
        const { lost, login } = recordOf(resources, "c-m4-record");
        assert.deepEqual([lost, login], [true, undefined]);
    });
});

function does(update?: string): string {
    if (update?.includes("[ -e /var/lib/kubeadm-ha/joined ]")) {
        return "looks whether the host has joined";
    }
    return update === undefined ? "runs nothing" : `runs ${update}`;
}
