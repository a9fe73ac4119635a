import type { Workshop } from "./piece";

/** Fetches a module that the go.mod in `cwd` requires, and returns the folder with its source. */
export async function sourceOf(module: string, cwd: string, { go, goOutput }: Workshop): Promise<string> {
    await go(["mod", "download", module], { cwd });
    return goOutput(["list", "-m", "-f", "{{.Dir}}", module], { cwd });
}
