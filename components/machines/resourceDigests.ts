import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import type { ResourceOutputs } from "../pulumi/lastOutputs";
import { resolved } from "../pulumi/resolved";
import { parseUrn } from "../pulumi/urn";
import type { MachineFacts } from "./machineRecord";

/** Digests of the outputs of these resources, now and before this run. */
export async function resourceDigests(
    resources: pulumi.Resource[],
    state: ResourceOutputs,
): Promise<Pick<MachineFacts, "resources" | "resourcesBefore" | "sources" | "changedSources">> {
    // A component registers its outputs at any time.
    const custom = resources.filter((resource) => !pulumi.ComponentResource.isInstance(resource));
    const urns = [...new Set(await Promise.all(custom.map(({ urn }) => resolved(urn))))];
    const before = urns.map((urn) => state[urn]?.outputs);
    // An engine may not return a resource that is only read.
    const now = await Promise.all(urns.map((urn, index) => presentOutputs(urn).catch(() => before[index])));
    const changed = urns.filter((_, index) => before[index] && digestOf([now[index]]) !== digestOf([before[index]]));
    return urns.length === 0
        ? {}
        : {
              resources: digestOf(now),
              resourcesBefore: digestOf(before),
              sources: urns.map(sourceOf).sort(),
              changedSources: changed.map(sourceOf),
          };
}

/** Without the names of the stack and the project, which can change. */
function sourceOf(urn: string): string {
    const { types, name } = parseUrn(urn);
    return `${types.join("$")}::${name}`;
}

/** Asks the engine, because a program in another language passes only URNs. Source: Pulumi's pkg/resource/deploy/builtins.go */
async function presentOutputs(urn: string): Promise<unknown> {
    return (await pulumi.runtime.invoke("pulumi:pulumi:getResource", { urn })).state;
}

function digestOf(outputs: unknown[]): string {
    const texts = outputs.map((one) => JSON.stringify(comparable(one)));
    return createHash("sha256").update(texts.sort().join()).digest("base64");
}

/** Leaves out what providers keep for themselves, and the contents of assets and of other resources. */
function comparable(value: unknown): unknown {
    if (typeof value !== "object" || value === null) {
        return value;
    }
    if (Array.isArray(value)) {
        return value.map(comparable);
    }
    if (Object.getPrototypeOf(value) !== Object.prototype) {
        return { isUnknown: pulumi.isUnknown(value) };
    }
    return Object.entries(value)
        .filter(([key, one]) => !key.startsWith("__") && one !== undefined && one !== null)
        .sort(([one], [other]) => (one < other ? -1 : 1))
        .map(([key, one]) => [key, comparable(one)]);
}
