import { masked, rememberedSecrets, rememberSecrets } from "../../config/validation/secrets";
import { mask, secretName, withoutSecrets } from "../maskedDiff";

/** Secrets that can be told by their form, also without a name before them. */
const forms = [
    /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]*-----|$)/,
    // The last line of a key whose beginning was cut off.
    /(?<![\w+/=])[\w+/=]+(?=\n.*-----END [A-Z ]*PRIVATE KEY)/,
    // PEM in base64, as in a kubeconfig; a JSON web token; the key of snapshots; an access key of AWS.
    /(?:LS0tLS1CRUdJT|\beyJ[\w-]{8}|AGE-SECRET-KEY-|\bA[KS]IA[A-Z0-9]{16})[\w+/=.-]*/,
    // A bootstrap token; 32 bytes in base64, as a key for encryption at rest.
    /\b[a-z0-9]{6}\.[a-z0-9]{16}\b|(?<![A-Za-z0-9+/])[A-Za-z0-9+/]{43}=/,
];
const secretForm = new RegExp(forms.map(({ source }) => source).join("|"), "g");

/** What comes before a secret is the first group, and stays. */
const introduced = [
    /(\b(?:Bearer|Basic) )[\w+/=.~-]{8,}/g,
    /(_proxy=)\S+(?=@)/gi,
    /(:\/\/[^\s?"]*\?)[^\s"]+/g,
    // A name such as "password" can be a remembered secret, and is then masked already.
    /(\[secret\][\w.-]*\\*["']?[:=]\s*)\S.*/g,
    // A block of YAML.
    new RegExp(`(${secretName.source}: *(?:[|>][-+]?)?\\n)[ \\t].*(?:\\n[ \\t].*)*`, "gi"),
];

/** The whole ID of a container would be masked like a key. Its beginning is what crictl shows. */
const containerId = /((?:container|sandbox|\btask|\bid)\w*[\s=\\"']+[0-9a-f]{13})[0-9a-f]{51}\b/gi;

/** Causes of failed requests. They have only fixed words and IP addresses, so they cannot have a secret. */
const causes = [
    /\bdial tcp (?:\d{1,3}(?:\.\d{1,3}){3}|\[[\da-f:]+\]):\d{1,5}(?=: )/,
    /\b(?:connect: )?(?:connection (?:refused|timed out)|no route to host|network is unreachable)/,
    /\b(?:connection reset by peer|no such host|i\/o timeout|context (?:deadline exceeded|canceled))/,
    /\b(?:net\/http: TLS handshake timeout|http2: client connection lost|etcdserver: request timed out)/,
    /\bx509: certificate (?:has expired or is not yet valid|signed by unknown authority)/,
    /(?<=" )(?:is forbidden|not found)\b|\bno relationship found between node/,
    /(?<=: )(?:Unauthorized|EOF)(?=\\*"|$)/,
];
const cause = new RegExp(causes.map(({ source }) => source).join("|"), "g");

/** The end of a secret is not known, so the rest of its line goes. In "failed to fetch token: …", that has the cause. */
function hide(all: string, before: string): string {
    return [before + mask, ...(all.match(cause) ?? [])].join(": ");
}

/** Returns a log without control characters, the remembered secrets, and all that has the form or the name of a secret. */
export function maskedLog(log: string): string {
    const known = masked(log).replaceAll("\r", "").replace(containerId, "$1").replace(secretForm, mask);
    const text = introduced.reduce((rest, pattern) => rest.replace(pattern, hide), known);
    return withoutSecrets(text, hide).replaceAll(/[^\P{Cc}\t\n]/gu, "?");
}

/** Adds to the remembered secrets. A log may have one in a URL, in base64, or line by line. The frame of PEM tells other keys. */
export function alsoMask(values: string[]): void {
    const all = [...rememberedSecrets().map(({ value }) => value), ...values].flatMap((value) => [
        value.trim(),
        ...[encodeURIComponent(value), Buffer.from(value).toString("base64"), ...value.split("\n")]
            .map((form) => form.trim())
            .filter((form) => form.length >= 8 && !/^-----[A-Z ]+-----$/.test(form)),
    ]);
    rememberSecrets([...new Set(all)].map((value) => ({ path: "", value })));
}
