import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { goldenFolder } from "../support/golden";
import { edits, runsBefore, savedFile, takeBack } from "./edits";

/** One `pulumi up`. */
export interface Run {
    /** Keys of `edits`, or `takeBack`. Without any, the user repeats the run. */
    edits: string[];
    /** A key of `troubles`. It begins at the moment `at`, and ends with the run, or with a repair. */
    trouble?: string;
    at?: string;
    flags?: string[];
}

/** Its last run has no trouble. */
export type Story = Run[];

export const beforeTheRun = "before the run";
export const noCache = "no host can store the scripts";
export const stall = "the program waits for the host's address for ever";

/** Troubles that are `--replace`, with the ends of the names of the host's resources that it gets. */
const replacements = {
    "the user replaces all resources of the host": ["**"],
    "the user replaces the host's first step and its records": ["host", "install-load-balancer", "record", "*-undo"],
};

const ofHost = /^\w+: (?!machine)/;
const ofNode = /^[mw]\d: (?!machine)/;
const ofSavedNode = /^(m[123]|w[12]): (?!machine)/;
const beforeRun = new RegExp(`: ${beforeTheRun}`);
const withinRun = new RegExp(`^(?!.*${beforeTheRun})`);

/** Each with the moments at which it can begin. */
export const troubles = {
    "a step fails": new RegExp(`^(?!.*${beforeTheRun}|the run waits)`),
    "the host goes off": ofHost,
    "Ctrl-C": withinRun,
    "the engine is killed": withinRun,
    "the Node stays NotReady": ofNode,
    "the Node vanishes": ofNode,
    "no further pod fits": /^w1: before/,
    [noCache]: /^w1: before/,
    [stall]: beforeRun,
    ...Object.fromEntries(Object.keys(replacements).map((trouble) => [trouble, beforeRun])),
    // The ones of damage.ts.
    "somebody deletes the Node": ofSavedNode,
    "somebody stops kubelet, and strips the Node": ofSavedNode,
    "etcd's data is damaged": /^m[123]: (?!machine)/,
};

export const troubledHost = ({ at }: Run) => at.split(":")[0];

/** The options of a run's `pulumi up`, with those of its trouble. */
export function optionsOf(run: Run): string[] {
    const replaced: string[] = replacements[run.trouble] ?? [];
    // With that option, Pulumi 3.280 hangs if the delete before a replacement fails, as that of a machine's guard does (docs/contributing/architecture.md).
    const flags = run.flags?.filter((flag) => !(replaced.includes("**") && flag === "--continue-on-error")) ?? [];
    return [...flags, ...replaced.flatMap((end) => ["--replace", `**::prod-${troubledHost(run)}-${end}`])];
}

/** For each edit, the moments of its run and of the run that takes it back. The option --record writes this file. */
export const momentsFile = join(goldenFolder, "simulation", "moments.json");

export function inWords({ edits, trouble, at, flags = [] }: Run) {
    const action = `The user ${edits.join(", and ") || "repeats the run"}${flags.length > 0 ? `, with ${flags.join(" ")}` : ""}`;
    return trouble ? `${action}. At "${at}", ${trouble}.` : `${action}.`;
}

const editNames = Object.keys(edits);
const troubleNames = [undefined, ...Object.keys(troubles)];

/** With as many stories, each edit meets each kind of trouble. One that is refused in the preview has no step that could fail. */
export const fullSet = editNames.length * troubleNames.length;

