import { strict as assert } from "node:assert";
import { readdirSync } from "node:fs";
import { dirname } from "node:path";
import { storedRecords } from "../../components/cluster/storedRecords";
import { isFormerRecord, withoutStoredDeletes } from "../../components/migrations/4-deletes";
import { clusterType } from "../../components/pulumi/clusterTypes";
import { revealed, storedSecret } from "../../components/pulumi/markedSecrets";
import { nameInUrn } from "../../components/pulumi/nameInUrn";
import { stepTypes } from "../../components/pulumi/pluginTypes";
import { asRoot, type Elevation } from "../../components/ssh/sudo";
import type { HostRecord } from "../../components/state/hostRecord";
import { readStateFile, stateFile } from "../support/states/stateFile";

interface Resource {
    urn: string;
    type: string;
    parent?: string;
    inputs?: Record<string, unknown>;
    outputs?: Record<string, unknown>;
    dependencies?: string[];
    resourceHooks?: object;
}

/** The cluster and all that is below it, as the engine gives it to a migration. */
function clusterIn(file: string): Resource[] {
    return readStateFile(file).state.deployment.resources.filter(({ urn }) => urn.includes(clusterType));
}

function migrate(oldState: Resource[]): Resource[] | undefined {
    const result = withoutStoredDeletes({ urn: oldState[0].urn, oldState } as never);
    return result && JSON.parse(JSON.stringify(result.newState));
}

const nameOf = ({ urn }: Resource) => nameInUrn(urn).slice("release-".length);
const fieldsOf = ({ inputs, outputs }: Resource) => revealed({ ...inputs, ...outputs }) as Record<string, string>;
const withDeletes = (state: Resource[]) => state.filter((one) => stepTypes.includes(one.type) && fieldsOf(one).delete);
const recordIn = ({ inputs }: Resource) => revealed(inputs.input) as HostRecord;
const recordsIn = (state: Resource[]) => state.filter(({ urn }) => isFormerRecord(urn));
const loginsIn = (state: Resource[]) =>
    Object.fromEntries(
        recordsIn(state)
            .map(recordIn)
            .flatMap(({ host, step, login }) => (step ? [] : [[host, login]])),
    );

/** The commands of 0.6.0 took a host's connection from these steps. */
function formerLogins(state: Resource[], elevation: Elevation) {
    return Object.fromEntries(
        state.flatMap((one) => {
            const host = stepTypes.includes(one.type) && /^(\w+)-(host|reset|install-load-balancer)$/.exec(nameOf(one));
            return host ? [[host[1], { connection: fieldsOf(one).connection, elevation }]] : [];
        }),
    );
}

