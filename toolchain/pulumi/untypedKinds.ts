import { chmodSync, cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { sourceOf } from "../moduleSource";
import type { Workshop } from "../piece";

const sdk = "github.com/pulumi/pulumi-kubernetes/sdk/v4";

/**
 * The kubernetes provider registers the objects of charts and manifests through one file of its Go SDK. That file
 * imports a Go type for each kind, which costs more to compile than the provider itself. The provider only passes on
 * references to these resources. So the module in `folder` gets a copy of the SDK that uses one type for all kinds.
 */
export async function useUntypedKinds(folder: string, workshop: Workshop): Promise<void> {
    const source = await sourceOf(sdk, folder, workshop);
    const copy = join(folder, "sdk");
    rmSync(copy, { recursive: true, force: true });
    cpSync(source, copy, { recursive: true });
    const kinds = join(copy, "go/kubernetes/yaml/v2/kinds.go");
    chmodSync(kinds, 0o644);
    writeFileSync(kinds, untyped(readFileSync(kinds, "utf8")));
    await workshop.go(["mod", "edit", `-replace=${sdk}=./sdk`], { cwd: folder });
}

/** Returns the text of kinds.go without the types of the kinds. */
export function untyped(kinds: string): string {
    const changed = kinds.replace(/\bvar res \w+\.\w+$/gm, "var res struct{ pulumi.CustomResourceState }");
    if (changed === kinds) {
        throw new Error(
            `kinds.go of ${sdk} does not declare resources as expected. Look at it, then at untypedKinds.ts.`,
        );
    }
    return changed
        .split("\n")
        .filter((line) => !line.includes(`"${sdk}/`))
        .join("\n");
}
