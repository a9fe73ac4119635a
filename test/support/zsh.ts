/** Patterns that are meant as patterns, and always match a file. zsh refuses a command only if nothing matches. */
const matchingPatterns = ["./kubeadm-ha-*.tgz", "/etc/ssh/ssh_host_*_key.pub"];

/**
 * What zsh reads differently from bash, or from what the writer means. Each was tried with `zsh -f -i`, version 5.9.
 * `inQuotes`: double quotes do not prevent it.
 */
const traps: { name: string; pattern: RegExp; inQuotes?: boolean }[] = [
    { name: "a comment becomes arguments", pattern: /(^|\s)#/ },
    { name: "a pattern that matches no file is an error", pattern: /[*?]|\[\S/ },
    { name: "parentheses after a word are a pattern", pattern: /[\w.] *\(/ },
    { name: "=word is the path of a program", pattern: /(^|\s)=\S/ },
    { name: "<word> is a redirection", pattern: /<[\w.-]+>/ },
    { name: "a variable is not split into words", pattern: /(^|\s)\$\{?\w+\}?(\s|$)/ },
    { name: "only bash has this", pattern: /(^|[;&|(])\s*(shopt|mapfile|readarray|read( -\w+)* -\w*[ap])\b/ },
    { name: "! expands the history", pattern: /![^\s=("]/, inQuotes: true },
    { name: "[ or : after a variable changes its value", pattern: /\$\w+(\[|:[a-zA-Z])/, inQuotes: true },
];

/** Returns why one line would not work if it is pasted into zsh without startup files, as on a new Mac. */
export function zshTraps(line: string): string[] {
    const quoted = /\\.|'[^']*'|"(?:\\.|[^"\\])*"/g;
    const known = matchingPatterns.reduce((text, pattern) => text.replaceAll(pattern, "FILE"), line);
    const bare = known.replaceAll(quoted, "_");
    const expanded = known.replaceAll(quoted, (text) => (text.startsWith('"') ? text : "_"));
    return traps.filter(({ pattern, inQuotes }) => pattern.test(inQuotes ? expanded : bare)).map(({ name }) => name);
}
