import { randomBytes } from "node:crypto";
import { accessSync, constants, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** Folder of the clone, or of the installed npm package. */
export const projectFolder = dirname(__dirname);

/** The configuration of the lab's stack. */
export const devStackFile = join(projectFolder, "Pulumi.dev.yaml");

/**
 * Returns the folder for what belongs to this checkout but not to git: the backend's files, the passphrase, the labs.
 */
export function stateFolder(): string {
    return join(projectFolder, ".state");
}

/** Whether the backend belongs to another user, as it does after `npm start` with sudo. */
export function isStateOfAnotherUser(): boolean {
    const backend = join(stateFolder(), "pulumi");
    try {
        accessSync(existsSync(backend) ? backend : stateFolder(), constants.R_OK | constants.W_OK);
        return false;
    } catch (error) {
        return (error as NodeJS.ErrnoException).code === "EACCES";
    }
}

/** Creates the folder of the file backend and the passphrase for the dev stack's secrets, if they are missing. */
export function ensureProjectState(): void {
    mkdirSync(join(stateFolder(), "pulumi"), { recursive: true, mode: 0o700 });
    if (madePassphrase(join(stateFolder(), "passphrase"))) {
        dropSaltOfAnotherPassphrase(devStackFile);
    }
}

/**
 * Creates the passphrase unless it exists. If two processes try this at the same time, only the one that creates it
 * gets true.
 */
function madePassphrase(file: string): boolean {
    if (existsSync(file)) {
        return false;
    }
    try {
        writeFileSync(file, `${randomBytes(24).toString("base64url")}\n`, { mode: 0o600, flag: "wx" });
        return true;
    } catch (error) {
        if ((error as NodeJS.ErrnoException).code === "EEXIST") {
            return false;
        }
        throw error;
    }
}

/**
 * Removes the engine's salt from a stack's config, unless that contains secrets. The salt belongs to one checkout's
 * passphrase. With any other, every command would fail with "incorrect passphrase".
 */
export function dropSaltOfAnotherPassphrase(config: string): void {
    const text = existsSync(config) ? readFileSync(config, "utf8") : "";
    const without = text.replace(/^encryptionsalt:.*\n?/m, "");
    if (without !== text && !/\bsecure"?:/.test(text)) {
        writeFileSync(config, without);
    }
}
