import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync } from "node:fs";
import { freePort, portAnswers } from "../port";
import type { KeyFolder } from "./keyFolder";

/** A real sshd on 127.0.0.1 with the host key "host". It accepts the keys in the file "authorized", and runs commands. */
export class LoopbackSshd {
    private constructor(
        readonly port: number,
        private readonly keys: KeyFolder,
        private readonly sshd: ChildProcess,
    ) {}

    /** @param settings lines of sshd_config that take precedence */
    static async start(keys: KeyFolder, ...settings: string[]): Promise<LoopbackSshd> {
        const port = await freePort("127.0.0.1");
        const common = `Port ${port}
ListenAddress 127.0.0.1
HostKey ${keys.path("host")}
AuthorizedKeysFile ${keys.path("authorized")}
PidFile none
StrictModes no
UsePAM no
PermitUserRC no
AuthenticationMethods publickey
SetEnv SHLVL=1
`;
        const file = keys.file(`sshd-${port}`, [...settings, common].join("\n"));
        mkdirSync("/run/sshd", { recursive: true });
        const sshd = spawn("/usr/sbin/sshd", ["-D", "-E", `${file}.log`, "-f", file], { stdio: "ignore" });
        await portAnswers(port, "127.0.0.1", () => keys.text(`sshd-${port}.log`));
        return new LoopbackSshd(port, keys, sshd);
    }

    /** Number of lines in the log with these words. */
    logged(words: string): number {
        return this.keys.text(`sshd-${this.port}.log`).split(words).length - 1;
    }

    stop(): void {
        this.sshd.kill();
    }
}
