/** Values in YAML, and what kubectl reads. test/programs/kubernetesYaml.test.ts compares them with the real one. */
export const readByKubectl: [yaml: string, value: unknown][] = [
    ["0400", 256],
    ["0o644", 420],
    ["0x1F", 31],
    ["0b11", 3],
    ["1_000", 1000],
    ["089", 89],
    ["1e3", 1000],
    ["[yes, No, ON, off, y, n, yES]", [true, false, true, false, true, false, "yES"]],
    [`["yes", '0400', !!str no, !!int "3", !!binary YQ==]`, ["yes", "0400", "no", 3, "a"]],
    ["[2026-01-02, 2026-01-02T03:04:05Z]", ["2026-01-02", "2026-01-02T03:04:05Z"]],
    ["1:30", "1:30"],
    ["=", "="],
    ["{on: 1, 010: 2}", { true: 1, 8: 2 }],
    ["{a: 1, a: 2}", { a: 2 }],
    ["{<<: {hostNetwork: true}}", { hostNetwork: true }],
    ["{<<: [{a: 1}, {a: 2, b: 2, c: 2}], c: 3}", { a: 1, b: 2, c: 3 }],
    ["{a: 1, <<: {a: 2}}", { a: 2 }],
    ['{"<<": {a: 1}}', { "<<": { a: 1 } }],
    ["[&a {b: 1}, *a, &a 2, *a]", [{ b: 1 }, { b: 1 }, 2, 2]],
    ['"a"# comment', "a"],
    ['[\n"a",\n"b"\n]', ["a", "b"]],
    [`\n  config: '{\n    "a": 1\n  }'\n  next: 2`, { config: '{ "a": 1 }', next: 2 }],
];

/** Manifest of one object that has this YAML as its field `value`. */
export function manifestWith(yaml: string, name = "a"): string {
    return `apiVersion: example.com/v1\nkind: Sample\nmetadata:\n  name: ${name}\nvalue: ${yaml}\n`;
}
