import { basename } from "node:path";
import { z } from "zod";
import { isRecord } from "../../components/cluster/storedRecords";
import { maintainedVersion } from "../../components/hostFiles/maintainCommand";
import { migrated } from "../../components/migrations/resources";
import { clusterType } from "../../components/pulumi/clusterTypes";
import { stashType, stepTypes } from "../../components/pulumi/pluginTypes";
import { attemptSuffix, probePrefix } from "../../components/pulumi/resourceNames";
import { parseUrn, type Urn } from "../../components/pulumi/urn";
import type { Upgrade } from "../../config/upgradePolicy";

const stepFiles = z.record(z.string(), z.unknown()).optional().catch(undefined);
const hostRecord = z
    .object({
        host: z.unknown(),
        lost: z.unknown(),
        steps: z.record(z.string(), z.object({ files: stepFiles })).catch({}),
    })
    .partial();

/**
 * The fields that are read from a resource's state. Of its inputs and outputs, only a step's command, its files and the
 * names in a record are read, which have no secrets: a value that is never read cannot be printed.
 */
const state = z.object({
    parent: z.string().optional(),
    retainOnDelete: z.boolean().optional(),
    inputs: z
        .object({
            update: z.unknown(),
            files: stepFiles,
            input: z.union([z.string(), hostRecord]).optional().catch(undefined),
            missingLogin: z.unknown(),
        })
        .partial()
        .default({}),
});

type Inputs = z.output<typeof state>["inputs"];

const planFile = z.object({
    steps: z.array(
        z.object({
            op: z.string(),
            urn: z.string().regex(/^urn:pulumi:.+?::.+?::.+?::/),
            oldState: state.optional(),
            newState: state.optional(),
            diffReasons: z.array(z.string()).optional(),
        }),
    ),
    changeSummary: z.record(z.string(), z.number()),
    diagnostics: z
        .array(z.object({ message: z.string(), severity: z.string(), urn: z.string().optional() }))
        .default([]),
});

export interface Plan {
    stack: string;
    /** The changed resources, and the stack itself. The engine leaves out unchanged ones. */
    resources: PlannedResource[];
    /** The engine's number of resources, by operation. */
    counts: Record<string, number>;
    /** The names of the clusters. Each one says something in every preview. */
    clusters: string[];
    /** What the clusters say that the run does, in their order. */
    notes: Message[];
    /** All warnings of the preview. */
    warnings: Message[];
    /** Whether a file for the login was missing, as is usual in CI. Then the plan updates steps that may stay the same. */
    lacksLogin: boolean;
}

/** Its text is only repeated, never interpreted: it can change with any version (docs/own-program.md#public-interface). */
export interface Message {
    /** Name of the resource that it is about. */
    about?: string;
    text: string;
}

/** A planned operation on one resource. */
export interface PlannedResource {
    /**
     * The engine's name for it: "same", "create", "update", "delete", "replace", "create-replacement",
     * "delete-replaced" …
     */
    operation: string;
    /** Types of its parent components, outermost first, then its own type. */
    types: string[];
    name: string;
    /** Name of its parent component. */
    parent?: string;
    /** Names of the inputs that change, and of a step's files. */
    changed: string[];
    /** Whether it is only removed from the state. */
    retained: boolean;
    /** Whether it is the record of a host that was lost in the last run. Nothing runs when that is deleted. */
    wasLost: boolean;
    /** Only set for the step that gives a node another Kubernetes version. */
    upgrade?: Upgrade;
    /** The versions that the cluster may leave by a rollback. Only set for their record (components/cluster/phases/recordRollbacks.ts). */
    rollbacks?: string[];
}

/**
 * Parses the output of `pulumi preview --json`.
 * @throws Error with the reason if the text is not a complete plan
 */
