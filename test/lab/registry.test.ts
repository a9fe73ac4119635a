import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { check } from "../../cli/check/check";
import { hostsOfStack } from "../../cli/stack/clusterHosts";
import { revealed } from "../../components/pulumi/markedSecrets";
import type { ClusterConfig } from "../../config/schema/cluster";
import { Lab } from "../../lab/lab";
import { projectFolder } from "../../toolchain/projectState";
import { type Registered, register } from "../support/engine/register";
import { TlsRegistry } from "../support/packages/tlsRegistry";

const certs = "/etc/containerd/certs.d";
const unknownCa = /x509: certificate signed by unknown authority/;

describe("a registry with its own CA, on a host that is prepared for kubeadm @long", function () {
    this.timeout(600_000);

    const lab = Lab.open("registry");
    let open: TlsRegistry;
    let locked: TlsRegistry;

    before(async () => {
        await lab.up(["m1"]);
        open = await TlsRegistry.start(join(lab.folder, "open"), `${lab.subnet}.1`);
        locked = await TlsRegistry.start(join(lab.folder, "locked"), `${lab.subnet}.1`, "me:word");
    });
    after(async () => {
        open?.stop();
        locked?.stop();
        await lab.down();
    });

    it("is checked with the configured CA before the host has it", async () => {
        assert.doesNotMatch(await findings(withCa(open)), /\/v2\//);
        assert.match(await findings(withCa(open, locked)), /the certificate of https:\S+ is not accepted: .*issuer/);
    });

    it("serves the first pull, and the CA is trusted for no other registry", async () => {
        await prepare(withCa(open));
        await pull(open);
        await assert.rejects(pull(locked), unknownCa);
    });

    it("follows a changed CA without a restart", async () => {
        const before = await containerdProcess();
        await prepare(withCa(open, locked));
        await assert.rejects(pull(open), unknownCa);
        await prepare({ registryCas: { [open.name]: [locked, open].map(caOf).join("") } });
        await pull(open);
        assert.equal(await containerdProcess(), before);
    });

    it("is not trusted after the setting is removed, until the user puts the CA into certs.d", async () => {
        await prepare({});
        await assert.rejects(pull(open), unknownCa);
        await lab.ssh("m1", `install -D /dev/stdin ${certs}/${open.name}/ca.crt`, { stdin: caOf(open) });
        await pull(open);
    });

    it("works together with a password", async () => {
        await prepare(withCa(locked));
        await assert.rejects(pull(locked), /no basic auth credentials|401 Unauthorized/);
        const configs = { [locked.name]: { auth: { username: "me", password: "word" } } };
        await prepare({ ...withCa(locked), ...withRegistry({ configs }) });
        await pull(locked);
    });

    it("keeps mirrors working", async () => {
        const trust = "cat >/usr/local/share/ca-certificates/registry.crt && update-ca-certificates";
        await lab.ssh("m1", trust, { stdin: caOf(open) });
        await prepare(withRegistry({ mirrors: { [locked.name]: { endpoint: [`https://${open.name}`] } } }));
        await pull(locked); // only its mirror is trusted, and needs no password
    });

    it("leaves only the user's files when the host is reset", async () => {
        await prepare({ registryCas: { ...withCa(open)?.registryCas, ...withCa(locked)?.registryCas } });
        await lab.ssh("m1", "/usr/local/lib/kubeadm-ha/step reset </dev/null");
        const { stdout } = await lab.ssh("m1", `cd ${certs} && find . -mindepth 1 | sort`);
        assert.equal(stdout, `./${open.name}\n./${open.name}/ca.crt\n`);
    });

    function config(containerd: ClusterConfig["containerd"]): ClusterConfig {
        const dev = parse(readFileSync(join(projectFolder, "Pulumi.dev.yaml"), "utf8")).config["kubeadm-ha:cluster"];
        const { address } = lab.host("m1");
        return {
            ...dev,
            // The plugin's steps have the scripts on stdin. For `command` the program sends them, but not under mocks.
            runner: "plugin",
            ssh: { privateKeyFile: join(lab.folder, "id_ed25519"), knownHosts: join(lab.folder, "known_hosts") },
            loadBalancers: undefined,
            endpoint: `${address}:6443`,
            masters: [{ name: "m1", host: address }],
            workers: [],
            containerd,
        };
    }

    /** Runs the step with the command and the input of its resource. */
    async function prepare(containerd: ClusterConfig["containerd"]): Promise<void> {
        const resources = await register(["ours", config(containerd)]);
        const { inputs } = resources.find(({ name }) => name === "ours-m1-host") as Registered;
        const { create, stdin } = revealed(inputs) as Registered["inputs"];
        await lab.ssh("m1", create, { stdin });
    }

    async function findings(containerd: ClusterConfig["containerd"]): Promise<string> {
        const hosts = hostsOfStack({ "kubeadm-ha:cluster": JSON.stringify(config(containerd)) });
        const [report] = await check(hosts, [], () => {});
        assert.notEqual(report.ahead, undefined, JSON.stringify(report));
        return JSON.stringify(report.findings);
    }

    async function pull({ name }: TlsRegistry): Promise<void> {
        await lab.ssh("m1", `crictl pull ${name}/hello:1 && crictl rmi ${name}/hello:1`);
    }

    async function containerdProcess(): Promise<string> {
        return (await lab.ssh("m1", "systemctl show --property MainPID containerd")).stdout;
    }
});

function withCa(registry: TlsRegistry, { caFile }: TlsRegistry = registry): ClusterConfig["containerd"] {
    return { registryCas: { [registry.name]: { file: caFile } } };
}

function withRegistry(registry: object): ClusterConfig["containerd"] {
    return { plugins: { "io.containerd.cri.v1.images": { registry } } };
}

function caOf({ caFile }: TlsRegistry): string {
    return readFileSync(caFile, "utf8");
}
