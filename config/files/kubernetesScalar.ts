const words = new Map<string, boolean | number | null>(
    (
        [
            ["y Y yes Yes YES true True TRUE on On ON", true],
            ["n N no No NO false False FALSE off Off OFF", false],
            [" ~ null Null NULL", null],
            [".nan .NaN .NAN", Number.NaN],
            [".inf .Inf .INF +.inf +.Inf +.INF", Number.POSITIVE_INFINITY],
            ["-.inf -.Inf -.INF", Number.NEGATIVE_INFINITY],
        ] as const
    ).flatMap(([spellings, value]) => spellings.split(" ").map((spelling) => [spelling, value] as const)),
);

/**
 * Returns what text without quotes means to kubectl and kubeadm. That is neither YAML 1.2 nor all of YAML 1.1: `yes` is
 * true and `0400` is 256, but dates and `1:30` are text. Source: go.yaml.in/yaml/v2 2.4.4, resolve.go.
 */
export function kubernetesScalar(text: string): string | number | boolean | null {
    const word = words.get(text);
    if (word !== undefined) {
        return word;
    }
    if (!/^([-+\d]|\.\d+(_\d+)*([eE][-+]?\d+(_\d+)*)?$)/.test(text)) {
        return text;
    }
    const digits = text.replaceAll("_", "");
    return integerOf(digits) ?? floatOf(digits) ?? text;
}

/** Go's ParseInt and ParseUint with base 0, for 64 bits. */
function integerOf(text: string): number | undefined {
    const [, sign, digits] =
        /^([-+]?)(0x[\da-f]+|0o?[0-7]+|0b[01]+|0|[1-9]\d*)$/i.exec(text.replace(/^0b([-+])/, "$10b")) ?? [];
    if (digits === undefined) {
        return undefined;
    }
    const size = BigInt(digits.replace(/^0(?=\d)/, "0o"));
    const value = sign === "-" ? -size : size;
    return value >= -(2n ** 63n) && value < 2n ** (sign ? 63n : 64n) ? Number(value) : undefined;
}

function floatOf(text: string): number | undefined {
    const isFloat = /^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i.test(text) && Number.isFinite(Number(text));
    return isFloat ? Number(text) : undefined;
}