export function readPlan(text: string): Plan {
    if (text.trim() === "") {
        throw new Error("The plan is empty: pulumi preview failed, and its stderr has the reason.");
    }
    const { steps, changeSummary, diagnostics } = parsePlan(text);
    const errors = diagnostics.filter(({ severity }) => severity === "error");
    if (errors.length > 0) {
        throw new Error(`pulumi preview failed, so there is no plan:\n${errors.map(saidWithoutKeys).join("\n")}`);
    }
    if (steps.length === 0) {
        throw new Error("The plan is incomplete: it has no step, not even the stack.");
    }
    const [formerFiles, files] = (["oldState", "newState"] as const).map(
        (side) => new Map(steps.flatMap((step) => filesInRecord(step.urn, step[side]))),
    );
    const lackingLogin = steps.filter(({ urn, newState }) => isCluster(urn) && newState?.inputs.missingLogin);
    // With --refresh, the plan begins with one such step for each resource.
    const resources = steps
        .map((step) => migrated({ ...step, parent: (step.newState ?? step.oldState)?.parent }))
        .filter(({ op, urn }) => op !== "refresh" && !isBookkeeping(urn))
        .filter(({ op, urn }) => !isRecord(urn) || (urn.endsWith("-record") && op !== "create" && op !== "update"))
        .filter(({ op, urn }) => op !== "update" || !lackingLogin.some((cluster) => cluster.urn === urn))
        .map(({ op, urn, parent, oldState, newState, diffReasons }) => {
            const { types, name } = partsOfUrn(urn);
            const changes = changesOf(
                oldState && { files: formerFiles.get(name), ...oldState.inputs },
                newState && { files: files.get(name), ...newState.inputs },
            );
            const [from, to] = [oldState, newState].map((one) => maintainedVersion(String(one?.inputs.update)));
            return {
                operation: op,
                types,
                name,
                parent: parent === undefined ? undefined : partsOfUrn(parent).name,
                changed: stepTypes.includes(types[types.length - 1]) ? changes : (diffReasons ?? changes),
                retained: oldState?.retainOnDelete ?? false,
                wasLost: recordIn(oldState)?.lost === true,
                upgrade: from && to && from !== to ? { from, to } : undefined,
                ...(types.includes(stashType) &&
                    name.endsWith("-rollbacks") && { rollbacks: String(newState?.inputs.input).split(" ") }),
            };
        });
    const ofClusters = diagnostics.filter(({ urn }) => isCluster(urn));
    return {
        stack: partsOfUrn(steps[0].urn).stack,
        resources,
        counts: changeSummary,
        clusters: [...new Set(ofClusters.flatMap((one) => messageOf(one).about ?? []))].sort(),
        notes: ofClusters.filter(({ severity }) => severity === "info").map(messageOf),
        warnings: diagnostics.filter(({ severity }) => severity === "warning").map(messageOf),
        lacksLogin: lackingLogin.length > 0,
    };
}

function isCluster(urn = ""): boolean {
    return parseUrn(urn).type === clusterType;
}

/** The engine puts the severity before a warning. */
function messageOf({ urn, message }: { urn?: string; message: string }): Message {
    const line = saidWithoutKeys({ message }).replace(/\s*\n\s*/g, " ");
    return { about: urn ? partsOfUrn(urn).name : undefined, text: printable(line.replace(/^warning: /, "")) };
}

function recordIn(state?: { inputs: Inputs }): z.output<typeof hostRecord> | undefined {
    const input = state?.inputs.input;
    return typeof input === "string" ? undefined : input;
}

/** With `runner: command`, a host's record has the files of its steps. Returns them by the names of their resources. */
function filesInRecord(urn: string, state?: { inputs: Inputs }): [string, Inputs["files"]][] {
    const { host, steps = {} } = recordIn(state) ?? {};
    const cluster = partsOfUrn(urn).name.slice(0, -`${host}-record`.length);
    return Object.entries(steps).map(([step, { files }]) => [cluster + step, files]);
}

/** Whether this only records or orders steps, which the plan names anyway. */
function isBookkeeping(urn: string): boolean {
    const { types, name } = partsOfUrn(urn);
    return (
        types.includes(clusterType) &&
        types.includes(stashType) &&
        (name.endsWith(attemptSuffix) ||
            name.startsWith(probePrefix) ||
            /-(changes(-ended)?|masters-ready|taints-applied|unreachable)$/.test(name))
    );
}

/** A step's plugin cannot name the changed inputs. Returns "command" if that changes, and names of files. */
function changesOf(old?: Inputs, next?: Inputs): string[] {
    const [before, after] = [old?.files, next?.files];
    const files = before && after ? Object.keys({ ...before, ...after }) : [];
    const changed = files.filter((path) => before?.[path] !== after?.[path]).map((path) => basename(path));
    return [...(old && next && stepOf(old) !== stepOf(next) ? ["command"] : []), ...new Set(changed)];
}

/** The step with its arguments. What comes before it depends on the login. */
function stepOf({ update }: Inputs): string | undefined {
    return String(update).split("/step ").at(-1);
}

function partsOfUrn(urn: string): Urn {
    const parts = parseUrn(urn);
    return { ...parts, name: printable(parts.name) };
}

function parsePlan(text: string): z.output<typeof planFile> {
    let content: unknown;
    try {
        content = JSON.parse(text);
    } catch {
        throw new Error(
            `The plan is not JSON, or is incomplete (${text.length} characters). Pass the whole stdout of 'pulumi preview --json', and nothing else. Streamed events (PULUMI_ENABLE_STREAMING_JSON_PREVIEW) are not supported.`,
        );
    }
    const parsed = planFile.safeParse(content);
    if (!parsed.success) {
        const places = parsed.error.issues.slice(0, 3).map(({ path }) => path.join(".") || "the whole file");
        throw new Error(`This JSON is not a plan of 'pulumi preview --json'; wrong or missing: ${places.join(", ")}.`);
    }
    return parsed.data;
}

/** Hides private keys in a message. The engine itself hides only the secrets that it knows. */
function saidWithoutKeys({ message }: { message: string }): string {
    return message.trim().replace(/-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(-----END [A-Z ]*-----|$)/g, "[secret]");
}

/** Replaces control characters, so that the CI system cannot take a name for a command. */
function printable(name: string): string {
    return name.replace(/\p{Cc}/gu, "?");
}
