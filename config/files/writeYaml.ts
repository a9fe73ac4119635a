import { type CreateNodeOptions, parse, type ScalarTag, stringify, type ToStringOptions } from "yaml";
import { kubernetesScalar } from "./kubernetesScalar";

/** Characters that Kubernetes' parser refuses, or takes for line breaks, unless they are escaped. */
const unprintable = /[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]/g;

/** Text that would be read as something else in the form that the library chooses. */
const quotedText: ScalarTag = {
    tag: "tag:yaml.org,2002:str",
    default: true,
    identify: (value) => typeof value === "string" && needsQuotes(value),
    resolve: (text) => text,
    stringify: ({ value }, { implicitKey }) =>
        value === "<<" && !implicitKey
            ? value
            : JSON.stringify(value).replace(
                  unprintable,
                  (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
              ),
};

/**
 * Writes a YAML document for kubeadm or another program of Kubernetes. It adds quotes only where they are needed: a file
 * that changes restarts nodes.
 */
export function writeYaml(value: unknown, options: ToStringOptions & CreateNodeOptions = {}): string {
    return stringify(value, { ...options, customTags: (tags) => [quotedText, ...tags] });
}

function needsQuotes(text: string): boolean {
    return kubernetesScalar(text) !== text || text === "<<" || text.search(unprintable) >= 0 || losesBlanks(text);
}

/** The library garbles some blank lines. Kubernetes refuses a block that begins with a tab. */
function losesBlanks(text: string): boolean {
    if (!text.includes("\n")) {
        return false;
    }
    const written = stringify([text], { lineWidth: 0 });
    return /^- \|[-+]?\n[ \n]*\t/.test(written) || parse(written)[0] !== text;
}
