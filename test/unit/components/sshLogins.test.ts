import { strict as assert } from "node:assert";
import crypto from "node:crypto";
import { mkdirSync, rmSync } from "node:fs";
import { mock } from "node:test";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterInState, HostInState } from "../../../cli/stack/clusterInState";
import { addConfiguredLogins } from "../../../cli/stack/configuredLogins";
import { resolved } from "../../../components/pulumi/resolved";
import type { Connection } from "../../../components/ssh/connection";
import { keyOfHop } from "../../../components/ssh/loginKey";
import { SshAccess } from "../../../components/ssh/sshAccess";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { check } from "../../../config/validation/validate";
import { hostKey, smallCluster } from "../../support/configs/examples";
import { KeyFolder } from "../../support/ssh/keyFolder";

describe("logins as people have them", () => {
    let keys: KeyFolder;
    let warnings: string[];

    before(() => {
        keys = new KeyFolder();
        keys.key("id");
    });
    beforeEach(async () => {
        await pulumi.runtime.setMocks({ call: () => ({}), newResource: () => ({ id: "id", state: {} }) });
        warnings = [];
        mock.method(require("@pulumi/pulumi/log"), "warn", async (words: string) => warnings.push(words));
        // No host is asked for its key.
        const processes = require("node:child_process");
        const { spawnSync } = processes;
        mock.method(processes, "spawnSync", (program: string, ...rest: unknown[]) =>
            program === "ssh-keyscan" ? {} : spawnSync(program, ...rest),
        );
    });
    afterEach(() => {
        mock.restoreAll();
        delete process.env.SSH_AUTH_SOCK;
    });
    after(() => keys.remove());

    function access(config: Partial<ClusterConfig>): SshAccess {
        const ssh = config.ssh?.configFile ? config.ssh : { privateKeyFile: keys.path("id"), ...config.ssh };
        return new SshAccess(planCluster(smallCluster({ ...config, ssh })));
    }

    async function m1Of(config: Partial<ClusterConfig>): Promise<Connection> {
        return (await resolved(access(config).connection("m1"))) as Connection;
    }

    const unkeyed = [{ name: "m1", host: "192.0.2.11" }];

    describe("key files", () => {
        const withFile = (content: string | Buffer) => ({ ssh: { privateKeyFile: keys.file("other", content) } });

        it("reach the connection only by a name that is the same for all users", async () => {
            const rest = { host: "192.0.2.11", port: 22, user: "root", hostKey, dialErrorLimit: 15 };
            assert.deepEqual(await m1Of({}), { ...rest, privateKeyFile: "~/id" });
            mkdirSync(keys.path("project"));
            mock.method(process, "cwd", () => keys.path("project"));
            const privateKeyFile = keys.file("project/id", keys.text("id"));
            assert.deepEqual(await m1Of({ ssh: { privateKeyFile } }), { ...rest, privateKeyFile: "./id" });
        });

        it("may have a byte order mark, UTF-16, indentation or other line ends", async () => {
            const text = keys.text("id");
            const utf16 = Buffer.from(`\uFEFF${text}`, "utf16le");
            const ends = ["\r", "\r\n", " \n"].map((end) => text.replaceAll("\n", end));
            for (const form of [`\uFEFF${text}`, utf16, text.replace(/^/gm, "  "), ...ends]) {
                const key = keyOfHop(await m1Of(withFile(form)));
                assert.equal(`${key?.type} ${key?.getPublicSSH().toString("base64")}`, keys.publicKey("id"));
            }
        });

        it("are named if a later login does not find them", () => {
            const stored = { host: "192.0.2.11", privateKeyFile: "~/gone" };
            assert.throws(() => keyOfHop(stored), /the login key "~\/gone" does not exist/);
        });

        it("are refused without any one of their lines", () => {
            keys.key("pem", "-t", "ecdsa", "-m", "PEM");
            keys.key("locked", "-N", "open sesame");
            for (const lines of ["id", "pem", "locked"].map((name) => keys.text(name).trim().split("\n"))) {
                for (const line of lines) {
                    const rest = lines.filter((one) => one !== line).join("\n");
                    assert.throws(() => access(withFile(rest)), /privateKeyFile: .* is damaged/);
                }
            }
        });

        it("are refused with a cipher that only OpenSSH has", () => {
            const privateKeyFile = keys.key("chacha", "-N", "open sesame", "-Z", "chacha20-poly1305@openssh.com");
            assert.throws(() => access({ ssh: { privateKeyFile } }), /'ssh-keygen -p -Z aes256-ctr' converts it/);
        });

        it("are called public if they are", () => {
            assert.throws(() => access({ ssh: { privateKeyFile: keys.path("id.pub") } }), /id\.pub" is a public key/);
        });
    });

    describe("known_hosts", () => {
        it("may have a byte order mark, UTF-16, and any line ends", async () => {
            const text = `192.0.2.11 ${hostKey}\n# Zoë\n192.0.2.12 ${hostKey}\n`;
            const forms = [
                ...[`\uFEFF${text}`, text.replaceAll("\n", "\r\n"), text.replaceAll("\n", "\r")],
                Buffer.from(`\uFEFF${text}`, "utf16le"),
            ];
            for (const form of forms) {
                const masters = [...unkeyed, { name: "m2", host: "192.0.2.12" }];
                const knownHosts = keys.file("known_hosts", form);
                assert.equal((await m1Of({ ssh: { knownHosts }, masters })).hostKey, hostKey);
            }
        });

        const hashed = (name: string) => {
            const salt = crypto.createHash("sha1").update(name).digest();
            return `|1|${salt.toString("base64")}|${crypto.createHmac("sha1", salt).update(name).digest("base64")}`;
        };
        const costs = [
            ["plain names", (name: string) => name, Buffer, "from"],
            ["hashed names", hashed, crypto, "createHmac"],
        ] as const;
        for (const [title, written, object, method] of costs) {
            it(`with ${title} costs as much for each host in a large cluster as in a small one`, () => {
                const [small, large] = [50, 200].map((count) => {
                    const workers = Array.from({ length: count }, (_, n) => ({
                        name: `w${n}`,
                        host: `198.51.100.${n + 1}`,
                    }));
                    const lines = workers.map(({ host }) => `${written(host)} ${hostKey}\n`);
                    const ssh = { privateKeyFile: keys.path("id"), knownHosts: keys.file("many", lines.join("")) };
                    const plan = planCluster(smallCluster({ ssh, workers }));
                    const { mock: calls } = mock.method(object as unknown as Record<string, () => void>, method);
                    new SshAccess(plan);
                    const total = calls.callCount();
                    calls.restore();
                    return total / count;
                });
                assert.ok(small >= 1 && large <= small * 1.2, `${small} and ${large} calls for each host`);
            });
        }

        it("with hashed names may be in any order", async () => {
            const masters = [11, 12, 13, 14, 15].map((n) => ({ name: `m${n - 10}`, host: `192.0.2.${n}` }));
            const lines = [15, 11, 99, 14, 12, 13].map((n) => `${hashed(`192.0.2.${n}`)} ${hostKey}\n`);
            const knownHosts = keys.file("known_hosts", lines.join(""));
            assert.equal((await m1Of({ ssh: { knownHosts }, masters })).hostKey, hostKey);
        });
    });

    describe("ssh.configFile", () => {
        const masters = [{ name: "m1", host: "cp_1" }];
        const configOf = (text: string) => {
            const knownHosts = keys.file("known_hosts", `192.0.2.*,[192.0.2.*]:*,2001:db8::1,alias ${hostKey}\n`);
            const common = `Host *\nUserKnownHostsFile ~/absent ${knownHosts}\nIdentityFile ~/id\nUser ops`;
            keys.file("config", `Host cp_1\nHostName 192.0.2.11\n${text}\n${common}\n`);
            return "~/config";
        };
        const hops = ({ user, host, port, proxy }: Connection): string[] => [
            `${user}@${host}:${port}`,
            ...(proxy ? hops(proxy as Connection) : []),
        ];

        it("gives address, user, port, key, host key and bastion", async () => {
            const configFile = configOf("Port 2222\nProxyJump jump@gate\nHost gate\nHostName 192.0.2.1\nPort 22022");
            const to = await m1Of({ runner: "command", ssh: { configFile }, masters });
            assert.deepEqual(hops(to), ["ops@192.0.2.11:2222", "jump@192.0.2.1:22022"]);
            assert.deepEqual(
                [to.privateKeyFile, to.hostKey, (to.proxy as Connection).privateKeyFile],
                ["~/id", hostKey, "~/id"],
            );
            assert.deepEqual(warnings, []);
        });

        it("has no known hosts in /dev/null, so the refusal names the setting for them", () => {
            const configFile = configOf("UserKnownHostsFile /dev/null");
            assert.throws(
                () => access({ ssh: { configFile }, masters }),
                /masters\[0\].hostKey: is missing, and so is cluster.ssh.knownHosts/,
            );
        });

        it("gives nodes and the endpoint the resolved address, and leaves the alias in the configuration", () => {
            const configFile = configOf("Host front\nHostName 192.0.2.10");
            const config = smallCluster({ ssh: { configFile }, masters, loadBalancer: { host: "front" } });
            const plan = planCluster(config);
            assert.deepEqual([plan.masters[0].host, plan.endpoint], ["192.0.2.11", "192.0.2.10:6443"]);
            const checked = check(config, undefined);
            assert.deepEqual("given" in checked && checked.given.masters, masters);
        });

        it("also serves a load balancer on a master", async () => {
            const config = { ssh: { configFile: configOf("Port 2222") }, masters, loadBalancer: undefined };
            const to = access({ ...config, virtualIp: { address: "192.0.2.100" } }).connection("m1-lb");
            assert.deepEqual(hops((await resolved(to)) as Connection), ["ops@192.0.2.11:2222"]);
        });

        it("yields to the settings of the stack", async () => {
            const configFile = configOf("Port 2222\nProxyJump root@[2001:db8::1]");
            const told = async (ssh: object) =>
                hops(await m1Of({ ssh: { configFile }, masters: [{ ...masters[0], ssh }] }));
            assert.deepEqual(await told({ user: "root", port: 22 }), ["root@192.0.2.11:22", "root@2001:db8::1:22"]);
            assert.deepEqual(await told({ bastion: "none" }), ["ops@192.0.2.11:2222"]);
            assert.deepEqual(await told({ bastion: { host: "192.0.2.2" } }), [
                "ops@192.0.2.11:2222",
                "ops@192.0.2.2:22",
            ]);
        });

        it("looks up a HostKeyAlias", async () => {
            const knownHosts = keys.file("aliases", `alias ${hostKey}\n`);
            const configFile = configOf("Port 2222\nHostKeyAlias alias");
            assert.equal((await m1Of({ ssh: { configFile, knownHosts }, masters })).hostKey, hostKey);
        });

        it("names what cannot be used", () => {
            const refused = (configFile: string, words: RegExp) =>
                assert.throws(() => access({ ssh: { configFile }, masters }), words);
            refused("absent", /cluster\.ssh\.configFile: "absent" does not exist/);
            refused(configOf("Prot 22"), /cluster\.ssh\.configFile: .*line 3: Bad configuration option: prot/);
            refused(configOf("ProxyCommand false"), /has a ProxyCommand for cp_1, which is not supported/);
            refused(configOf("ProxyJump a\nHost a\nProxyJump cp_1"), /has a loop of ProxyJump/);
        });

        it("is named if a host is not known", () => {
            assert.throws(
                () => access({ masters: [{ name: "m1", host: "cp1" }] }),
                /If cp1 is an alias in ~\/\.ssh\/config, set cluster\.ssh\.configFile/,
            );
        });

        it("with two bastions in a row needs the plugin", () => {
            const ssh = { configFile: configOf("ProxyJump 192.0.2.1,192.0.2.2") };
            assert.throws(() => access({ runner: "command", ssh, masters }), /more than one bastion.*'runner: plugin'/);
        });
    });

    describe("with 'runner: command'", () => {
        const runner = "command";

        it("are refused if they cannot work", async () => {
            await keys.useAgent("id");
            const knownHosts = keys.file("known_hosts", `@cert-authority * ${hostKey}\n`);
            const config = { ssh: { privateKeyFile: keys.path("id.pub"), knownHosts }, masters: unkeyed };
            assert.throws(
                () => access({ ...config, runner }),
                /@cert-authority\. That needs 'runner: plugin'.*\n.*is a public key.*That needs 'runner: plugin'/,
            );
            assert.ok(access({ ...config, runner: "plugin" }));
        });

        it("get one warning and the same connection if there is a certificate, because the key alone may work", async () => {
            const before = await m1Of({ runner });
            keys.sign("id", "id");
            const after = await m1Of({ runner });
            rmSync(keys.path("id-cert.pub"));
            assert.deepEqual(after, before);
            assert.equal(warnings.length, 1);
            assert.match(warnings[0], /id-cert\.pub.*set 'runner: plugin'/);
        });

        it("get a warning if the agent has more keys than sshd lets it offer", async () => {
            const names = [1, 2, 3, 4, 5, 6, 7].map((number) => `k${number}`);
            for (const name of names) {
                keys.key(name);
            }
            await keys.useAgent(...names);
            access({ runner, ssh: { privateKeyFile: undefined } });
            assert.match(warnings.join(), /all 7 keys of the SSH agent/);
        });
    });

    it("of the configuration are added to the hosts of a state, if they have changed and the address has not", async () => {
        const saved = await m1Of({});
        const hostOf = (name: string, changes: object): HostInState => ({
            name,
            connection: { ...saved, ...changes },
            elevation: { how: "root" },
        });
        const masters = [
            hostOf("m1", { perDialTimeout: 15 }),
            hostOf("m2", { host: "192.0.2.12", privateKey: "old", hostKey: "of the state" }),
            hostOf("m3", { host: "192.0.2.99", privateKey: "old" }),
        ];
        const cluster: ClusterInState = { name: "prod", masters, workers: [], loadBalancers: [], etcdHosts: masters };
        const config = JSON.stringify(smallCluster({ ssh: { privateKeyFile: keys.path("id") } }));
        await addConfiguredLogins([cluster], { "kubeadm-ha:cluster": config });
        assert.deepEqual(
            masters.map(({ configured }) => configured?.connection),
            [undefined, { ...saved, host: "192.0.2.12", hostKey: "of the state" }, undefined],
        );
    });
});
