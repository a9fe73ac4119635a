import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { HostFolder } from "../hostFolder";
import { freePort, portAnswers } from "../port";

const standInHost = join(__dirname, "standInHost.sh");

/**
 * One real sshd on loopback that simulates many hosts (127.x.y.z). It runs no commands: each command reads its stdin
 * and succeeds, unless a test wants it to fail. Only the commands that ask for the status, or for the PKI of an adopted master, get an answer
 * (standInHost.sh). The engine thus gets a state to plan against. The lab tests check what steps do on hosts.
 */
export class StandInHosts {
    private constructor(
        /** Port of sshd, on all of 127.0.0.0/8. */
        readonly port: number,
        readonly hostKey: string,
        /** Another key of the same hosts, as if they were reinstalled. */
        readonly otherHostKey: string,
        private readonly folder: string,
        private readonly adopted: HostFolder,
        private readonly sshd: ChildProcess,
    ) {}

    /** @param keys private keys of an earlier start. Default: new ones. */
    static async start(fixedPort?: number, keys: Record<string, string> = {}): Promise<StandInHosts> {
        const folder = mkdtempSync(join(tmpdir(), "stand-in-hosts-"));
        const key = (name: string, type = "ed25519") => {
            const file = join(folder, name);
            if (keys[name]) {
                writeFileSync(file, keys[name], { mode: 0o600 });
                writeFileSync(`${file}.pub`, execFileSync("ssh-keygen", ["-y", "-f", file]));
            } else {
                execFileSync("ssh-keygen", ["-q", "-t", type, "-N", "", "-C", name, "-f", file]);
            }
            return file;
        };
        const hostKeys = [key("host"), key("other-host", "ecdsa")];
        const login = key("login");
        const next = key("next");
        writeFileSync(
            join(folder, "authorized"),
            readFileSync(`${login}.pub`, "utf8") + readFileSync(`${next}.pub`, "utf8"),
        );
        writeFileSync(join(folder, "commands"), "");
        mkdirSync(join(folder, "nodes"));
        const port = fixedPort ?? (await freePort("0.0.0.0"));
        const adopted = new HostFolder();
        writeFileSync(join(folder, "sshd_config"), configuration(port, folder, hostKeys, adopted.path));
        mkdirSync("/run/sshd", { recursive: true });
        const log = join(folder, "log");
        const sshd = spawn("/usr/sbin/sshd", ["-D", "-E", log, "-f", join(folder, "sshd_config")], { stdio: "ignore" });
        await portAnswers(port, "127.0.0.10", () => `sshd said: ${readFileSync(log, "utf8")}`);
        const [hostKey, otherHostKey] = hostKeys.map((file) => readFileSync(`${file}.pub`, "utf8").trim());
        return new StandInHosts(port, hostKey, otherHostKey, folder, adopted, sshd);
    }

    /** File with the private key for logins. `next` is a different valid key, to test a change. */
    privateKeyFile(which: "login" | "next" = "login"): string {
        return join(this.folder, which);
    }

    /** The private keys with which a later `start` gives the same hosts. */
    keys(): Record<string, string> {
        return Object.fromEntries(
            ["host", "login"].map((name) => [name, readFileSync(join(this.folder, name), "utf8")]),
        );
    }

    /** Sets the output on stdout of every command on the host with this address. If that is a report, it replaces the usual one. */
    answer(address: string, words: string): void {
        writeFileSync(join(this.folder, address), words);
    }

    /** Sets the log of which each host sends its share to `support`. */
    setJournal(text: string): void {
        writeFileSync(join(this.folder, "journal"), text);
    }

    /** Makes every command on the host with this address fail, or succeed again. */
    fail(address: string, fails = true): void {
        const file = join(this.folder, `${address}.fails`);
        if (fails) {
            writeFileSync(file, "");
        } else {
            rmSync(file);
        }
    }

    /** Runs this shell command in place of every command on every host, except for the request for its status. */
    runWith(command: string): void {
        writeFileSync(join(this.folder, "instead"), command);
    }

    /** Number of logins so far. */
    connections(): number {
        return readFileSync(join(this.folder, "log"), "utf8").split("Accepted publickey").length - 1;
    }

    /** All that the hosts have received: "ADDRESS COMMAND". */
    commands(): string[] {
        return readFileSync(join(this.folder, "commands"), "utf8").split("\n").filter(Boolean);
    }

    /** Names of the steps that the host with this address has received, in their order. */
    stepsOn(address: string): string[] {
        const commands = readFileSync(join(this.folder, "commands"), "utf8");
        return [...commands.matchAll(/^(\S+) .*\/step ([a-z-]+)/gm)].flatMap(([, on, step]) =>
            on === address ? step : [],
        );
    }

    /** Accepts the logins with which a run begins, and the scripts, but ends no step until `thaw`. */
    freeze(): void {
        this.runWith(
            'case $SSH_ORIGINAL_COMMAND in */step*) while [ -e "$0" ]; do sleep 0.2; done ;; *) cat >/dev/null ;; esac',
        );
    }

    thaw(): void {
        rmSync(join(this.folder, "instead"), { force: true });
    }

    /** Stops sshd, but keeps the keys. */
    switchOff(): void {
        this.sshd.kill();
    }

    stop(): void {
        this.switchOff();
        this.adopted.remove();
        rmSync(this.folder, { recursive: true });
    }
}

function configuration(port: number, folder: string, hostKeys: string[], adopted: string): string {
    return `Port ${port}
ListenAddress 0.0.0.0
AllowUsers root@127.0.0.0/8
${hostKeys.map((file) => `HostKey ${file}`).join("\n")}
PidFile ${folder}/pid
AuthorizedKeysFile ${folder}/authorized
StrictModes no
UsePAM no
PasswordAuthentication no
PermitRootLogin prohibit-password
MaxStartups 200
# Otherwise bash would read the user's .bashrc for each command.
SetEnv SHLVL=1
ForceCommand exec sh ${standInHost} ${folder} ${adopted}
`;
}
