import { strict as assert } from "node:assert";
import { writeFileSync } from "node:fs";
import { requestOf } from "../../cli/init/request";
import { Survey } from "../../cli/init/survey";
import { resolved } from "../../components/pulumi/resolved";
import type { Connection } from "../../components/ssh/connection";
import { HostRunner } from "../../components/ssh/hostRunner";
import { SshAccess } from "../../components/ssh/sshAccess";
import { planCluster } from "../../config/clusterPlan";
import type { ClusterConfig } from "../../config/schema/cluster";
import { dualStackNetwork } from "../support/configs/dualStack";
import { KeyFolder } from "../support/ssh/keyFolder";
import { LoopbackSshd } from "../support/ssh/loopbackSshd";
import { startNamedHost } from "../support/ssh/namedHost";

describe("SSH over IPv6, at a real sshd", () => {
    let keys: KeyFolder;
    let sshd: LoopbackSshd;
    let knownHosts: string;

    before(async () => {
        keys = new KeyFolder();
        for (const name of ["host", "ca", "id", "signed"]) {
            keys.key(name);
        }
        keys.sign("signed", "ca", "-n", "root");
        keys.file("authorized", `${keys.publicKey("id")}\ncert-authority ${keys.publicKey("ca")}\n`);
        sshd = await LoopbackSshd.start(keys, "ListenAddress ::1");
        knownHosts = keys.file("known_hosts", `[::1]:${sshd.port} ${keys.publicKey("host")}\n`);
    });
    after(() => {
        sshd.stop();
        keys.remove();
    });

    /** The address at which the login arrives, or the error. */
    async function reached(ssh: ClusterConfig["ssh"], master = {}): Promise<string> {
        const masters = [{ name: "m1", host: "::1", nodeIp: "192.0.2.11", ...master }];
        const plan = planCluster({ kubernetesVersion: "1.37.2", endpoint: "api.example.com:6443", ssh, masters });
        const to = (await resolved(new SshAccess(plan).connection("m1"))) as Connection;
        const runner = new HostRunner();
        return runner
            .run({ ...to, dialErrorLimit: 0 }, "echo $SSH_CONNECTION | cut -d' ' -f3", "")
            .then(
                (stdout) => stdout.trim(),
                (error: Error) => error.message,
            )
            .finally(() => runner.close());
    }

    for (const [client, key] of [
        ["the library", "id"],
        ["OpenSSH", "signed"],
    ]) {
        const login = () => ({ port: sshd.port, privateKeyFile: keys.path(key) });

        it(`logs in with ${client}, with known_hosts or hostKey, and through a bastion`, async () => {
            const before = sshd.logged("Accepted");
            assert.equal(await reached({ ...login(), knownHosts }, { host: "0:0::1" }), "::1");
            assert.equal(await reached(login(), { hostKey: keys.publicKey("host") }), "::1");
            assert.equal(await reached({ ...login(), knownHosts, bastion: { host: "::1", port: sshd.port } }), "::1");
            assert.equal(sshd.logged("Accepted") - before, 4);
        });

        it(`refuses another host key with ${client}`, async () => {
            const words = key === "id" ? `mismatch: [::1]:${sshd.port} shows` : "Host key verification failed";
            const error = await reached(login(), { hostKey: keys.publicKey("ca") });
            assert.ok(error.includes(words), error);
        });
    }

    it("follows HostName and ProxyJump of OpenSSH's configuration", async () => {
        const jump = await LoopbackSshd.start(keys, "ListenAddress ::1");
        try {
            const known = keys.file("both", `[::1]:* ${keys.publicKey("host")}\n`);
            const text = `Host alias\nHostName ::1\nPort ${sshd.port}\nProxyJump [::1]:${jump.port}
Host *\nUser root\nIdentityFile ${keys.path("id")}\nUserKnownHostsFile ${known}`;
            assert.equal(await reached({ configFile: keys.file("config", text) }, { host: "alias" }), "::1");
            assert.equal(jump.logged("Accepted"), 1);
        } finally {
            jump.stop();
        }
    });

    it("lets 'init' learn the key and both addresses of a host", async () => {
        const host = await startNamedHost(keys, "m1", "::1", "ListenAddress ::1");
        const ip = `#!/bin/sh
case "$*" in
  -4*address*) echo '2: eth0    inet 192.0.2.11/24 scope global eth0' ;;
  -6*address*) echo '2: eth0    inet6 2001:db8::11/64 scope global' ;;
esac`;
        writeFileSync(keys.path("m1.bin/ip"), ip);
        try {
            const settings = { network: dualStackNetwork, ssh: { knownHosts: keys.path("new_hosts") } };
            const request = requestOf({
                master: [`[::1]:${host.port}`],
                endpoint: "api.example.com",
                settings: keys.file("settings", JSON.stringify(settings)),
                sshKey: keys.path("id"),
                stack: "prod",
                cwd: process.cwd(),
            });
            const user = { say: () => {}, approves: async () => true, secret: async () => undefined };
            const survey = new Survey(request, {}, user);
            const { masters } = await survey.configuration(false);
            assert.deepEqual(masters, [{ name: "m1", host: "::1", nodeIp: "192.0.2.11,2001:db8::11", taints: [] }]);
            assert.equal(survey.trust.added, `[::1]:${host.port} ${keys.publicKey("m1.key")}\n`);
        } finally {
            host.stop();
        }
    });
});
