import { createHash } from "node:crypto";
import type { Connection } from "./connection";

/**
 * What the plugin keeps in the state in place of a step's stdin. A different address is a different host: then the step must run
 * there, or find out that it has run.
 */
export function stepDigest(update: string, stdin: string, { host, port }: Partial<Connection>): string {
    return createHash("sha256")
        .update(JSON.stringify([update, stdin, host, port]))
        .digest("base64");
}
