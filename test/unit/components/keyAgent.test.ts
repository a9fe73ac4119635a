import { strict as assert } from "node:assert";
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, lstatSync, realpathSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { type Connection, forCommand } from "../../../components/ssh/connection";
import { projectFolder } from "../../../toolchain/projectState";
import { KeyFolder } from "../../support/ssh/keyFolder";

describe("the agent of a key file", function () {
    this.timeout(60_000);

    let keys: KeyFolder;
    const programs: ChildProcess[] = [];
    before(() => {
        keys = new KeyFolder();
    });
    after(() => {
        for (const program of programs) {
            program.kill();
        }
        keys.remove();
    });

    /** Each key is for another host. */
    const hostWith = (key: string): Connection => ({
        host: "192.0.2.11",
        hostKey: keys.publicKey(key),
        privateKeyFile: keys.path(key),
        privateKeyPassword: "open sesame",
    });
    const socketOf = (key: string): string => forCommand(hostWith(key)).agentSocketPath as string;

    async function serve(...names: string[]): Promise<ChildProcess> {
        const script = `${JSON.stringify(names.map(hostWith))}.forEach(require("./components/ssh/keyAgent").serveKeyFiles);
            console.log("serves");
            process.stdin.resume();`;
        const args = ["--require=./package/loadTypeScript.js", "--eval", script];
        const program = spawn(process.execPath, args, { cwd: projectFolder, stdio: ["pipe", "pipe", "inherit"] });
        programs.push(program);
        await once(program.stdout, "data");
        return program;
    }

    /** OpenSSH lets the agent sign, and checks the signature. */
    async function assertSigns(key: string): Promise<void> {
        const env = { ...process.env, SSH_AUTH_SOCK: socketOf(key) };
        await promisify(execFile)("ssh-add", ["-T", keys.path(`${key}.pub`)], { env });
    }

    it("signs with each type of key, only for its user, and lets the program end", async () => {
        const types = { ed25519: 256, rsa: 2048, ecdsa: 521 };
        for (const [type, bits] of Object.entries(types)) {
            keys.key(type, "-t", type, "-b", `${bits}`, "-N", "open sesame");
        }
        const program = await serve(...Object.keys(types));
        for (const type of Object.keys(types)) {
            await assertSigns(type);
            assert.equal(statSync(dirname(realpathSync(socketOf(type)))).mode & 0o777, 0o700);
        }
        program.stdin?.end();
        assert.deepEqual(await once(program, "exit"), [0, null]);
    });

    it("leaves nothing behind if the program is killed or ends, and does not disturb that of another cluster", async () => {
        keys.key("one");
        keys.key("other");
        const [one, other] = await Promise.all([serve("one"), serve("other")]);
        await assertGoes("one", () => one.kill("SIGKILL"));
        await assertSigns("other");
        await assertGoes("other", () => other.stdin?.end());
    });

    async function assertGoes(key: string, end: () => void): Promise<void> {
        const folder = dirname(realpathSync(socketOf(key)));
        end();
        while (existsSync(folder)) {
            await sleep(20);
        }
        assert.equal(lstatSync(socketOf(key), { throwIfNoEntry: false }), undefined);
    }
});
