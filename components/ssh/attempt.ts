import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { filesForPreview } from "../hostFiles/filesForPreview";
import { stashType } from "../pulumi/pluginTypes";
import { resolved } from "../pulumi/resolved";
import { attemptSuffix } from "../pulumi/resourceNames";
import type { LastOutputsOf, StepArgs } from "./stepRunner";

export interface Attempt {
    record: pulumi.Stash;
    /** Increases with each change of the step, also with one that takes a failed change back. */
    number: pulumi.Output<number>;
}

/** Follows a step's files on its stdin, so that each attempt runs. */
export const attemptLine = (number: number): string => `#attempt ${number}\n`;

interface Recorded {
    digest?: string;
    number?: number;
}

/**
 * Saves what a step is about to run. Without that, nothing would run if the user takes a failed change back, because the
 * step's own state would match the configuration. Previews show the step's files here.
 */
export function recordAttempt(
    step: string,
    { update, stdin = "", brief = false }: StepArgs,
    state: Promise<LastOutputsOf>,
    { parent, dependsOn }: pulumi.CustomResourceOptions,
): Attempt {
    const name = step + attemptSuffix;
    const text = pulumi.output(stdin);
    const digest = pulumi
        .jsonStringify([update, text])
        .apply((all) => createHash("sha256").update(all).digest("base64"));
    // As an Output, the URN would make the record wait for all resources of its parent.
    const urn = resolved(pulumi.createUrn(name, stashType, parent));
    const former = Promise.all([state, urn]).then(([outputsOf, own]): Recorded => outputsOf(own)?.input ?? {});
    const number = pulumi
        .all([former, digest])
        .apply(([last, now]) => (last.number ?? 0) + (last.digest === now ? 0 : 1));
    const files = text.apply(async (known) => filesForPreview(known, { brief, isSecret: await pulumi.isSecret(text) }));
    const input = { digest, number: pulumi.unsecret(number), files: pulumi.unsecret(files) };
    return { record: new pulumi.Stash(name, { input }, { parent, dependsOn }), number };
}
