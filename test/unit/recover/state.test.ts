import { strict as assert } from "node:assert";
import { withoutCluster, withoutControlPlane, withoutNodes } from "../../../cli/recover/withoutNodes";
import { clustersInState, hostsOf } from "../../../cli/stack/clusterInState";

const cluster = "kubeadm:index:KubeadmCluster";
const urn = (types: string, name: string) => `urn:pulumi:prod::kubeadm-ha::${types}::${name}`;
const root = urn(cluster, "prod");
const command = "command:remote:Command";
const secret = (value: unknown) => ({
    "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
    plaintext: JSON.stringify(value),
});

interface Part {
    urn: string;
    type: string;
    parent?: string;
    inputs?: Record<string, unknown>;
    [more: string]: unknown;
}

function component(type: string, name: string): Part {
    return { urn: urn(`${cluster}$${type}`, `prod-${name}`), type, parent: root };
}

function step(of: Part, name: string, more: Record<string, unknown> = {}): Part {
    return { urn: urn(`${of.urn.split("::")[2]}$${command}`, name), type: command, parent: of.urn, ...more };
}

function record(of: Part, host: string, how = "root"): Part {
    const type = "pulumi:index:Stash";
    const input = { host, login: secret({ connection, elevation: { how } }) };
    return {
        urn: urn(`${of.urn.split("::")[2]}$${type}`, `prod-${host}-record`),
        type,
        parent: of.urn,
        outputs: { input },
    };
}

const connection = { host: "192.0.2.11", port: 22, user: "ops", privateKey: secret("KEY") };
const [m1, m2, m3] = ["m1", "m2", "m3"].map((name) => component("kubeadm:index:JoiningMaster", name));
const lb = component("kubeadm:index:LoadBalancer", "lb");
const w1 = component("kubeadm:index:Worker", "w1");
const founding = component("kubeadm:index:FirstMaster", "first-master");
const prepared = (of: Part, name: string, create: string, stdin: unknown) =>
    step(of, `prod-${name}-host`, { inputs: { connection, create, stdin } });
const m1Prepared = prepared(m1, "m1", "sudo -n sh -c 'read -r s'", secret("ARCHIVE"));
const m2Prepared = prepared(m2, "m2", "sh -c 'read -r s'", "ARCHIVE");
const gate = step(founding, "prod-first-master-found", { dependencies: [m1Prepared.urn, m2Prepared.urn] });
const m2Joined = step(m2, "prod-m2-join", { dependencies: [gate.urn, m2Prepared.urn] });
const resources: Part[] = [
    { urn: root, type: cluster },
    ...[m1, m2, m3, lb, w1, founding, m1Prepared, m2Prepared],
    {
        urn: urn("tls:index/privateKey:PrivateKey", "prod-pki-m2"),
        type: "tls:index/privateKey:PrivateKey",
        parent: m2.urn,
    },
    prepared(m3, "m3", "sh -c 'read -r s'", "ARCHIVE"), // has not joined
    step(lb, "prod-lb-install-load-balancer"),
    ...[record(m1, "m1", "passwordless"), record(m2, "m2"), record(m3, "m3"), record(lb, "lb")],
    record(w1, "w1"), // its first step has refused it
    ...[gate, m2Joined, step(m1, "prod-m1-join", { dependencies: [gate.urn] })],
    step(m2, "prod-m2-drain", { deletedWith: m2Joined.urn }),
    step(m2, "prod-m2-leave", { deletedWith: gate.urn }),
    step(lb, "prod-lb-back-ends", {
        dependencies: [m2Joined.urn, gate.urn],
        propertyDependencies: { connection: [], stdin: [m2Prepared.urn, gate.urn], create: null },
        deletedWith: m2Joined.urn,
    }),
];
const exported = JSON.stringify({ version: 3, deployment: { manifest: {}, resources } });

