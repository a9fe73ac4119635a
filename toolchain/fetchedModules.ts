import { existsSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { cacheRoot } from "./cache";

/** Returns the module cache of the pieces that are being made. Only the holder of a piece's lock may use it. */
export function fetchedModules(): string {
    return join(cacheRoot(), "work", "go-mod");
}

/**
 * Removes the modules, unless another process is making a piece. They take gigabytes and are quick to fetch again,
 * and what was compiled from them stays valid.
 */
export function removeFetchedModules(): void {
    const removed = `${fetchedModules()}.removed`;
    if (existsSync(fetchedModules()) && readdirSync(join(cacheRoot(), "locks")).length === 0) {
        rmSync(removed, { recursive: true, force: true });
        renameSync(fetchedModules(), removed); // Go would trust a module that is half removed
        rmSync(removed, { recursive: true, force: true });
    }
}
