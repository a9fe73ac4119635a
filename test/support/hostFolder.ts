import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { allScripts } from "../../components/ssh/hostScripts";
import { projectFolder } from "../../toolchain/projectState";

export interface ShellRun {
    status: number | null;
    stdout: string;
    stderr: string;
}

const systemFolders =
    /\/(etc|opt|proc|run|sys|usr\/lib|usr\/local\/lib|var\/(cache|lib|log))\/|\/usr\/local\/bin\b|\/dev\/kmsg/g;

/** Folder that replaces a host's root. Scripts of hosts/ that run here use its folders instead of this machine's. */
export class HostFolder {
    /** @param scripts paths below hosts/ */
    constructor(
        readonly path = mkdtempSync(join(tmpdir(), "host-")),
        scripts = allScripts(),
    ) {
        for (const script of scripts) {
            this.write(`scripts/${script}`, this.relocate(readFileSync(join(projectFolder, "hosts", script), "utf8")));
        }
        for (const folder of ["etc/kubernetes", "run/kubeadm-ha", "var/lib/kubeadm-ha"]) {
            mkdirSync(join(this.path, folder), { recursive: true });
        }
    }

    /**
     * Runs a script like a step, with these libraries of hosts/lib. Functions in the script override those of the
     * libraries.
     * @param libraries without ".sh": "core/say"
     */
    run(
        libraries: string[],
        script: string,
        { env = {}, input = "" }: { env?: Record<string, string>; input?: string } = {},
    ): ShellRun {
        const sources = libraries.map((library) => `. "$STEP_LIB/${library}.sh"\n`).join("");
        const { status, stdout, stderr } = spawnSync(
            "bash",
            ["--norc", "-c", `set -euo pipefail\n${sources}${script}`],
            {
                cwd: this.path,
                env: { ...process.env, ...this.environment, ...env },
                input,
                encoding: "utf8",
            },
        );
        return { status, stdout, stderr };
    }

    /** Moves the paths in a script, or in its input, into this folder. Some scripts name paths relative to the root. */
    relocate(text: string): string {
        return text
            .replaceAll(systemFolders, `${this.path}$&`)
            .replaceAll(/(?<= )(etc\/kubernetes|var\/lib\/kubelet)\//g, `${this.path.slice(1)}/$&`);
    }

    /** Variables that hosts/step sets. */
    get environment(): Record<string, string> {
        const scripts = join(this.path, "scripts");
        return {
            STEP_INSTALLED: scripts,
            STEP_LIB: join(scripts, "lib"),
            STEP_NAME: "test",
            STEP_LOG: join(this.path, "log"),
        };
    }

    /** @param path from the root, without a leading slash */
    write(path: string, content: string): void {
        mkdirSync(dirname(join(this.path, path)), { recursive: true });
        writeFileSync(join(this.path, path), content);
    }

    read(path: string): string {
        return readFileSync(join(this.path, path), "utf8");
    }

    has(path: string): boolean {
        return existsSync(join(this.path, path));
    }

    remove(): void {
        rmSync(this.path, { recursive: true });
    }
}
