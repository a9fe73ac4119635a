import type { LineFilter } from "./loggedRun";

/** A resource's line: " ~  TYPE NAME updated (4s) [diff: ~stdin]; MESSAGE". All after the name can be missing. */
const event =
    /^ .. (?<type>\S+:\S+:\S+) (?<name>\S+) (?<status>\*\*.+?\*\*|[a-z ]+ \([\d.]+s\)|running|) ?(?:\[diff: .*?\](?:; )?)?(?<message>.*)$/;

/**
 * Returns a filter for the output of `pulumi up` without a terminal. It keeps the phases, warnings and errors, and the
 * final report without the stack's outputs. It also keeps each line that it does not know, which may be an error.
 */
export function phaseFilter(): LineFilter {
    let inDiagnostics = false;
    let inOutputs = false;
    let last: string | undefined;
    return (line) => {
        inDiagnostics ||= line === "Diagnostics:";
        inOutputs = /^\S/.test(line) ? line === "Outputs:" : inOutputs;
        if (inOutputs || /^@ updating\.*$/.test(line)) {
            return undefined;
        }
        // A line that begins with a time of day looks like an event.
        const parts = inDiagnostics ? undefined : event.exec(line)?.groups;
        if (!parts) {
            return line;
        }
        const phase = phaseOf(parts);
        // Pulumi repeats a resource's message when its status changes.
        if (phase === undefined || phase === last) {
            return undefined;
        }
        last = phase;
        return phase;
    };
}

/** The phases are the cluster's messages, such as its counts of hosts, and the last message of each finished step. */
function phaseOf({ type, name, status, message }: Record<string, string>): string | undefined {
    if (/^(error|warning): /.test(message)) {
        return `${name}: ${message}`;
    }
    const isPhase = type === "kubeadm:index:KubeadmCluster" || /^(created|updated|deleted) /.test(status);
    return isPhase && message !== "" ? message : undefined;
}
