import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import { projectFolder } from "../../../toolchain/projectState";

/** A resource in the JSON of `pulumi stack export --show-secrets`. */
export interface Resource {
    urn: string;
    type: string;
    id?: string;
    outputs?: Record<string, unknown>;
}

export interface State {
    deployment: { resources: Resource[] };
}

export const stateFile = (name: string): string => join(projectFolder, "test/fixtures/states", `${name}.json.br`);

export function readStateFile<Content extends { state: State }>(name: string): Content {
    return JSON.parse(brotliDecompressSync(readFileSync(stateFile(name))).toString());
}

export function writeStateFile<Content extends { state: State }>(name: string, content: Content): void {
    // The engine's source positions name the folder of this clone, or of the installed package.
    const text = JSON.stringify(content).replaceAll(/(?<=project:\/\/\/)[^"]*?(?=node_modules\/)/g, "");
    const [path] = /[^"]{0,80}(kubeadm-ha-stack-|stand-in-hosts-|test-packages)[^"]{0,80}/.exec(text) ?? [];
    if (path || text.includes(projectFolder)) {
        throw new Error(`${name} is not saved, because it has a path of this machine: ${path ?? projectFolder}`);
    }
    // A state may contain the same scripts for each host. The compression window must reach from one copy to the next.
    const params = { [constants.BROTLI_PARAM_LGWIN]: 24 };
    writeFileSync(stateFile(name), brotliCompressSync(text, { params }));
}

/**
 * Moves the end of each certificate that is about to be renewed, so that a test has the same result in any year. The
 * tls plugin goes by this output, and not by the certificate.
 */
export function postponeRenewals({ deployment }: State): void {
    const day = 86_400_000;
    for (const { outputs = {} } of deployment.resources) {
        if (Date.parse(String(outputs.validityEndTime)) < Date.now() + 90 * day) {
            outputs.validityEndTime = new Date(Date.now() + 365 * day).toISOString();
        }
    }
}
