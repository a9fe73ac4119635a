import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installNpmPackage } from "../support/engine/npmPackage";
import { makeProject } from "../support/engine/projects";

/**
 * Runs edited.js, and prints a `Plan`. Every machine gets the ID and the host key that it had in other runs.
 * Proxmox reports the MAC address in the network device: bpg/terraform-provider-proxmox, `ReadNetworkDeviceObjects`.
 */
const onMocks = `
const { output, runtime } = require("@pulumi/pulumi");
const { KubeadmCluster } = require("kubeadm-ha");
const plan = { names: [], machines: {}, inputs: {} };
let count = 0;
const hostKey = (name) => {
    const bytes = require("node:crypto").createHash("sha256").update(name).digest();
    const blob = Buffer.concat([Buffer.from("AAAAC3NzaC1lZDI1NTE5AAAAIA==", "base64"), bytes]);
    return { privateKeyOpenssh: "private", publicKeyOpenssh: "ssh-ed25519 " + blob.toString("base64") + "\\n" };
};
const newResource = ({ type, name, inputs }) => {
    plan.names.push(name);
    plan.inputs[type] = inputs;
    const ofHetzner = type.startsWith("hcloud:") && {
        ipv4Address: "192.0.2." + ++count,
        networks: [{ ip: "10.0.0." + count }],
    };
    const ofProxmox = type.startsWith("proxmoxve:") && { networkDevices: [{ macAddress: process.env.MAC }] };
    const ofOpenstack = type.startsWith("openstack:") && { accessIpV4: "192.0.2." + ++count };
    const ofHostKey = name.endsWith("-host-key") && hostKey(name);
    return { id: ofHetzner ? String(count) : name, state: { ...inputs, ...ofHetzner, ...ofProxmox, ...ofOpenstack, ...ofHostKey } };
};
const create = KubeadmCluster.create.bind(KubeadmCluster);
KubeadmCluster.create = (name, args) => {
    output([...args.loadBalancers, ...args.masters, ...args.workers]).apply((hosts) => (plan.hosts = hosts));
    return create(name, args);
};
runtime.setAllConfig({ "example:publicKey": "ssh-ed25519 AAAA", "example:adminRange": "203.0.113.7/32" });
const program = async () => {
    runtime.registerStackTransformation(({ type, name, props, opts }) => {
        if (/^(hcloud|openstack|proxmoxve):/.test(type)) {
            const compared = Object.entries(props).filter(([key]) => !opts.ignoreChanges?.includes(key));
            plan.machines[name] = { inputs: props, compared: Object.fromEntries(compared) };
        }
    });
    await require("./edited.js")();
};
runtime.setMocks({ newResource, call: ({ inputs }) => inputs }, "example", "test", true).then(() => runtime.runInPulumiStack(program));
process.on("exit", () => require("node:fs").writeFileSync("plan.json", JSON.stringify(plan)));`;

interface Plan {
    /** Of all resources. */
    names: string[];
    /** `compared`: the inputs whose change the engine applies to an existing machine. */
    machines: Record<string, { inputs: object; compared: object }>;
    /** Of the last resource of each type. */
    inputs: Record<string, Record<string, unknown>>;
    /** The load balancer is first. */
    hosts: { host: string; instance: string; nodeIp?: string; hostKey?: string }[];
}

/** Edits that stop or replace a machine if the provider sees them. */
const edits: Record<string, Record<string, [string, string]>> = {
    hetzner: { "a resize": ['"cx23"', '"cx33"'], "a new key": ['["ops"]', '["ops", "new"]'] },
    openstack: {
        "a new image": ['"debian-13-generic-amd64"', '"debian-14-generic-amd64"'],
        "a new key": ['"ops"', '"new"'],
    },
    proxmox: {
        "more cores": ["cores: 2", "cores: 4"],
        "more memory": ["dedicated: 4096", "dedicated: 8192"],
        "a new key": ["[publicKey]", '["ssh-ed25519 BBBB"]'],
    },
};

