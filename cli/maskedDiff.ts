export const mask = "[secret]";
const mostLines = 60;

/** These files can have secrets in any form, so only the names of their fields are shown. */
const confidentialFiles = /\/kubernetes\/(files|pki)\//;
const harmlessFields = /^(apiVersion|kind|name|level)$/;

/** The name of a field, an argument or a variable that may have a secret. `value` is that of a pod's variable. */
export const secretName =
    /(?:secret|passw|token|credential|api[-_]?key|access[-_]?key|\bauth\b|authorization\b(?!-)|auth_pass|\bvalue\b|\bEnvironment\b)[\w.-]*\\*["']?/;
const secretValue = new RegExp(`(${secretName.source}\\s*[:= ]\\s*)(?=\\S).*`, "gi");
/** Its value follows: in the next line, and in all that are indented further. */
const secretBelow = new RegExp(`${secretName.source}\\s*([:=][\\s|>+["'-]*)?$`, "i");
const loginInUrl = /(?<=:\/\/)\S+(?=@)/g;
/** Such as a line of a key. A path or the digest of an image has other characters in between. */
const encodedText = /(?<![\w/.:-])[A-Za-z0-9+/]{40,}={0,2}(?![\w/.-])/g;

/** Returns the lines of a unified diff without secrets and control characters, and at most a screenful. */
export function maskedDiff(path: string, lines: string[]): string[] {
    const maskText = confidentialFiles.test(path) ? onlyFieldName : withoutSecrets;
    const texts = lines.slice(0, mostLines).map((line) => line.slice(1));
    const shown = texts
        .map((text, index) => {
            const isHeader = /^(@@ |\\ )/.test(lines[index]);
            const isValue = continuesSecret(texts.slice(0, index), text);
            return lines[index].slice(0, 1) + (isHeader ? text : isValue ? withOnlyIndent(text) : maskText(text));
        })
        .map((line) => line.replaceAll(/[^\P{Cc}\t]/gu, "?"));
    return lines.length > mostLines ? [...shown, `… and ${lines.length - mostLines} more lines`] : shown;
}

/** An argument in a list may have both its old and its new value below it. */
function continuesSecret(above: string[], text: string): boolean {
    const indentOf = (line: string): number => line.search(/\S|$/);
    const parents = above.filter((line) => indentOf(line) < indentOf(text)).slice(-1);
    const isArgument = /^\s*- (?!-)/.test(text);
    return [...parents, ...above.slice(isArgument ? -2 : -1)].some((line) => secretBelow.test(line));
}

const withOnlyIndent = (text: string): string => text.replace(/[^\s-].*/s, mask);

/** @param hide returns what is shown of a secret's name with the rest of its line */
export function withoutSecrets(text: string, hide = (_all: string, name: string): string => name + mask): string {
    return text.replace(secretValue, hide).replace(loginInUrl, mask).replace(encodedText, mask);
}

function onlyFieldName(text: string): string {
    const [, indent = "", field, value] = /^([\s-]*)(?:"?([A-Za-z]+)"?:(?:\s+|$))?(.*)$/s.exec(text) ?? [];
    const isShown = value === "" || (harmlessFields.test(field ?? "") && /^[\w./-]+$/.test(value));
    return isShown ? text : `${indent}${field ? `${field}: ` : ""}${mask}`;
}
