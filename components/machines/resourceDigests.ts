import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { resolved } from "../pulumi/resolved";
import type { ResourceOutputs } from "../pulumi/state";
import { parseUrn } from "../pulumi/urn";
import { type MachineFacts, notKnown } from "./machineRecord";

/** What the engine has of a resource in this run. */
interface PresentResource {
    /** Empty for a component, and if a preview creates the resource. */
    id?: string;
    /** Empty for a component. */
    provider?: string;
    state?: unknown;
}

/**
 * The IDs of these resources, and digests of their outputs, now and before this run.
 * @param own those that stand for the machine
 */
export async function resourceDigests(
    resources: pulumi.Resource[],
    own: pulumi.Resource[],
    state: ResourceOutputs,
): Promise<Pick<MachineFacts, "resources" | "resourcesBefore" | "sources" | "changedSources" | "ownSources" | "ids">> {
    const urns = await urnsOf(resources);
    const before = urns.map((urn) => state[urn]?.outputs);
    // An engine may not return a resource that is only read.
    const present = await Promise.all(
        urns.map((urn, index) => presentResource(urn).catch((): PresentResource => ({ state: before[index] }))),
    );
    const now = present.map((one) => one.state);
    const ids = present.map(({ id, provider }, index) => [sourceOf(urns[index]), id || (provider && notKnown)]);
    const changed = urns.filter((_, index) => before[index] && digestOf([now[index]]) !== digestOf([before[index]]));
    return urns.length === 0
        ? {}
        : {
              resources: digestOf(now),
              resourcesBefore: digestOf(before),
              sources: urns.map(sourceOf).sort(),
              changedSources: changed.map(sourceOf),
              ownSources: (await urnsOf(own)).map(sourceOf),
              ids: Object.fromEntries(ids.filter(([, id]) => id)),
          };
}

async function urnsOf(resources: pulumi.Resource[]): Promise<string[]> {
    // A component registers its outputs at any time.
    const custom = resources.filter((resource) => !pulumi.ComponentResource.isInstance(resource));
    return [...new Set(await Promise.all(custom.map(({ urn }) => resolved(urn))))];
}

/** Without the names of the stack and the project, which can change. */
function sourceOf(urn: string): string {
    const { types, name } = parseUrn(urn);
    return `${types.join("$")}::${name}`;
}

/** Asks the engine, because a program in another language passes only URNs. Source: Pulumi's pkg/resource/deploy/builtins.go */
function presentResource(urn: string): Promise<PresentResource> {
    return pulumi.runtime.invoke("pulumi:pulumi:getResource", { urn });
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
