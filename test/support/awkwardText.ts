import * as fc from "fast-check";

const words = "y Y yes No ON off n true False null ~ << = .inf -.INF .nan --- ... 2026-01-02 1:30 0400 1_000".split(
    " ",
);
const ofNumbers = [..."0011789__+-..eExXoObBaF:"];
const ofSyntax = [
    ..."ab  \t\n\n\r-?:,[]{}#&*!|>'\"%@`\\\0\x1b\x7f\x85\xa0\u2028\u2029\ufeff\ufffd\uffffë🙂",
    "---",
    "...",
];

const joined = (parts: string[], maxLength: number): fc.Arbitrary<string> =>
    fc.string({ unit: fc.constantFrom(...parts), maxLength, size: "max" });

/** Text that looks like a number, a boolean or a date, and could stand in YAML without quotes. */
export const lookAlike: fc.Arbitrary<string> = fc.oneof(fc.constantFrom(...words), {
    arbitrary: joined(ofNumbers, 6),
    weight: 4,
});

/** Text that a YAML writer has to take care of. */
export const awkwardText: fc.Arbitrary<string> = fc.oneof(
    lookAlike,
    joined(ofSyntax, 6),
    joined([..."a  \t\n\n#"], 8),
    joined([..."a  \t\n\n#\"'\\", "some more words"], 60),
    fc.string({ unit: "binary" }),
);
