import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { runtime } from "@pulumi/pulumi";
import { shortDigest } from "../../../components/hostFiles/shortDigest";
import { projectFolder } from "../../../toolchain/projectState";
import { externalCa, hostKey, pairCluster, smallCluster } from "../../support/configs/examples";
import { type Registered, register } from "../../support/engine/register";
import { assertGolden } from "../../support/golden";
import { recoveredFacts, recoveredSecrets } from "../../support/recoveredCluster";

const { masters, workers } = smallCluster();
const [m1, m2, m3] = masters;
const host = (name, number, more = {}) => ({ name, host: `192.0.2.${number}`, hostKey, ...more });
const usual = { workers: [...workers, host("w2", 22)] };

const everyRole = {
    loadBalancer: undefined,
    loadBalancers: [host("lb1", 7), host("lb2", 8), host("lb3", 9, { lost: true })],
    virtualIp: { address: "192.0.2.6" },
    etcd: {
        topology: "external",
        hosts: [host("e1", 31, { reset: true }), host("e2", 32), host("e3", 33), host("e4", 34, { lost: true })],
    },
    snapshots: { s3: { endpoint: "https://s3.example.com", bucket: "snapshots", accessKeyId: "id" } },
    s3SecretAccessKey: "secret",
    maintenance: { generation: 1 },
};

/** What each has in addition to the usual cluster. */
const variants = {
    "virtual-ip": { ...pairCluster(), ...usual },
    "load-balancers-on-masters": { loadBalancer: undefined, virtualIp: { address: "192.0.2.100" } },
    "external-etcd": { etcd: { topology: "external", hosts: [host("e1", 31), host("e2", 32), host("e3", 33)] } },
    lost: {
        masters: [m1, { ...m2, lost: true }, { ...m3, reset: true }, host("m4", 14)],
        workers: [host("w1", 21, { lost: true }), host("w2", 22, { drained: true })],
        pki: { revoked: ["w1"] },
    },
    batches: {
        workers: [1, 2, 3].map((number) =>
            host(`w${number}`, 20 + number, { taints: [{ key: "a", effect: "NoSchedule" }] }),
        ),
        upgrade: { maxUnavailable: 2, before: "./before", after: "./after" },
    },
    maintenance: { maintenance: { generation: 1 }, upgrade: { before: "./before", after: "./after" } },
    machines: {
        masters: masters.map((master) => ({ ...master, instance: "a" })),
        workers: [host("w1", 21, { instance: "b" })],
    },
    paused: { workers: [...workers, host("w2", 22, { paused: true })] },
    "external-ca": { pki: { external: externalCa } },
    adopted: { masters: [{ ...m1, adopt: true }, m2, m3], network: { cni: "none" }, containerd: { upgrade: true } },
    rotations: { encryption: { rotate: "write" }, pki: { rotate: "trust" }, protect: true },
    "addons-and-snapshots": {
        addons: [{ name: "chart", chart: "oci://example.com/chart", version: "1.0.0" }],
        snapshots: { s3: { endpoint: "https://s3.example.com", bucket: "snapshots", accessKeyId: "id" } },
        s3SecretAccessKey: "secret",
    },
    managed: { adoption: "managed", network: { cni: "none" } },
    "lost-balancer-and-member": everyRole,
    "drained-with-sudo": {
        ...everyRole,
        workers: [host("w1", 21, { drained: true, reset: true })],
        ssh: { user: "ops" },
        sudoPassword: "password",
    },
    recovered: { encryption: {}, recovered: { "c-recovered": recoveredFacts, ...recoveredSecrets("c") } },
};

/** The fields of a request that are printed elsewhere, or that depend on the SDK or on the place in the code. */
const notOptions =
    /^(type|name|parent|custom|version|dependenciesList|aliasspecs|sourceposition|deletebeforereplacedefined)$|^(accept|supports|uses|plugin)|stacktrace/;

const archive = /H4sI[\w+/=]+/;
/** A `remote.Command` has only this. The graphs of the plugin pin the choice of scripts. */
const digestOfArchive = /d=[0-9a-f]{64};/;
const scriptNames = new Map<string, string>();

