import { strict as assert } from "node:assert";
import { once } from "node:events";
import { chmodSync, cpSync, existsSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { resolved } from "../../components/pulumi/resolved";
import type { Connection } from "../../components/ssh/connection";
import { HostRunner, NotReached } from "../../components/ssh/hostRunner";
import { runOnHosts } from "../../components/ssh/runOnHosts";
import { SshAccess } from "../../components/ssh/sshAccess";
import { reportTimeouts } from "../../components/ssh/timeouts";
import { planCluster } from "../../config/clusterPlan";
import type { ClusterConfig } from "../../config/schema/cluster";
import type { SshSecrets } from "../../config/sshSecrets";
import { runOnHost } from "../../package/runOnHost";
import { freePort } from "../support/port";
import { KeyFolder } from "../support/ssh/keyFolder";
import { LoopbackSshd } from "../support/ssh/loopbackSshd";

const host = "127.0.0.1";

describe("logins of the plugin and the commands, at a real sshd", () => {
    let keys: KeyFolder;
    let sshd: LoopbackSshd;
    let knownHosts: string;
    const started: LoopbackSshd[] = [];
    const others = ["k1", "k2", "k3", "k4", "k5", "k6"];

    before(async () => {
        keys = new KeyFolder();
        for (const name of ["host", "ca", "id", "signed", ...others]) {
            keys.key(name);
        }
        keys.sign("signed", "ca", "-n", "root");
        keys.sign("host", "ca", "-h", "-n", `${host},other-name`);
        keys.file("authorized", `${keys.publicKey("id")}\ncert-authority ${keys.publicKey("ca")}\n`);
        knownHosts = keys.file("known_hosts", `${host} ${keys.publicKey("host")}\n`);
        sshd = await start(`HostCertificate ${keys.path("host-cert.pub")}`);
    });
    afterEach(() => {
        delete process.env.SSH_AUTH_SOCK;
    });
    after(() => {
        for (const one of started) {
            one.stop();
        }
        keys.remove();
    });

    async function start(...settings: string[]): Promise<LoopbackSshd> {
        started.push(await LoopbackSshd.start(keys, ...settings));
        return started[started.length - 1];
    }

    async function connectionOf(ssh: ClusterConfig["ssh"], name = host, secrets: SshSecrets = {}): Promise<Connection> {
        const masters = [{ name: "m1", host: name, nodeIp: "192.0.2.11" }];
        const plan = planCluster({ kubernetesVersion: "1.37.2", endpoint: "api.example.com:6443", ssh, masters });
        const connection = await resolved(new SshAccess(plan, secrets).connection("m1"));
        return { ...(connection as Connection), dialErrorLimit: 0 };
    }

    function withKey(key: string | undefined, ssh: ClusterConfig["ssh"] = {}, secrets?: SshSecrets) {
        const privateKeyFile = key && keys.path(key);
        return connectionOf({ port: sshd.port, knownHosts, privateKeyFile, ...ssh }, host, secrets);
    }

    function withConfig(text: string): Promise<Connection> {
        const configFile = keys.file("config", `${text}\nHost *\nUser root\nUserKnownHostsFile ${knownHosts}\n`);
        return connectionOf({ configFile }, "cp_1");
    }

    /** "hello" after a login, or the error. */
    async function outcome(to: Connection | Promise<Connection>, runner = new HostRunner()): Promise<string> {
        const result = await runner.run(await to, "cat", "hello").catch((error: Error) => error.message);
        await runner.close();
        return result;
    }

    describe("succeed", () => {
        it("with the key of a full agent that a .pub file chooses", async () => {
            await keys.useAgent(...others, "id");
            cpSync(keys.path("id.pub"), keys.path("chosen.pub"));
            assert.equal(await outcome(withKey("chosen.pub")), "hello");
        });

        for (const type of ["ed25519", "ecdsa", "rsa"]) {
            it(`with a certificate beside a locked ${type} key`, async () => {
                keys.key(type, "-t", type, "-N", "open sesame", ...(type === "rsa" ? ["-b", "2048"] : []));
                keys.sign(type, "ca", "-n", "root");
                assert.equal(await outcome(withKey(type, {}, { sshPrivateKeyPassword: "open sesame" })), "hello");
            });
        }

        it("with a certificate that was renewed after the connection was saved", async () => {
            keys.key("renewed");
            keys.sign("renewed", "ca", "-n", "root", "-V", "-2d:-1d");
            const saved = await withKey("renewed");
            assert.match(await outcome(saved), /Permission denied/);
            keys.sign("renewed", "ca", "-n", "root");
            assert.equal(await outcome(saved), "hello");
        });

        it("with a key file whose certificate is in the agent", async () => {
            await keys.useAgent("signed");
            keys.file("copy", keys.text("signed"));
            assert.equal(await outcome(withKey("copy")), "hello");
        });

        it("with a certificate in the agent, and a key file for the bastion only", async () => {
            await keys.useAgent("signed");
            const bastion = { host, port: sshd.port, privateKeyFile: keys.path("id") };
            assert.equal(await outcome(withKey(undefined, { bastion })), "hello");
        });

        it("with a key that an editor has changed", async () => {
            const text = keys.text("id");
            const forms = [
                text.replaceAll("\n", " \n"),
                text.replaceAll("\n", "\r"),
                text.replace(/^/gm, "  "),
                Buffer.from(`\uFEFF${text.replaceAll("\n", "\r\n")}`, "utf16le"),
            ];
            for (const form of forms) {
                keys.file("edited", form);
                assert.equal(await outcome(withKey("edited")), "hello");
            }
        });

        it("at a host with only post-quantum key exchange", async () => {
            const { port } = await start("KexAlgorithms sntrup761x25519-sha512@openssh.com");
            assert.equal(await outcome(withKey("id", { port })), "hello");
        });

        it("at a host that takes longer for a login than 'status' for a connection", async () => {
            const slow = `AuthorizedKeysCommand /bin/sh -c "sleep 3; cat ${keys.path("authorized")}" %u`; // is asked twice
            const { port } = await start("AuthorizedKeysFile none", slow, "AuthorizedKeysCommandUser root");
            assert.equal(await outcome(withKey("id", { port }), new HostRunner(reportTimeouts)), "hello");
        });

        for (const key of ["id", "signed"]) {
            it(`at an alias behind two bastions, with the IdentityFile ${key}`, async () => {
                const [first, second] = [await start(), await start()];
                const to = withConfig(`Host cp_1\nPort ${sshd.port}\nProxyJump a,b:${second.port}
Host a\nPort ${first.port}
Host *\nHostName ${host}\nIdentityFile ~/${key}`);
                assert.equal(await outcome(to), "hello");
                assert.deepEqual([first.logged("Accepted"), second.logged("Accepted")], [1, 1]);
            });
        }

        it("with the second of two IdentityFiles", async () => {
            const to = withConfig(`HostName ${host}\nPort ${sshd.port}\nIdentityFile ~/k1\nIdentityFile %d/id`);
            assert.equal(await outcome(to), "hello");
        });

        it("with an IdentityAgent, also if it has many keys", async () => {
            const common = `HostName ${host}\nPort ${sshd.port}\nIdentityAgent`;
            const [small, full] = [await keys.useAgent("id"), await keys.useAgent(...others, "id")];
            delete process.env.SSH_AUTH_SOCK;
            assert.equal(await outcome(withConfig(`${common} ${small}`)), "hello");
            const to = withConfig(`${common} ${full}\nIdentityFile ~/id.pub\nIdentitiesOnly yes`);
            assert.equal(await outcome(to), "hello");
        });
    });

    describe("with a @cert-authority", () => {
        const trusting = (text: string, ssh = {}) => withKey("id", { knownHosts: keys.file("ca_hosts", text), ...ssh });
        const authority = (name: string) => `@cert-authority 127.* ${keys.publicKey(name)}\n`;

        it("accept a host that it has signed, also as a bastion", async () => {
            const bastion = { host, port: sshd.port };
            assert.equal(await outcome(trusting(authority("k1") + authority("ca"), { bastion })), "hello");
        });

        it("refuse a host that another one has signed, or none, or that is revoked", async () => {
            const { port } = await start();
            const failed = /Host key verification failed/;
            assert.match(await outcome(trusting(authority("k1"))), failed);
            assert.match(await outcome(trusting(authority("ca"), { port })), failed);
            for (const revoked of ["ca", "host"]) {
                assert.match(
                    await outcome(trusting(`${authority("ca")}@revoked * ${keys.publicKey(revoked)}`)),
                    failed,
                );
            }
        });

        it("compare the certificate with the host's name, or its HostKeyAlias", async () => {
            const file = keys.file("ca_hosts", `@cert-authority * ${keys.publicKey("ca")}\n`);
            const common = `HostName ${host}\nPort ${sshd.port}\nIdentityFile ~/id\nUserKnownHostsFile ${file}\nHostKeyAlias`;
            assert.equal(await outcome(withConfig(`${common} other-name`)), "hello");
            assert.match(await outcome(withConfig(`${common} wrong-name`)), /not a listed principal/);
        });
    });

    for (const [client, key] of [
        ["the library", "id"],
        ["OpenSSH", "signed"],
    ]) {
        describe(`that fail with ${client}`, () => {
            it("show what the host has said", async () => {
                const { port } = await start(`Banner ${keys.file("banner", "Closed for repairs\n")}`, "DenyUsers root");
                assert.match(await outcome(withKey(key, { port })), /\(the host said: Closed for repairs\)/);
            });

            it("show what ran instead of a step", async () => {
                const { port } = await start("ForceCommand /usr/sbin/nologin");
                await assert.rejects(
                    runOnHost("urn", await withKey(key, { port }), "true"),
                    /the step has failed with status 1 \(the host said: This account is currently not available\.\)/,
                );
            });

            it("name a bastion that refuses the user, or has another key", async () => {
                const bastion = { host, port: sshd.port };
                assert.match(
                    await outcome(withKey(key, { bastion: { ...bastion, user: "nobody-here" } })),
                    /the bastion 127\.0\.0\.1: .*(Permission denied|authentication methods failed)/,
                );
                assert.match(
                    await outcome(withKey(key, { bastion: { ...bastion, hostKey: keys.publicKey("k1") } })),
                    /the bastion 127\.0\.0\.1: .*(Host key verification failed|host key mismatch)/,
                );
            });

            it("show why a bastion does not reach the host, which is no refusal", async () => {
                const to = await withKey(key, { port: await freePort(host), bastion: { host, port: sshd.port } });
                const runner = new HostRunner();
                await assert.rejects(runner.run(to, "true", ""), {
                    message: /Connection refused/,
                    failedAt: "connection",
                });
                await runner.close();
            });

            it("count as refused, whatever the words", async () => {
                const { port } = await start("MaxAuthTries 1", "DenyUsers root");
                await assert.rejects(new HostRunner().run(await withKey(key, { port }), "true", ""), {
                    message: /Too many authentication failures.*ssh\.privateKeyFile/,
                    failedAt: "login",
                });
            });
        });
    }

    /** The pause after a refusal is long. Only it is shortened. */
    async function outcomeOfRetries(to: Connection): Promise<string> {
        const timers = require("node:timers/promises");
        const { setTimeout } = timers;
        timers.setTimeout = async () => {};
        try {
            return await outcome({ ...to, dialErrorLimit: 4 });
        } finally {
            timers.setTimeout = setTimeout;
        }
    }

    it("end after four refusals of a full agent", async () => {
        await keys.useAgent(...others, "id");
        const said = await outcomeOfRetries(await withKey(undefined));
        assert.match(said, /in 4 attempts: Too many authentication failures/);
    });

    describe("with a certificate that the host does not know", () => {
        before(() => {
            keys.key("foreign");
            keys.sign("foreign", "k1", "-n", "root");
        });

        it("go on to the keys of the agent, and begin with those the next time", async () => {
            await keys.useAgent("id");
            const own = await start();
            const [to, runner] = [await withKey("foreign", { port: own.port }), new HostRunner()];
            assert.deepEqual([await outcome(to, runner), await outcome(to, runner)], ["hello", "hello"]);
            assert.equal(own.logged("Connection closed by authenticating user"), 1);
        });

        it("end after four refusals in all", async () => {
            await keys.useAgent("k2");
            assert.match(await outcomeOfRetries(await withKey("foreign")), /in 2 attempts: .*Permission denied/);
        });

        it("use the key alone on a machine without OpenSSH", async () => {
            keys.sign("id", "k1", "-n", "root");
            const to = await withKey("id");
            const { PATH } = process.env;
            process.env.PATH = keys.folder;
            try {
                assert.equal(await outcome(to), "hello");
            } finally {
                process.env.PATH = PATH;
                rmSync(keys.path("id-cert.pub"));
            }
        });

        it("do not blame a bastion for key files that ssh has looked for", async () => {
            const jump = await start();
            const to = await withKey("foreign", { bastion: { host, port: jump.port } });
            const openSsh = { identityFiles: [keys.path("absent"), keys.path("id")] };
            const said = await outcome({ ...to, proxy: { ...to.proxy, openSsh } as Connection["proxy"] });
            assert.match(said, /has failed: root@\S+ Permission denied/);
        });
    });

    it("do not start a command again that has begun just as the time for the login was over", async () => {
        await keys.useAgent("signed");
        const [to, mark] = [await withKey(undefined), keys.path("begun")];
        const result = new HostRunner({ connect: 30, login: 0.001 }).run(to, `touch ${mark}`, "");
        // A busy process hears its timer before it hears ssh.
        for (let waits = 0; waits < 1_000 && !existsSync(mark); waits++) {
            Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
        }
        assert.ok(existsSync(mark));
        assert.ok(!((await result.catch((error) => error)) instanceof NotReached));
    });

    it("show why sshd turns a connection away", async () => {
        // Source: drop_connection in sshd.c of OpenSSH 9.2
        const server = createServer((socket) => socket.resume().end("Exceeded MaxStartups\r\n")).listen(0, host);
        await once(server, "listening");
        const said = await outcome(withKey("id", { port: (server.address() as AddressInfo).port }));
        server.close();
        assert.match(said, /the host said: Exceeded MaxStartups/);
    });

    it("tell a wrong passphrase from a wrong format", async () => {
        keys.key("locked", "-N", "open sesame");
        assert.match(
            await outcome(withKey("locked", {}, { sshPrivateKeyPassword: "wrong" })),
            /sshPrivateKeyPassword must be its passphrase$/,
        );
        rmSync(keys.path("locked"));
    });

    describe("after a change of the key", () => {
        it("let commands use that of the configuration or that of the state, whichever works", async () => {
            const login = async (key: string) => ({
                connection: await withKey(key),
                elevation: { how: "root" as const },
            });
            const command = { command: "cat", stdin: "hello" };
            const outcomes = await runOnHosts(
                [
                    { name: "new", ...command, ...(await login("k1")), configured: await login("id") },
                    { name: "old", ...command, ...(await login("id")), configured: await login("k1") },
                ],
                { say: () => {} },
            );
            assert.deepEqual(
                [...outcomes.values()].map((one) => ("stdout" in one ? one.stdout : one.failed)),
                ["hello", "hello"],
            );
        });

        it("let commands use the state's login if sudo refuses that of the configuration, but run nothing twice", async () => {
            const { port } = await start(`SetEnv SHLVL=1 PATH=${keys.folder}:/usr/bin:/bin`);
            const connection = await withKey("id", { port });
            const ifSudoSays = async (words: string) => {
                chmodSync(keys.file("sudo", `#!/bin/sh\necho '${words}' >&2; exit 1\n`), 0o700);
                const configured = { connection, elevation: { how: "passwordless" as const } };
                const saved = { name: "m1", connection, elevation: { how: "root" as const } };
                const [one] = (
                    await runOnHosts([{ ...saved, configured, command: "cat", stdin: "hello" }], { say: () => {} })
                ).values();
                return "stdout" in one ? one.stdout : one.failed;
            };
            // The words are those that test/lab/ssh.test.ts gets from sudo.
            assert.equal(await ifSudoSays("sudo: a password is required"), "hello");
            assert.equal(await ifSudoSays("sudo: 1 incorrect password attempt"), "hello");
            // After this warning, sudo runs the command.
            assert.match(await ifSudoSays("sudo: unable to resolve host m1"), /unable to resolve/);
        });
    });
});