describe("the migration of stored deletes", () => {
    for (const file of readdirSync(dirname(stateFile("any"))).map((name) => name.replace(".json.br", ""))) {
        describe(file, () => {
            let old: Resource[];
            let state: Resource[];
            before(() => {
                old = clusterIn(file);
                state = migrate(old);
            });

            it("leaves no delete but the guard's, and loses no resource", () => {
                const guards = old.map(nameOf).filter((name) => name === "deletion-guard");
                assert.deepEqual(withDeletes(state).map(nameOf), guards);
                const urns = new Set(state.map(({ urn }) => urn));
                assert.equal(urns.size, state.length);
                assert.deepEqual(
                    old.filter(({ urn }) => !urns.has(urn)),
                    [],
                );
            });

            it("gives each host a record with its role, its login as a secret, the cluster's id and the hook", () => {
                assert.deepEqual(loginsIn(state), formerLogins(old, { how: "root" }));
                const id = revealed(old.find((one) => nameOf(one) === "id")?.outputs.result);
                for (const one of recordsIn(state)) {
                    const { host, role, cluster, lost } = recordIn(one);
                    const expected = { m: "master", w: "worker", e: "etcd", l: "load-balancer" }[host[0]];
                    assert.deepEqual([role, cluster, lost], [expected, id, undefined], one.urn);
                    assert.deepEqual(one.resourceHooks, { BeforeDelete: ["release-remove-host"] });
                    const plain = JSON.stringify(one, (key, value) => (key === "plaintext" ? undefined : value));
                    assert.doesNotMatch(plain, /connection|PRIVATE KEY/);
                }
            });

            it("gives each step that must be undone a record with the arguments of its delete", () => {
                const undone = withDeletes(old).flatMap((one) => {
                    const { delete: last, connection } = fieldsOf(one);
                    const found = /\/step (?:remove-peer|leave-virtual-ip|forget-snapshot-store|uncordon) ?(.*)/.exec(
                        last,
                    );
                    return found ? [[nameOf(one).replace(/(-undo)?$/, "-undo"), [found[1], connection]]] : [];
                });
                const records = recordsIn(state).filter((one) => recordIn(one).step);
                assert.equal(undone.length > 0, /^(?!0\.[12]).*external-etcd/.test(file));
                assert.deepEqual(
                    Object.fromEntries(
                        records.map((one) => [
                            nameOf(one),
                            [recordIn(one).args.join(" "), recordIn(one).login.connection],
                        ]),
                    ),
                    Object.fromEntries(undone),
                );
            });

            it("lets nodes go first, then virtual IP addresses, peers, and the other hosts", () => {
                const kindOf = ({ step, role }: HostRecord) => step ?? (/master|worker/.test(role) ? "node" : "other");
                const order = ["node", "virtual-ip", "peer", "other"];
                const records = recordsIn(state).filter((one) => order.includes(kindOf(recordIn(one))));
                const place = (one: Resource) => order.indexOf(kindOf(recordIn(one)));
                for (const one of records) {
                    assert.deepEqual(
                        records.filter(({ urn }) => one.dependencies.includes(urn)).map(nameOf),
                        records.filter((other) => place(other) > place(one)).map(nameOf),
                        one.urn,
                    );
                }
            });

            it("is read as the state before it", () => {
                const read = (resources: Resource[]) =>
                    JSON.parse(JSON.stringify(Object.fromEntries(storedRecords("release", resources.slice(1)))));
                assert.deepEqual(read(state), read(old));
            });

            it("changes nothing the second time", () => {
                assert.equal(migrate(state), undefined);
            });
        });
    }

    // All recorded states log in as root.
    const password = "right horse";
    const withPassword: Elevation = { how: "password", password };
    const ofEarlier = `sh -c 'IFS= read -r p; printf "%s\\n" "$p" | sudo -k -S -p "" -v && exec sudo -k -S'`;
    for (const [title, elevation, wrap] of [
        ["sudo, as in 0.4.0", { how: "passwordless" }, (step) => `sudo -n ${step}`],
        ["sudo", { how: "passwordless" }, (step) => asRoot(step, { how: "passwordless" })],
        ["a password for sudo, as in 0.6.0", withPassword, (step) => `${ofEarlier} ${step}`],
        ["a password for sudo", withPassword, (step) => asRoot(step, withPassword)],
    ] as [string, Elevation, (step: string) => string][]) {
        for (const file of ["0.1.0", "0.6.0-external-etcd-command", "0.6.0-external-etcd-plugin"]) {
            it(`finds ${title} in ${file}`, () => {
                const old = clusterIn(file);
                const lines = elevation.how === "password" ? `${password}\n${password}\n\n` : "";
                for (const { outputs } of withDeletes(old)) {
                    outputs.delete = String(revealed(outputs.delete)).replace(/\S+\/step .*/, wrap);
                    for (const field of ["stdin", "lastStdin"].filter((one) => one in outputs)) {
                        outputs[field] = storedSecret(`${lines}${revealed(outputs[field])}`);
                    }
                }
                const state = migrate(old);
                assert.deepEqual(loginsIn(state), formerLogins(old, elevation));
                for (const { login } of recordsIn(state).map(recordIn)) {
                    assert.deepEqual(login.elevation, elevation);
                }
            });
        }
    }

    it("gives a lost host, whose steps have no deletes, a record without a login", () => {
        const old = clusterIn("0.6.0");
        for (const step of withDeletes(old).filter((one) => nameOf(one).startsWith("m3-"))) {
            delete step.inputs.delete;
            delete step.outputs.delete;
        }
        const { lost, login } = recordIn(migrate(old).find((one) => nameOf(one) === "m3-record"));
        assert.deepEqual([lost, login], [true, undefined]);
    });
});
