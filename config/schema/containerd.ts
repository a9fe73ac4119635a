import { z } from "zod";
import { registryHost } from "./formats";
import { textOrFile } from "./textOrFile";

/** Settings of containerd's config.toml, and those of this program about containerd. */
export const containerd = z.looseObject({
    upgrade: z
        .boolean()
        .default(false)
        .describe(
            "Upgrades containerd 1.x on hosts, one drained node at a time. By default, such hosts are refused. Not a setting of config.toml.",
        ),
    registryCas: z
        .record(registryHost, textOrFile("a certificate").meta({ examples: [{ file: "./registry-ca.crt" }] }))
        .optional()
        .meta({ examples: [{ "registry.example.com:5000": { file: "./registry-ca.crt" } }] })
        .describe(
            "CAs of registries, by the host and port in the names of their images: PEM, or `{ file: PATH }` (docs/hosts.md#private-registries). Not a setting of config.toml.",
        ),
});
