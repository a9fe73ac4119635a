import { strict as assert } from "node:assert";
import { X509Certificate } from "node:crypto";
import { stepTypes } from "../../../components/pulumi/pluginTypes";
import { steps } from "../../../components/pulumi/steps";
import { ConfigError } from "../../../config/validation/configError";
import { externalCa, hostKey, pairCluster, smallCluster } from "../../support/configs/examples";
import { type Registered, register, registered } from "../../support/engine/register";
import { recordOf, recordsIn } from "../../support/records";

const secretMark = "4dabf18193072939515e22adb298388d";

const commandsOf = (resources: Registered[]) => resources.filter(({ type }) => stepTypes.includes(type));

function reveal(value: unknown): string {
    return JSON.stringify(value);
}

function isSecret(value: unknown): boolean {
    return typeof value === "object" && value !== null && secretMark in value;
}

describe("resource graph", () => {
    it("names the resource of each step after the cluster, the host and the step", async () => {
        const names = commandsOf(await register(["c", smallCluster()])).map(({ name }) => name);
        const node = (host: string) => ["host", "join", "node"].map((step) => `c-${host}-${step}`);
        const balancer = ["install-load-balancer", "first-back-end", "departures", "back-ends"].map(
            (step) => `c-lb-${step}`,
        );
        const stages = ["m1", "m2", "m3"].map((host) => `c-${host}-stage`);
        const expected = [
            ...["m1", "m2", "m3", "w1"].flatMap(node),
            ...stages,
            ...balancer,
            "c-first-master-found",
            "c-access",
            "c-deletion-guard",
            "c-encryption",
            "c-kubeadm-addons",
        ];
        assert.deepEqual(names.sort(), expected.sort());
    });

    it("has a component, a record and three steps for a worker, and none for the identity of a node", async () => {
        const names = (await register(["c", smallCluster()])).map(({ name }) => name);
        assert.deepEqual(names.filter((name) => name.includes("w1")).sort(), [
            "c-w1",
            "c-w1-host",
            "c-w1-join",
            "c-w1-node",
            "c-w1-record",
        ]);
        assert.deepEqual(
            names.filter((name) => /^c-pki-(m1|observer)/.test(name)),
            [],
        );
    });

    it("runs steps on workers as that node, and steps on masters as administrator or node", async () => {
        const workers = smallCluster().workers?.map((worker) => ({ ...worker, drained: true }));
        const resources = await register(["c", smallCluster({ workers })]);
        const subjects = commandsOf(resources).flatMap(({ name, inputs }) =>
            [...reveal(inputs.stdin).matchAll(/client-certificate-data\W+([\w+/=]+)/g)].map(([, data]) => {
                const { subject } = new X509Certificate(Buffer.from(data, "base64"));
                return `${name}: ${subject.replace("\n", " ")}`;
            }),
        );
        const node = (name: string) => `O=system:nodes CN=system:node:${name}`;
        const administrator = "O=kubeadm:cluster-admins CN=kubernetes-admin";
        assert.deepEqual(subjects.sort(), [
            `c-access: ${administrator}`,
            `c-encryption: ${administrator}`,
            ...["m1", "m2", "m3"].flatMap((name) => [
                `c-${name}-join: ${administrator}`,
                `c-${name}-join: ${node(name)}`,
                `c-${name}-node: ${administrator}`,
                `c-${name}-node: ${node(name)}`,
            ]),
            ...["drain", "join", "node"].map((step) => `c-w1-${step}: ${node("w1")}`),
        ]);
    });

    it("gives each node a serving certificate if kubelets use serverTLSBootstrap", async () => {
        const kubeadm = { kubeletConfiguration: { serverTLSBootstrap: true } };
        const commands = commandsOf(await register(["c", { ...smallCluster(), kubeadm }]));
        const given = commands.flatMap(({ name, inputs }) => {
            const pem = /kubelet-server.pem\\n(.*?)#end/.exec(reveal(inputs.stdin))?.[1].replaceAll("\\n", "\n");
            return pem ? [`${name}: ${new X509Certificate(pem).subjectAltName}`] : [];
        });
        const of = (node: string, address: string) => `DNS:${node}, IP Address:${address}`;
        assert.deepEqual(given.sort(), [
            `c-first-master-found: ${of("m1", "192.0.2.11")}`,
            ...[1, 2, 3].flatMap((n) =>
                ["join", "node"].map((step) => `c-m${n}-${step}: ${of(`m${n}`, `192.0.2.1${n}`)}`),
            ),
            `c-w1-join: ${of("w1", "192.0.2.21")}`,
            `c-w1-node: ${of("w1", "192.0.2.21")}`,
        ]);
    });

    it("runs cluster-wide steps on the same master, in any order of the masters", async () => {
        const { masters, ...rest } = smallCluster({ pki: { rotate: "trust" } });
        const commands = commandsOf(await register(["c", { ...rest, masters: [...masters].reverse() }]));
        for (const step of ["c-access", "c-pki-spread-trust"]) {
            const [{ inputs }] = commands.filter(({ name }) => name === step);
            assert.match(reveal(inputs.connection), /"192\.0\.2\.11"/, step);
        }
    });

    it("passes secrets on stdin, marked as secrets, and never in commands", async () => {
        for (const { name, inputs } of commandsOf(await register(["c", smallCluster()]))) {
            const { stdin, connection, ...plain } = inputs;
            assert.doesNotMatch(reveal(plain), /PRIVATE KEY|CERTIFICATE/, name);
            assert.ok(
                isSecret(connection) || isSecret(connection.privateKey),
                `${name}: the connection's key is no secret`,
            );
            if (/PRIVATE KEY|client-key-data/.test(reveal(stdin))) {
                assert.ok(isSecret(stdin), `${name}: stdin is no secret`);
            }
        }
    });

    it("gives the CA keys to masters only", async () => {
        const joins = commandsOf(await register(["c", smallCluster()])).filter(({ name }) => name.endsWith("-join"));
        const withKeys = joins.filter(({ inputs }) => reveal(inputs.stdin).includes("ca.key")).map(({ name }) => name);
        assert.deepEqual(withKeys.sort(), ["c-m1-join", "c-m2-join", "c-m3-join"]);
    });

    it("gives no CA key to any host if the CAs are user-provided", async () => {
        const resources = await register(["c", smallCluster({ pki: { external: externalCa } })]);
        assert.doesNotMatch(reveal(resources), /ca\.key|CertificateAuthority|LocallySignedCert/);
        const commands = commandsOf(resources);
        const ofWorker = commands.filter(({ name }) => name === "c-w1-join").map(({ inputs }) => reveal(inputs.stdin));
        const paths = [...ofWorker.join().matchAll(/#file \d+ ([^ \\]+)/g)].map(([, path]) => path);
        assert.deepEqual(paths, [
            "/run/kubeadm-ha/cluster-ca.crt",
            "/run/kubeadm-ha/discovery.conf",
            "/etc/kubernetes/kubelet.conf",
            "/var/lib/kubelet/pki/kubelet-client-current.pem",
        ]);
        for (const { name, inputs } of commands) {
            assert.ok(isSecret(inputs.stdin) || !/PRIVATE KEY|client-key-data/.test(reveal(inputs.stdin)), name);
        }
        const signing = resources.filter(({ type }) => type === "command:local:Command");
        assert.equal(signing.length, 2 + 8 + 3 * 4 + 1);
        assert.doesNotMatch(reveal(signing), /PRIVATE KEY/);
    });

    it("has one certificate for several load balancers if the CAs are user-provided", async () => {
        const resources = await register(["c", pairCluster({ pki: { external: externalCa } })]);
        const names = resources.map(({ name }) => name);
        assert.deepEqual(
            names.filter((name) => name.includes("observer")),
            ["c-pki-observer-key", "c-pki-observer-request", "c-pki-observer"],
        );
    });

    it("checks every host key, and uses sudo only for users other than root", async () => {
        const [m1, ...others] = smallCluster().masters;
        const masters = [{ ...m1, ssh: { user: "ops" } }, ...others];
        for (const { name, inputs } of commandsOf(await register(["c", smallCluster({ masters })]))) {
            assert.match(reveal(inputs.connection), new RegExp(hostKey.slice(0, 40)), name);
            const asOps = /m1|first-master|kubeadm-addons|access|encryption|deletion-guard/.test(name);
            for (const command of [inputs.create, inputs.update, inputs.delete].filter(Boolean)) {
                // Steps that run once need no root rights later, because their update runs no step.
                assert.equal(command.includes("sudo -n "), asOps && command.includes("/step "), name);
            }
        }
    });

    it("passes the sudo password at the start of each step's stdin", async () => {
        const masters = smallCluster().masters.map((master) => ({ ...master, ssh: { user: "ops" } }));
        const config = smallCluster({ ssh: { user: "ops" }, masters });
        for (const { name, inputs } of commandsOf(await register(["c", { ...config, sudoPassword: "the-password" }]))) {
            const stdin = String(inputs.stdin?.value ?? inputs.stdin);
            const ofFirstStep = stdin.includes("read -r s && mkdir");
            const begin = ofFirstStep
                ? "the-password\nthe-password\n\nread -r s"
                : "the-password\nthe-password\n\n#cluster c-id RESULT\n#";
            assert.ok(stdin.startsWith(begin), `${name}: ${stdin.slice(0, 80)}`);
            assert.equal(stdin.split("the-password").length, 3, name);
        }
    });

    it("supports two clusters in one program", async () => {
        const names = (await register(["a", smallCluster()], ["b", smallCluster()])).map(
            ({ type, name }) => `${type} ${name}`,
        );
        assert.equal(new Set(names).size, names.length);
        assert.equal(names.filter((name) => name.endsWith(" a-m1-join") || name.endsWith(" b-m1-join")).length, 2);
    });

    it("refuses an invalid configuration before it registers resources", async () => {
        await assert.rejects(register(["c", smallCluster({ masters: [] })]), ConfigError);
        assert.deepEqual(registered(), []);
    });

    it("refuses user-provided etcd without a client key", async () => {
        // Any existing files.
        const files = { caFile: "package.json", certificateFile: "tsconfig.json" };
        const etcd = { topology: "existing" as const, endpoints: ["https://192.0.2.31:2379"], ...files };
        await assert.rejects(register(["c", smallCluster({ etcd })]), (error: Error) => {
            assert.match(error.message, /etcdClientKey: is missing: the key of tsconfig\.json/);
            return error instanceof ConfigError;
        });
        assert.deepEqual(registered(), []);
    });

    it("refuses hosts without known host keys, and lists all of them", async () => {
        const unknown = (name: string, host: string) => ({ name, host });
        const masters = [unknown("m1", "192.0.2.11"), unknown("m2", "192.0.2.12")];
        await assert.rejects(register(["c", smallCluster({ masters })]), (error: Error) => {
            assert.match(
                error.message,
                /cluster\.masters\[0\]\.hostKey: is missing.*\n.*cluster\.masters\[1\]\.hostKey: is missing/,
            );
            return error instanceof ConfigError;
        });
        assert.deepEqual(registered(), []);
    });

    it("lets load balancers share an address only after they accept each other", async () => {
        const resources = await register(["c", pairCluster()]);
        const created = (name: string) => {
            const { inputs } = commandsOf(resources).find((one) => one.name === name) ?? assert.fail(name);
            const { step, args } = recordOf(resources, `${name}-undo`);
            return [inputs.create.split("/step ")[1], [steps[step].undo, ...args].join(" ")];
        };
        assert.deepEqual(created("c-lb1-peer-192.0.2.10"), ["add-peer 192.0.2.10", "remove-peer 192.0.2.10"]);
        assert.deepEqual(created("c-lb2-virtual-ip-192.0.2.10"), [
            "virtual-ip 192.0.2.100 192.0.2.10 6443",
            "leave-virtual-ip 192.0.2.100 6443",
        ]);
    });

    it("stores no delete but the guard's, with either runner", async () => {
        const workers = smallCluster().workers?.map((worker) => ({ ...worker, drained: true }));
        const etcd = { topology: "external" as const, hosts: [{ name: "e1", host: "192.0.2.31", hostKey }] };
        for (const runner of ["plugin", "command"] as const) {
            const commands = commandsOf(await register(["c", pairCluster({ workers, etcd, runner })]));
            assert.deepEqual(
                commands.filter(({ inputs }) => inputs.delete).map(({ name }) => name),
                ["c-deletion-guard"],
            );
        }
    });

    it("lets nodes leave before etcd members and load balancers, and an address before its peers", async () => {
        const etcd = { topology: "external" as const, hosts: [{ name: "e1", host: "192.0.2.31", hostKey }] };
        const resources = await register(["c", pairCluster({ etcd })]);
        const records = [...recordsIn(resources).keys()];
        const outlasting = (name: string) => {
            const { dependencies } = resources.find((one) => one.name === name) ?? assert.fail(name);
            return records.filter((other) => dependencies.some((urn) => urn.endsWith(`::${other}`))).sort();
        };
        const addresses = ["c-lb1-virtual-ip-192.0.2.9-undo", "c-lb2-virtual-ip-192.0.2.10-undo"];
        const peers = ["c-lb1-peer-192.0.2.10-undo", "c-lb2-peer-192.0.2.9-undo"];
        for (const node of ["m1", "m2", "m3", "w1"]) {
            const expected = ["c-e1-record", "c-lb1-record", "c-lb2-record", ...addresses];
            assert.deepEqual(outlasting(`c-${node}-record`), expected.sort(), node);
        }
        for (const [index, record] of ["c-lb1-record", "c-lb2-record"].entries()) {
            assert.deepEqual(outlasting(addresses[index]), [record, ...peers].sort());
            assert.deepEqual(outlasting(peers[index]), [record]);
        }
    });

    it("keeps each login in a record as a secret", async () => {
        const resources = await register(["c", { ...smallCluster({ ssh: { user: "ops" } }), sudoPassword: "horse" }]);
        const records = recordsIn(resources);
        assert.equal(records.size, 5);
        for (const [name, { login }] of records) {
            const { input } = resources.find((one) => one.name === name).inputs;
            assert.deepEqual(login.elevation, { how: "password", password: "horse" });
            assert.ok(isSecret(input) || isSecret(input.login), name);
        }
    });

    it("connects to no lost load balancer, but the other one still accepts it", async () => {
        const { loadBalancers = [] } = pairCluster();
        const lost = loadBalancers.map((one) => ({ ...one, lost: one.name === "lb1" }));
        const resources = await register(["c", pairCluster({ loadBalancers: lost })]);
        const commands = commandsOf(resources);
        assert.deepEqual(
            resources.map(({ name }) => name).filter((name) => name.startsWith("c-lb1-")),
            ["c-lb1-record"],
        );
        const { login, ...record } = recordOf(resources, "c-lb1-record");
        assert.deepEqual([record.lost, login], [true, undefined]);
        assert.equal(recordOf(resources, "c-lb2-peer-192.0.2.9-undo").lost, true);
        assert.ok(commands.some(({ name }) => name === "c-lb2-peer-192.0.2.9"));
    });

    it("has no load balancer if the endpoint is user-provided", async () => {
        const config = smallCluster({ endpoint: "api.example.com:6443", loadBalancer: undefined });
        const resources = await register(["c", config]);
        assert.deepEqual(
            resources.filter(({ name }) => name.startsWith("c-lb")),
            [],
        );
    });
});
