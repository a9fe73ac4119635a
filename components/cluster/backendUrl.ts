import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { readProject } from "../../config/files/readProject";

/**
 * The backend that the CLI chooses, which the engine does not tell a program. Undefined if it cannot be found out.
 * Source: pulumi/pulumi, pkg/workspace/creds.go (GetCurrentCloudURL)
 */
export function backendUrl(): string | undefined {
    const { PULUMI_BACKEND_URL, PULUMI_CREDENTIALS_PATH, PULUMI_HOME } = process.env;
    const home = PULUMI_CREDENTIALS_PATH || PULUMI_HOME || join(homedir(), ".pulumi");
    return PULUMI_BACKEND_URL || readProject(".")?.backend?.url || currentLogin(join(home, "credentials.json"));
}

/** An error is dropped, because it could quote an access token. */
function currentLogin(file: string): string | undefined {
    try {
        return JSON.parse(readFileSync(file, "utf8")).current;
    } catch {
        return undefined;
    }
}
