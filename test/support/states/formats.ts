export type Runner = "command" | "plugin";

export interface Format {
    commit: string;
    /** Those that the commit has. The setting `runner` chooses between them since 0.3.0. */
    runners: Runner[];
}

/**
 * The formats of stored data, oldest first. Each has a state of each shape with each of its runners.
 * `firstWith` in shapes.ts says what a format lacks.
 */
export const formats = {
    "0.1.0": { commit: "d2142f8", runners: ["command"] },
    "0.2.0": { commit: "b669bc3", runners: ["command"] },
    "05c9130": { commit: "05c9130", runners: ["plugin"] },
    "0.3.0": { commit: "147d3df", runners: ["command", "plugin"] },
    "0.4.0": { commit: "1722078b", runners: ["command", "plugin"] },
    "0.5.0": { commit: "a673ec1a", runners: ["command", "plugin"] },
    "0.6.0": { commit: "0d10a73e", runners: ["command", "plugin"] },
} satisfies Record<string, Format>;

export type FormatName = keyof typeof formats;

export const formatNames = Object.keys(formats) as FormatName[];

export function isAtLeast(format: FormatName, first: FormatName): boolean {
    return formatNames.indexOf(format) >= formatNames.indexOf(first);
}