describe("stack state for a recovery", () => {
    it("lists the joined masters and the load balancers, with their connections", () => {
        const revealed = { ...connection, privateKey: "KEY" };
        const root = { connection: revealed, elevation: { how: "root" } };
        assert.deepEqual(clustersInState(exported), [
            {
                name: "prod",
                masters: [
                    { name: "m1", connection: revealed, elevation: { how: "passwordless" } },
                    { name: "m2", ...root },
                ],
                loadBalancers: [{ name: "lb", ...root }],
                workers: [],
                etcdHosts: [
                    { name: "m1", connection: revealed, elevation: { how: "passwordless" } },
                    { name: "m2", ...root },
                ],
            },
        ]);
    });

    it("lists the hosts of each role by name, in whatever order Pulumi has saved them", () => {
        const etcd = component("kubeadm:index:ExternalEtcd", "etcd");
        const inputs = { connection, create: "sh -c 'read -r s'" };
        const hosts = (type, letter, kinds, parent = root) =>
            [2, 10, 1].flatMap((number) => {
                const host = { ...component(`kubeadm:index:${type}`, `${letter}${number}`), parent };
                return [
                    host,
                    record(host, `${letter}${number}`),
                    ...kinds.map((kind) => step(host, `prod-${letter}${number}-${kind}`, { inputs })),
                ];
            });
        const saved = [
            { urn: root, type: cluster },
            etcd,
            ...hosts("EtcdMember", "e", ["prepare"], etcd.urn),
            ...hosts("JoiningMaster", "m", ["host", "join"]),
            ...hosts("Worker", "w", ["host", "join"]),
            ...hosts("LoadBalancer", "lb", ["install-load-balancer"]),
        ];
        const [found] = clustersInState(JSON.stringify({ deployment: { resources: saved } }));
        assert.deepEqual(
            hostsOf(found).map(({ name }) => name),
            ["m", "w", "lb", "e"].flatMap((letter) => [`${letter}1`, `${letter}2`, `${letter}10`]),
        );
    });

    it("lists no cluster before the first 'pulumi up'", () => {
        assert.deepEqual(clustersInState('{"version":3,"deployment":{}}'), []);
    });

    it("loses only the steps and records of dropped masters and references to them", () => {
        const { deployment, ...rest } = JSON.parse(withoutNodes(exported, "prod", ["m2"]));
        assert.deepEqual(rest, { version: 3 });
        const left: Part[] = deployment.resources;
        const dropped = ["prod-m2-host", "prod-m2-join", "prod-m2-drain", "prod-m2-leave", "prod-m2-record"];
        const names = (parts: Part[]) => parts.map((part) => part.urn.split("::").pop() as string);
        assert.deepEqual(
            names(left),
            names(resources).filter((name) => !dropped.includes(name)),
        );
        assert.deepEqual(left.at(-1), {
            ...step(lb, "prod-lb-back-ends"),
            dependencies: [gate.urn],
            propertyDependencies: { connection: [], stdin: [gate.urn], create: null },
        });
        assert.deepEqual(left.find((part) => part.urn === gate.urn)?.dependencies, [m1Prepared.urn]);
    });

    it("loses the guard of a machine with the host's join", () => {
        const type = "command:local:Command";
        const guard = { urn: urn(type, "prod-m2-machine-guard"), type, parent: m2.urn, deletedWith: m2Joined.urn };
        const state = JSON.stringify({ deployment: { resources: [...resources, guard] } });
        assert.deepEqual(
            [
                withoutNodes(state, "prod", ["m3"]),
                withoutNodes(state, "prod", ["m2"]),
                withoutControlPlane(state, "prod", []),
                withoutCluster(state, "prod"),
            ].map((left) => left.includes(guard.urn)),
            [true, false, false, false],
        );
    });

    it("keeps only the PKI and what belongs to others if the whole cluster is forgotten", () => {
        const { deployment } = JSON.parse(withoutCluster(exported, "prod"));
        const left: Part[] = deployment.resources;
        assert.deepEqual(
            left.filter(({ type, urn }) => type === command && urn.includes("::prod-")),
            [],
        );
        assert.ok(left.some(({ urn }) => urn === root));
    });

    it("keeps the workers if only the control plane is forgotten", () => {
        const labels = (name: string) => {
            const type = "kubernetes:core/v1:NodePatch";
            return { urn: urn(`${cluster}$addons$${type}`, `prod-addons-${name}-labels`), type, parent: root };
        };
        const worker = prepared(w1, "w1", "sh -c 'read -r s'", "ARCHIVE");
        const all = [...resources, worker, labels("m2"), labels("w1")];
        const state = JSON.stringify({ version: 3, deployment: { resources: all } });
        const { deployment } = JSON.parse(withoutControlPlane(state, "prod", ["m1", "m2", "m3"]));
        const left: Part[] = deployment.resources;
        assert.deepEqual(
            left.filter(({ type }) => type === command).map((part) => part.urn),
            [worker.urn],
        );
        assert.ok(left.some((part) => part.urn === labels("w1").urn));
        assert.ok(!left.some((part) => part.urn === labels("m2").urn));
    });

    describe("with a second cluster whose name begins with that of the first", () => {
        const other: Part[] = JSON.parse(
            JSON.stringify(resources)
                .replaceAll('::prod"', '::prod-eu"')
                .replace(/::prod-(?!eu")/g, "::prod-eu-"),
        );
        const both = JSON.stringify({ version: 3, deployment: { resources: [...resources, ...other] } });
        const changes: Record<string, (state: string) => string> = {
            "the cluster": (state) => withoutCluster(state, "prod"),
            "the control plane": (state) => withoutControlPlane(state, "prod", ["m1", "m2", "m3"]),
            "a node with the same full name": (state) => withoutNodes(state, "prod", ["m2", "eu-m1"]),
        };
        for (const [forgotten, change] of Object.entries(changes)) {
            it(`keeps the second whole if ${forgotten} is forgotten`, () => {
                const alone: Part[] = JSON.parse(change(exported)).deployment.resources;
                assert.ok(alone.length < resources.length);
                assert.deepEqual(JSON.parse(change(both)).deployment.resources, [...alone, ...other]);
            });
        }
    });

    it("does not change if no master is dropped", () => {
        assert.deepEqual(JSON.parse(withoutNodes(exported, "prod", [])), JSON.parse(exported));
    });
});
