import { parseAnswer } from "../../components/hostReport/hostAnswer";
import { commandLine } from "../../config/commandLine";
import { label } from "./objects";
import type { RunScript } from "./scripts";

type Action = "look" | "create" | "list" | "deny" | "remove";

/** Reaches the API through SSH and a master's own kubectl (hosts/verify/objects.sh), so that this machine needs neither. */
export class Masters {
    /**
     * @param names those that have failed move to the end
     * @param seconds that an action may take
     */
    constructor(
        private names: string[],
        private readonly id: string,
        private readonly run: RunScript,
        private readonly seconds: number,
    ) {}

    /** @throws Error if it fails on all masters */
    async do(action: Action, more: Record<string, string> = {}): Promise<string> {
        const failures = new Map<string, string[]>();
        let notJoined = 0;
        for (const host of this.names) {
            const settings = { ACTION: action, LABEL: label, RUN: this.id, ...more };
            const [outcome] = await this.run("objects", [{ host, settings }], this.seconds);
            if ("stdout" in outcome) {
                if (parseAnswer(outcome.stdout).facts.membership !== "none") {
                    return outcome.stdout;
                }
                notJoined++;
            }
            const reason = "failed" in outcome ? outcome.failed : "is not part of the cluster yet";
            failures.set(reason, [...(failures.get(reason) ?? []), host]);
            this.names = [...this.names.filter((name) => name !== host), host];
        }
        if (notJoined === this.names.length) {
            throw new Error(
                `No master is part of the cluster yet (${this.names.join(", ")}), so there is nothing to verify. Run 'pulumi up' first.`,
            );
        }
        const verb = action === "deny" ? "isolate" : action;
        const what = action === "look" ? "list the Nodes" : `${verb} the test pods in kube-system`;
        throw new Error(
            [
                `No master could ${what}:`,
                ...[...failures].map(([reason, hosts]) => `  ${hosts.join(", ")}: ${reason}`),
                action === "remove"
                    ? `The next run removes them, and so does 'kubectl --namespace kube-system delete service --selector ${label}'.`
                    : `If a policy refuses them, exempt objects with the label ${label}. Else see '${commandLine("status")}'.`,
            ].join("\n"),
        );
    }
}
