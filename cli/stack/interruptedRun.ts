import { type ProjectFields, readProject } from "../../config/files/readProject";
import { clearDeadLocks } from "./deadLocks";
import { endOrphans } from "./orphans";
import { withoutPendingCreates } from "./pendingCreates";
import { pulumiSync } from "./pulumiSync";

/** Commands that change the state. The leftovers of a killed engine would disturb them. */
const changing = ["up", "update", "destroy", "refresh"];

/**
 * Removes what a killed engine has left: its plugins, its lock, and its record of what it was creating. Leaves
 * everything that a running engine uses.
 * @param args arguments of the CLI
 * @param folder folder of the Pulumi program
 * @param say prints what was done
 */
export function clearInterruptedRun(
    args: string[],
    environment: NodeJS.ProcessEnv,
    folder: string,
    say: (words: string) => void,
): void {
    if (!args.some((arg) => changing.includes(arg))) {
        return;
    }
    const stackOption = namedStack(args);
    const pulumi = (words: string[], input?: string) =>
        pulumiSync(["stack", ...words, ...stackOption, "--non-interactive"], environment, { folder, input });
    const stack = pulumi(["--show-name"]);
    if (stack.status !== 0) {
        return; // the command itself reports the reason
    }
    const { name: project } = readProject(folder) as ProjectFields;
    for (const words of [
        ...endOrphans(folder),
        ...clearDeadLocks(environment.PULUMI_BACKEND_URL, project, stack.stdout.trim()),
    ]) {
        say(words);
    }
    const exported = pulumi(["export"]);
    const { names, state } = withoutPendingCreates(exported.status === 0 ? exported.stdout : '{"deployment":{}}');
    // The backend refuses an import while an engine runs. Pending operations are then in progress.
    if (names.length > 0 && pulumi(["import"], state).status === 0) {
        say(`The last run was interrupted while it created ${names.join(", ")}. This run continues there.`);
    }
}

/** Returns the option --stack NAME as it is in the arguments. */
function namedStack(args: string[]): string[] {
    const at = args.findIndex((arg) => /^(-s|--stack)(=|$)/.test(arg));
    return at < 0 ? [] : args.slice(at, args[at].includes("=") ? at + 1 : at + 2);
}
