import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { appendFileSync, mkdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { revealed } from "../../components/pulumi/markedSecrets";
import type { ClusterConfig } from "../../config/schema/cluster";
import { StandInCluster } from "../support/engine/standInCluster";
import { longIf } from "../support/long";

const passphrase = "open sesame";

for (const runner of ["command", "plugin"] as const) {
    describe(`personal key files with runner: ${runner}${longIf(runner === "plugin")}`, function () {
        this.timeout(600_000);
        this.bail(true);

        let cluster: StandInCluster;
        /** The lines of all private keys, except for the first ones, which keys of one type have in common. */
        let keyLines: string[];

        beforeEach(async () => {
            cluster = await StandInCluster.start("team");
            keyLines = [];
        });
        afterEach(() => cluster?.remove());

        it("stay out of the state, and a colleague goes on with other keys in other folders", () => {
            actAs("first", ["-t", "ecdsa", "-N", passphrase], ["-t", "rsa", "-b", "2048", "-N", ""]);
            const bastion = { host: "127.0.0.2", port: cluster.hosts.port, hostKey: cluster.hosts.hostKey };
            const ssh = { privateKeyFile: "~/.ssh/id", bastion: { ...bastion, privateKeyFile: "~/.ssh/gate" } };
            const secrets = { sshPrivateKeyPassword: passphrase };
            cluster.stack.configure({ cluster: config(ssh), secrets });
            cluster.stack.upOrThrow();
            assert.deepEqual(keysInState(), []);

            actAs("second");
            moveProject();
            assert.deepEqual(cluster.stack.plan(), []);
            const logins = cluster.hosts.connections();
            assert.doesNotMatch(cluster.stack.status().output, /login/);
            assert.ok(cluster.hosts.connections() > logins);
            cluster.stack.pulumiOrThrow(["refresh", "--yes", "--skip-preview"]);

            cluster.stack.configure({ cluster: config(ssh, ["w2"]), secrets });
            cluster.stack.upOrThrow();
            assert.deepEqual(cluster.hosts.stepsOn("127.0.0.21"), ["prepare", "join", "leave", "reset"]);
            assert.deepEqual(cluster.hosts.stepsOn("127.0.0.22"), ["prepare", "join"]);
            assert.deepEqual(keysInState(), []);
            cluster.stack.destroyOrThrow();
            assert.equal(cluster.hosts.stepsOn("127.0.0.11").at(-1), "reset");
        });

        it("leave a state that has them in a colleague's run, without a step, also on a paused worker", () => {
            const ssh = { privateKeyFile: "~/.ssh/id" };
            const home = actAs("first");
            // The key of a file was stored as that of the secret is.
            const sshPrivateKey = readFileSync(join(home, ".ssh/id"), "utf8");
            cluster.stack.configure({ cluster: config({}, ["w1", "w2"]), sshPrivateKey });
            cluster.stack.upOrThrow();
            cluster.stack.configure({ cluster: withPaused({}), sshPrivateKey });
            cluster.stack.upOrThrow();
            assert.ok(keysInState().length > 0);
            const state = JSON.parse(cluster.stack.export("--show-secrets"));
            const { applied } = state.deployment.resources.find(({ outputs }) => outputs?.applied).outputs;
            applied.plaintext = applied.plaintext.replace('"ssh":{', '$&"privateKeyFile":"~/.ssh/id",');
            cluster.stack.import(JSON.stringify(state));

            actAs("second");
            cluster.configure(withPaused(ssh));
            const before = cluster.hosts.commands();
            const { output } = cluster.stack.upOrThrow();
            assert.deepEqual(keysInState(), []);
            assert.deepEqual(cluster.hosts.commands().slice(before.length), []);
            assert.doesNotMatch(output, /replace|new login/);

            cluster.configure(config(ssh, ["w1", "w2"]));
            cluster.stack.upOrThrow("--target", "**");
            assert.deepEqual(cluster.hosts.stepsOn("127.0.0.22"), ["prepare", "join"]);
        });

        function config(ssh: ClusterConfig["ssh"], workers = ["w1"]): ClusterConfig {
            return cluster.config({ runner, ssh: { port: cluster.hosts.port, ...ssh } }, ["m1"], workers);
        }

        function withPaused(ssh: ClusterConfig["ssh"]): ClusterConfig {
            const all = config(ssh, ["w1", "w2"]);
            return {
                ...all,
                workers: all.workers?.map((worker) => ({ ...worker, ...(worker.name === "w2" && { paused: true }) })),
            };
        }

        /** Makes a home folder with the keys `id` and `gate`. The hosts then accept no others. @param options of ssh-keygen for each */
        function actAs(user: string, ...options: string[][]): string {
            const home = join(cluster.hosts.privateKeyFile(), "..", user);
            const authorized = join(home, "../authorized");
            mkdirSync(join(home, ".ssh"), { recursive: true });
            writeFileSync(authorized, "");
            for (const [index, file] of ["id", "gate"].map((name) => join(home, ".ssh", name)).entries()) {
                execFileSync("ssh-keygen", ["-q", ...(options[index] ?? ["-t", "ed25519", "-N", ""]), "-f", file]);
                appendFileSync(authorized, readFileSync(`${file}.pub`));
                keyLines.push(...readFileSync(file, "utf8").split("\n").slice(3, -3));
            }
            cluster.stack.variables.HOME = home;
            return home;
        }

        /** Its path is then longer than that of a socket may be. */
        function moveProject(): void {
            const { folder } = cluster.stack;
            const moved = join(cluster.hosts.privateKeyFile(), "..", "long-".repeat(30));
            renameSync(folder, moved);
            symlinkSync(moved, folder);
        }

        function keysInState(): string[] {
            const state = JSON.stringify(revealed(JSON.parse(cluster.stack.export("--show-secrets"))));
            return [...keyLines, '"privateKey":'].filter((part) => state.includes(part));
        }
    });
}