/** An edit of a script does not change the graph, but another choice of scripts does. */
function namesIn(scripts: string) {
    const list = () => execFileSync("tar", ["-tz"], { input: Buffer.from(scripts, "base64"), encoding: "utf8" });
    return scriptNames.get(scripts) ?? scriptNames.set(scripts, list()).get(scripts);
}

function digestOf(value: unknown) {
    const text = JSON.stringify(value, (key, part) => (key === "digest" ? undefined : part));
    const withoutSalt = text.replaceAll(/U2FsdGVkX1[\w+/=]+/g, "sealed");
    return shortDigest(
        withoutSalt.replace(archive, "").replace(digestOfArchive, "").replaceAll(projectFolder, ""),
    ).slice(0, 6);
}

const short = (urn) => urn.split("::").pop();

function describeResource({ type, name, inputs, parent, dependencies, request }: Registered) {
    const { propertydependenciesMap, ...rest } = request;
    const ofInputs = propertydependenciesMap.map(([key, { urnsList }]) => [key, urnsList.sort()]).sort();
    const inWords = (value) =>
        [value].flat().some((part) => typeof part === "object")
            ? digestOf(value)
            : [value].flat().map((part) => short(`${part}`));
    const options = Object.entries(rest)
        .filter(([key, value]) => !notOptions.test(key) && value && value.length !== 0)
        .map(([key, value]) => `${key.replace(/List$/, "")}=${inWords(value)}`);
    const digests = Object.entries(inputs).map(([key, value]) => `${key}=${digestOf(value ?? null)}`);
    const [scripts] = archive.exec(JSON.stringify(inputs)) ?? [];
    return [
        `${name} ${type} in ${short(parent) || "the stack"}`,
        dependencies.length > 0 && `after ${dependencies.map(short).sort().join(" ")}, by inputs ${digestOf(ofInputs)}`,
        options.length > 0 && `options ${options.join(" ")}`,
        digests.length > 0 && `inputs ${digests.sort().join(" ")}`,
        scripts && `scripts ${digestOf(namesIn(scripts))}`,
    ]
        .filter(Boolean)
        .join("\n    ");
}

async function graphOf(changes) {
    return (await register(["c", smallCluster({ ...usual, ...changes })])).map(describeResource).sort();
}

// A lost dependency changes the order of deletes, and a changed command or stdin runs a step again on existing clusters.
for (const runner of ["command", "plugin"]) {
    describe(`the pinned graph with the runner ${runner}`, () => {
        let ofUsual: string[];
        const { now } = Date;
        after(() => Object.assign(Date, { now }));
        before(async () => {
            // Later mocks keep these names, which are in the URNs. Another test of this process may have set others.
            await runtime.setMocks(
                { call: () => ({}), newResource: () => ({ id: "", state: {} }) },
                "project",
                "stack",
            );
            Date.now = () => Date.parse("2027-01-01"); // some steps get a certificate for the next day
            ofUsual = await graphOf({ runner });
        });

        it("of the usual cluster", () => assertGolden(`graphs/${runner}/usual.txt`, `${ofUsual.join("\n")}\n`));

        it("is the same with its load balancer in a list", async () => {
            const loadBalancers = [{ name: "lb", ...smallCluster().loadBalancer }];
            assert.deepEqual(await graphOf({ runner, loadBalancer: undefined, loadBalancers }), ofUsual);
        });

        for (const [name, changes] of Object.entries(variants)) {
            it(`differs from that as before: ${name}`, async () => {
                const graph = await graphOf({ ...changes, runner });
                const titleOf = (resource) => resource.split("\n")[0];
                const missing = ofUsual.map(titleOf).filter((title) => !graph.map(titleOf).includes(title));
                const lines = [
                    ...missing.map((title) => `without ${title}`),
                    ...graph.filter((one) => !ofUsual.includes(one)),
                ];
                assertGolden(`graphs/${runner}/${name}.txt`, `${lines.join("\n")}\n`);
            });
        }
    });
}
