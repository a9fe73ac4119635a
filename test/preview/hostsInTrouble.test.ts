import { strict as assert } from "node:assert";
import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { check } from "../../cli/check/check";
import { findingsInWords } from "../../cli/findings";
import { forgetLostCluster } from "../../cli/recover/allLost";
import { recover } from "../../cli/recover/recover";
import { restore } from "../../cli/recover/restore";
import { listSnapshots, snapshotsInWords } from "../../cli/snapshots";
import { inWords } from "../../cli/statusInWords";
import { placesOf } from "../../components/hostFiles/places";
import { askForStatus } from "../../components/hostReport/askForStatus";
import { statusOf } from "../../components/hostReport/clusterStatus";
import { problemsOf } from "../../components/hostReport/problems";
import type { Connection } from "../../components/ssh/connection";
import { HostRunner } from "../../components/ssh/hostRunner";
import { reachHosts } from "../../components/ssh/reachHosts";
import { runOnHosts } from "../../components/ssh/runOnHosts";
import { reportTimeouts } from "../../components/ssh/timeouts";
import { planCluster } from "../../config/clusterPlan";
import { smallCluster } from "../support/configs/examples";
import { freePort } from "../support/port";
import { KeyFolder } from "../support/ssh/keyFolder";
import { LoopbackSshd } from "../support/ssh/loopbackSshd";
import { TroubledHost } from "../support/ssh/troubledHost";

const host = "127.0.0.1";

