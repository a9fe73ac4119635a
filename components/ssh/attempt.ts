import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { filesForPreview } from "../hostFiles/filesForPreview";
import type { Attempt } from "../state/hostRecord";
import type { NewAttempt } from "../state/records";
import type { StepArgs } from "./stepRunner";

/** Follows a step's files on its stdin, so that each attempt runs. */
export const attemptLine = (number: number): string => `#attempt ${number}\n`;

/** The number of the attempt that a step's stdin has. */
export function attemptIn(stdin: string): number | undefined {
    const [, number] = /^#attempt (\d+)$/m.exec(stdin) ?? [];
    return number === undefined ? undefined : Number(number);
}

/**
 * What the host's record saves before the step runs. A `remote.Command` saves nothing of a failed command. So without this, nothing
 * would run if the user takes a failed change back.
 */
export function nextAttempt({ update, stdin = "", brief = false }: StepArgs, last?: Attempt): NewAttempt {
    const text = pulumi.output(stdin);
    const digest = pulumi
        .jsonStringify([update, text])
        .apply((all) => createHash("sha256").update(all).digest("base64"));
    const number = digest.apply((now) => (last?.number ?? 0) + Number(last?.digest !== now));
    const files = text.apply(async (known) => filesForPreview(known, { brief, isSecret: await pulumi.isSecret(text) }));
    return { digest, number: pulumi.unsecret(number), files: pulumi.unsecret(files) };
}