/** No suite has this test, because it downloads the providers' SDKs. */
for (const name of Object.keys(edits)) {
    // The OpenStack example has no generations of machines.
    const suffix = name === "openstack" ? "" : "-g1";

    describe(`examples/${name}`, function () {
        this.timeout(600_000);

        let folder: string;
        let cwd: string;
        let first: Plan;
        before(() => {
            folder = mkdtempSync(join(tmpdir(), "kubeadm-ha-example-"));
            cwd = makeProject(folder, `examples/${name}`);
            installNpmPackage({ folder, programFolder: cwd });
            execFileSync("npx", ["tsc"], { cwd, stdio: "inherit" });
            first = planWith(["", ""]);
        });
        after(() => rmSync(folder, { recursive: true }));

        function planWith([text, replacement]: [string, string], MAC = "BC:24:11:00:00:01"): Plan {
            writeFileSync(
                join(cwd, "edited.js"),
                readFileSync(join(cwd, "index.js"), "utf8").replace(text, replacement),
            );
            execFileSync(process.execPath, ["--eval", onMocks], { cwd, env: { ...process.env, MAC } });
            return JSON.parse(readFileSync(join(cwd, "plan.json"), "utf8"));
        }

        it("fits the types of its SDK, and plans its machines and their cluster on mocks", () => {
            for (const wanted of [
                `m3${suffix}`,
                "prod-lb-machine",
                `prod-m3${suffix}-join`,
                `prod-w2${suffix}-check-machine`,
            ]) {
                assert.ok(first.names.includes(wanted), `${wanted} is not in ${first.names}`);
            }
        });

        for (const [title, edit] of Object.entries(edits[name])) {
            it(`gives ${title} only to new machines`, () => {
                const { machines } = planWith(edit);
                for (const machine of ["lb", `m1${suffix}`, `w1${suffix}`]) {
                    assert.notDeepEqual(machines[machine].inputs, first.machines[machine].inputs);
                    assert.deepEqual(machines[machine].compared, first.machines[machine].compared);
                }
            });
        }

        if (name === "hetzner") {
            it("admits only the administrators at the public addresses, and knows each host key in advance", () => {
                const { rules } = first.inputs["hcloud:index/firewall:Firewall"];
                const rule = { direction: "in", protocol: "tcp", sourceIps: ["203.0.113.7/32"] };
                assert.deepEqual(
                    rules,
                    ["22", "6443"].map((port) => ({ ...rule, port })),
                );
                const server = first.inputs["hcloud:index/server:Server"];
                assert.equal((server.firewallIds as number[]).filter(Number.isInteger).length, 1);
                assert.ok(first.hosts.slice(1).every(({ nodeIp }) => nodeIp?.startsWith("10.0.0.")));
                assert.equal(new Set(first.hosts.map(({ hostKey }) => hostKey)).size, 6);
                assert.ok(first.hosts.some(({ hostKey }) => JSON.stringify(server.userData).includes(hostKey)));
                assert.match(JSON.stringify(server.userData), /bootcmd.*169\.254\.169\.254 prohibit/);
            });
        }

        if (name === "proxmox") {
            it("gives a new VM another instance, although it has the old ID", () => {
                const { hosts } = planWith(["", ""], "BC:24:11:00:00:02");
                assert.equal(hosts.filter(({ instance }, index) => instance !== first.hosts[index].instance).length, 6);
            });

            it("gives a generation other addresses than those before it, which still run if one has failed", () => {
                const later = [2, 3, 12].map((number) => planWith(["generation = 1", `generation = ${number}`]));
                const addresses = [first, ...later].flatMap(({ hosts }) => hosts.map(({ host }) => host));
                assert.equal(new Set(addresses).size, 1 + 4 * 5);
            });
        }
    });
}
