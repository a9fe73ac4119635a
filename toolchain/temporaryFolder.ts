import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

const ownName = /^kubeadm-ha-run-(\d+)-/;

/**
 * Calls `use` with a folder for temporary files, and removes the folder afterwards. Also removes folders that killed
 * processes have left, because the Kubernetes plugin leaves the administrator's kubeconfig there.
 * @param parent default: the system's folder for temporary files
 */
export async function withTemporaryFolder<T>(use: (folder: string) => Promise<T>, parent = tmpdir()): Promise<T> {
    for (const name of readdirSync(parent)) {
        const [, pid] = ownName.exec(name) ?? [];
        if (pid && !isAlive(Number(pid))) {
            rmSync(join(parent, name), { recursive: true, force: true });
        }
    }
    const folder = mkdtempSync(join(parent, `kubeadm-ha-run-${process.pid}-`));
    try {
        return await use(folder);
    } finally {
        rmSync(folder, { recursive: true, force: true });
    }
}

/** The variables for a program that uses this folder. package/loadTypeScript.js keeps what tsx has compiled in the parent. */
export function temporaryVariables(folder: string): NodeJS.ProcessEnv {
    return { TMPDIR: folder, KUBEADM_HA_LASTING_TMPDIR: dirname(folder) };
}

function isAlive(pid: number): boolean {
    try {
        return process.kill(pid, 0);
    } catch (error) {
        return (error as NodeJS.ErrnoException).code === "EPERM";
    }
}