/** The number of a story decides its first edit and trouble, and the seed all else. It shrinks to fewer edits, troubles and flags. */
export function storiesNumbered(number: number): fc.Arbitrary<Story> {
    const recorded = JSON.parse(readFileSync(momentsFile, "utf8"));
    const unrecorded = editNames.find((edit) => !recorded[edit]);
    if (unrecorded) {
        throw new Error(
            `The moments of a new edit are missing. Run: npm run test:stories -- --record --only '${unrecorded}'`,
        );
    }
    const first = editNames[number % editNames.length];
    const trouble =
        troubleNames[((number % editNames.length) + Math.floor(number / editNames.length)) % troubleNames.length];
    const anyEdit = fc.constantFrom(...editNames);
    const reaction = fc.oneof(
        { withCrossShrink: true },
        { weight: 2, arbitrary: fc.constant([]) },
        { weight: 4, arbitrary: fc.constant([takeBack]) },
        { weight: 2, arbitrary: anyEdit.map((edit) => [edit]) },
    );
    const choices = fc.record({
        second: sometimes(anyEdit, 25),
        // fast-check does not shrink to a choice without weight.
        trouble: fc.oneof(
            { withCrossShrink: true },
            { weight: 1, arbitrary: fc.constant(undefined) },
            { weight: 1e6, arbitrary: fc.constant(trouble) },
        ),
        middle: sometimes(fc.record({ edits: reaction, trouble: fc.constantFrom(...Object.keys(troubles)) }), 20),
        last: reaction,
        flags: fc.array(sometimes(fc.constantFrom(...Array(4).fill("--continue-on-error"), "--target"), 55), {
            minLength: 3,
            maxLength: 3,
        }),
        // Plain numbers, so that the moments stay the same while the rest shrinks.
        picks: fc.noShrink(fc.array(fc.nat(), { minLength: 2, maxLength: 2 })),
    });
    return choices.map(({ second, trouble, middle, last, flags, picks }) => {
        const momentsOf = (edits) =>
            (edits.length > 0 ? edits : [first]).flatMap((edit) =>
                edit === takeBack ? recorded[first].back : recorded[edit].run,
            );
        const troubled = [{ edits: [...new Set([first, second ?? first])], trouble }, ...(middle ? [middle] : [])];
        return [
            ...runsBefore(first),
            ...troubled.map((run, index) => ({
                edits: run.edits,
                ...troubleAt(run.trouble, momentsOf(run.edits.slice(0, 1)), picks[index]),
                ...flagsOf(flags[index], momentsOf(run.edits), picks[index]),
            })),
            { edits: last, ...flagsOf(flags[2] === "--target" ? undefined : flags[2]) },
        ];
    });
}

/** Shrinks to undefined. */
function sometimes<Value>(arbitrary: fc.Arbitrary<Value>, percent: number) {
    return fc.oneof(
        { withCrossShrink: true },
        { weight: 100 - percent, arbitrary: fc.constant(undefined) },
        { weight: percent, arbitrary },
    );
}

const savedHosts = [...savedFile.workers, ...savedFile.masters, ...savedFile.loadBalancers].map(({ name }) => name);

/** Each gets as many stories, or the many steps that only keep records would get most. The first match counts. */
const kindsOfMoments = [
    /the run waits with/,
    new RegExp(`^(?!${savedHosts.join("|")})\\w+:`),
    /has drained|has left|restarts/,
    /: (join|leave|maintain|patch|resume|forget|drain|uncordon|back-ends|standby)/,
    /./,
];

function troubleAt(trouble: string | undefined, moments: string[], pick: number) {
    const all = [...moments, ...savedHosts.map((name) => `${name}: ${beforeTheRun}`)];
    const possible = trouble ? all.filter((moment) => troubles[trouble].test(moment)) : [];
    const kinds = [...Map.groupBy(possible, (moment) => kindsOfMoments.find((kind) => kind.test(moment))).values()];
    const ofKind = kinds[pick % kinds.length];
    return ofKind ? { trouble, at: ofKind[Math.floor(pick / kinds.length) % ofKind.length] } : {};
}

function flagsOf(flag?: string, moments: string[] = [], pick = 0) {
    if (flag !== "--target") {
        return flag ? { flags: [flag] } : {};
    }
    const hosts = [...new Set(moments.flatMap((moment) => /^(\w+):/.exec(moment)?.[1] ?? []))];
    return {
        flags: [flag, `**${hosts[pick % hosts.length] ?? "w1"}**`, ...(pick % 3 === 0 ? ["--target-dependents"] : [])],
    };
}