describe("a host in trouble, at a real sshd", () => {
    const plan = planCluster(smallCluster());
    const joined =
        "echo yes >/var/lib/kubeadm-ha/joined; mkdir /var/lib/kubeadm-ha/cluster-id; touch /var/lib/kubeadm-ha/cluster-id/load-balancer";
    // Source: DISABLE_USER_OPTS in cloud-init's cloudinit/ssh_util.py. Older versions end with 0.
    const otherUser = `echo 'Please login as the user "ubuntu" rather than the user "root".'; echo`;
    const servers: Server[] = [];
    const sshds: LoopbackSshd[] = [];
    let keys: KeyFolder;
    let troubled: TroubledHost;

    before(async () => {
        keys = new KeyFolder();
        for (const name of ["host", "id", "other"]) {
            keys.key(name);
        }
        keys.file("authorized", keys.publicKey("id"));
        troubled = await TroubledHost.start(keys);
        sshds.push(troubled.sshd);
    });
    after(() => {
        for (const server of servers) {
            server.close();
        }
        for (const sshd of sshds) {
            sshd.stop();
        }
        keys.remove();
    });

    function loginWith(changes: Partial<Connection> = {}, how: "root" | "passwordless" = "root") {
        const usual = { host, port: troubled.sshd.port, privateKey: keys.text("id"), hostKey: keys.publicKey("host") };
        return { connection: { ...usual, ...changes }, elevation: { how } };
    }

    async function status(trouble: string, login = loginWith(), name = "w1") {
        troubled.has(trouble);
        const places = placesOf(plan).filter((place) => place.name === name);
        const found = statusOf("prod", plan, await askForStatus(places, () => login));
        return { ...found.hosts[0], words: inWords(found, problemsOf(found)) };
    }

    async function checked(trouble: string, name = "m1") {
        troubled.has(trouble);
        const [report] = await check({ plan, loginOf: () => loginWith() }, [name], () => {});
        return { ...report, words: findingsInWords(new Map([[name, report.findings]])).join("\n") };
    }

    async function portOf(serve: (socket: Socket) => void): Promise<number> {
        const server = createServer((socket) => serve(socket.on("error", () => {}).resume())).listen(0, host);
        servers.push(server);
        await once(server, "listening");
        return (server.address() as AddressInfo).port;
    }

    async function forcing(command: string) {
        sshds.push(await LoopbackSshd.start(keys, `ForceCommand ${command}`));
        return loginWith({ port: sshds[sshds.length - 1].port });
    }

    describe("gives its report to status and check", () => {
        const cases: [string, RegExp][] = [
            ["fill /tmp /var/lib", /red +\w+: the file system \/var\/lib is full.*yellow +\w+: .* \/tmp is full/s],
            ["remount ro /tmp /var/lib", /red +\w+: the file system \/var\/lib is read-only/],
            ["fill /tmp /run", /red +\w+: the file system \/run is full/],
            ["remount nr_inodes=1 /tmp", /the file system \/tmp has no free inodes/],
            ["remount noexec /tmp /run /dev/shm; fill /var/log", /the file system \/var\/log is full/],
            ["printf 'Welcome'; echo 'tput: no terminal' >&2; fill /var/log", /\/var\/log is full/],
        ];
        for (const [trouble, expected] of cases) {
            it(`after: ${trouble}`, async () => {
                const ofStatus = await status(trouble);
                assert.match(ofStatus.words, expected);
                assert.deepEqual([ofStatus.silent, ofStatus.membership], [undefined, "none"]);
                const ofCheck = await checked(trouble);
                assert.match(ofCheck.words, expected);
                assert.notEqual(ofCheck.ahead, undefined, ofCheck.words);
            });
        }

        it("and names no file system that takes writes", async () => {
            assert.doesNotMatch((await status("")).words + (await checked("")).words, /file system|could not/);
        });

        it("if df hangs", async () => {
            const { words, silent } = await status("program df 'exec sleep 20'");
            assert.match(words, /the file system of \/var\/lib does not answer/);
            assert.equal(silent, undefined);
        });

        it("if systemd does not answer", async () => {
            const { words } = await status(`${joined}; program systemctl 'echo Failed to connect to bus >&2; exit 1'`);
            assert.match(words, /red +w1: systemd does not tell which services run \(Failed to connect to bus\)/);
        });

        it("without curl, and does not take the API server for down", async () => {
            const withoutCurl =
                "mkdir /tmp/u /tmp/w; mount -t overlay -o lowerdir=/usr/bin,upperdir=/tmp/u,workdir=/tmp/w overlay /usr/bin; rm /usr/bin/curl";
            const { words, loadBalancer } = await status(`${joined}; ${withoutCurl}`, loginWith(), "lb");
            assert.match(words, /red +lb: its report is incomplete, because it lacks curl/);
            assert.equal(loadBalancer, undefined);
        });

        it("with the error of kubectl", async () => {
            const programs = "program curl 'printf 200'; program kubectl 'echo error: Unauthorized >&2; exit 1'";
            const { words } = await status(`${joined}; ${programs}`, loginWith(), "m1");
            assert.match(words, /does not list the Nodes \(error: Unauthorized\)/);
        });
    });

    describe("is quoted, and not reported as unreachable or as a bad login,", () => {
        const cases: [string, string, RegExp][] = [
            ["if nothing can be written", "fill /tmp /run /dev/shm", /No space left on device/],
            [
                "with the shell nologin",
                "echo 'tput: no terminal' >&2; exec /usr/sbin/nologin",
                /account is currently not available/,
            ],
            ["with a forced command", `${otherUser}; exit 142`, /Please login as the user "ubuntu"/],
            ["with a forced command that ends with 0", `${otherUser}; exit 0`, /Please login as the user "ubuntu"/],
            [
                "with an expired password", // Source: do_pwchange in OpenSSH's session.c
                "printf 'WARNING: Your password has expired.\\nPassword change required but no TTY available.\\n' >&2; exit 1",
                /Your password has expired/,
            ],
        ];
        for (const [title, trouble, said] of cases) {
            it(title, async () => {
                for (const { words, failedAt } of [await status(trouble), await checked(trouble)]) {
                    assert.match(words, said);
                    assert.doesNotMatch(words, /does not answer|check (login|its)|lost: true/);
                    assert.equal(failedAt, "command");
                }
            });
        }

        it("if sudo fails, unless it refuses the user", async () => {
            const withSudo = (words: string) =>
                status(`program sudo 'echo ${words} >&2; exit 1'`, loginWith({}, "passwordless"));
            assert.match(
                (await withSudo("sudo: unable to open /var/log/sudo-io")).words,
                /answers with an error: sudo: unable/,
            );
            assert.match((await withSudo("sudo: a password is required")).words, /allows no login: sudo: a password/);
            // Recorded from sudo-rs 0.2.5 and 0.2.15.
            for (const words of [
                "sudo-rs: interactive authentication is required",
                "sudo-rs: Maximum 3 incorrect authentication attempts",
                "sudo: Authentication required but not attempted",
            ]) {
                assert.match((await withSudo(words)).words, /allows no login: sudo/);
            }
        });

        it("if a step fails", async () => {
            troubled.has("program timeout 'echo Input/output error >>$STEP_LOG; exit 1'");
            const listed = await listSnapshots([{ name: "m1", ...loginWith() }], () => {});
            assert.match(
                snapshotsInWords(listed),
                /m1 answers with an error: .*step list-snapshots failed .*: Input\/output error; what to do: /,
            );
        });
    });

    describe("keeps the first half of its report", () => {
        it("if the check stops at a program that fails without a word", async () => {
            const { words, facts } = await checked("fill /var/log; program sort 'exit 3'");
            assert.match(words, /\/var\/log is full.*could not be checked to the end: the check has stopped at: /s);
            assert.match(facts.size, /CPUs/);
        });

        it("if status hangs", async () => {
            const { command } = reportTimeouts;
            reportTimeouts.command = 10;
            const hangs = "program curl 'exec sleep 11'";
            const { words } = await status(`${joined}; ${hangs}; fill /var/log`, loginWith(), "lb").finally(() => {
                reportTimeouts.command = command;
            });
            assert.match(words, /\/var\/log is full.*answers with an error: .*did not finish.*but is slow/s);
            assert.doesNotMatch(words, /nginx does not forward/);
        });
    });

    it("gets more time from the library and from OpenSSH while its report goes on, but not forever", async () => {
        troubled.has("");
        const assertPatience = async (changes: Partial<Connection>) => {
            const { connection } = loginWith(changes);
            const runner = new HostRunner({ connect: 10, login: 30, command: 3 });
            const report = (lines) => runner.run(connection, `for i in $(seq ${lines}); do echo $i; sleep 1; done`, "");
            const [slow] = await Promise.all([report(4), assert.rejects(report(20), /did not finish within 12 s/)]);
            assert.equal(slow, "1\n2\n3\n4");
        };
        await Promise.all([assertPatience({}), assertPatience({ openSsh: {} })]);
    });

    for (const client of ["the library", "OpenSSH"]) {
        it(`is told from one that is off by ${client}`, async () => {
            const failedAt = async (changes: Partial<Connection>) => {
                const login = loginWith({ ...changes, ...(client === "OpenSSH" && { openSsh: {} }) });
                const runner = new HostRunner({ connect: 3, login: 5 });
                const [outcome] = await runOnHosts([{ ...login, command: "false", stdin: "" }], { runner });
                return [outcome.failedAt, outcome.sshSymptom].join(" ").trim();
            };
            troubled.has("");
            const cases = {
                "no port": [{ port: await freePort(host) }, "connection refused"],
                "a tunnel to nothing": [{ port: await portOf((socket) => socket.end()) }, "connection"],
                reinstalled: [{ hostKey: keys.publicKey("other") }, "host-key"],
                slow: [{ port: await portOf(() => {}) }, "login slow"],
                busy: [{ port: await portOf((socket) => socket.end("Exceeded MaxStartups\r\n")) }, "login"],
                "wrong key": [{ privateKey: keys.text("other") }, "login"],
                "a bastion that refuses": [{ proxy: loginWith({ user: "nobody-here" }).connection }, "bastion"],
                "logged in": [{}, "command"],
            };
            for (const [title, [changes, expected]] of Object.entries(cases)) {
                assert.equal(await failedAt(changes), expected, title);
            }
        });
    }

    it("has answered, even if it blocks the later attempts", async () => {
        let attempts = 0;
        const port = await portOf((socket) => socket.end(attempts++ === 0 ? "Exceeded MaxStartups\r\n" : ""));
        const [outcome] = await runOnHosts([{ ...loginWith({ port }), command: "true", stdin: "" }], { say: () => {} });
        assert.match(outcome.failed, /the login to \S+ has failed in 4 attempts: .*MaxStartups/);
    });

    describe("before a run changes it", () => {
        async function failureOf(changes: Partial<Connection>): Promise<string | undefined> {
            const { connection } = loginWith({ ...changes, dialErrorLimit: 1 });
            const runner = new HostRunner({ connect: 10, login: changes.privateKey ? 30 : 0.2 });
            return (await reachHosts(new Map([["w1", connection]]), () => {}, runner)).get("w1")?.failedAt;
        }

        it("stops the run if it or its bastion is silent, for which a remote.Command would wait forever", async () => {
            const silent = { port: await portOf(() => {}) };
            assert.equal(await failureOf(silent), "login");
            assert.equal(await failureOf({ proxy: loginWith(silent).connection }), "bastion");
        });

        it("is given up when the announced time is over, also if attempts remain", async () => {
            const { connection } = loginWith({ port: await portOf(() => {}), dialErrorLimit: 15 });
            const runner = new HostRunner({ connect: 10, login: 0.2 });
            const failure = (await reachHosts(new Map([["w1", connection]]), () => {}, runner, 2)).get("w1");
            assert.equal(failure?.failedAt, "login");
            assert.match(failure.failed, /has failed in [2-9] attempts: .*; then: the time limit of 2 s is over/);
        });

        it("stops the run if it refuses the login, without which the guards cannot ask the cluster", async () => {
            assert.equal(await failureOf({ privateKey: keys.text("other") }), "login");
        });
    });

    describe("is not taken for lost", () => {
        /** Returns the refusal, or what the user is asked to confirm. */
        async function screenOf(command, m1, m2): Promise<string> {
            const off = loginWith({ port: await freePort(host) });
            const masters = [m1 ?? off, m2 ?? off, m1 ?? off].map((login, index) => ({
                name: `m${index + 1}`,
                ...login,
            }));
            const cluster = { name: "prod", masters, etcdHosts: masters, workers: [], loadBalancers: [] };
            const said: string[] = [];
            const options = {
                from: "m1",
                snapshot: command === restore ? "one" : undefined,
                agreed: async () => false,
                say: (words) => said.push(words),
            };
            return command({ ...options, stack: { clusters: async () => [cluster] } }).then(
                () => said.join("\n"),
                (error) => `refused: ${error.message}`,
            );
        }

        const commands: [string, unknown, string | undefined][] = [
            ["--from", recover, "printf 'etcd=no-quorum\\nindex=7\\n'"],
            ["--snapshot", restore, "echo Welcome; printf 'name=one\\ttaken=2026-01-01T00:00:00Z\\n'"],
            ["--all-lost", forgetLostCluster, undefined],
        ];
        for (const [option, command, answer] of commands) {
            it(`by recover ${option}`, async () => {
                const m1 = answer && (await forcing(`sh ${keys.file(option, `cat >/dev/null; ${answer}`)}`));
                troubled.has("remount ro /tmp /run /dev/shm");
                assert.match(
                    await screenOf(command, m1, loginWith()),
                    /^refused: .*do not count as lost:\n +m2 answers with an error: .*Read-only file system/,
                );
                assert.doesNotMatch(await screenOf(command, m1, undefined), /^refused/);
            });
        }

        it("by recover, if it runs a forced command that ends with 0", async () => {
            troubled.has(`${otherUser}; exit 0`);
            assert.match(await screenOf(forgetLostCluster, undefined, loginWith()), /^refused: .*Please login/s);
        });
    });
});
