import { nameInUrn } from "../../components/pulumi/nameInUrn";

interface PendingOperation {
    /** "creating", "updating", "deleting" … */
    type: string;
    resource: { urn: string };
}

/** The part of a state from `pulumi stack export` that is used here. */
interface ExportedStack {
    deployment: { pending_operations?: PendingOperation[] };
}

/**
 * Removes the record of interrupted creates from a stack's state.
 * A killed engine leaves a record of what it was creating. Later engines warn of it at each `up`, until the user says
 * how the operation ended; `refresh` asks for that. Here the answer is known: steps check their own progress, and all
 * other resources can be created again. The engine itself repeats interrupted updates and deletes.
 * @param exported JSON of `pulumi stack export`
 * @returns names of the interrupted creates, and the state without them for `pulumi stack import`
 */
export function withoutPendingCreates(exported: string): { names: string[]; state: string } {
    const stack = JSON.parse(exported) as ExportedStack;
    const pending = stack.deployment?.pending_operations ?? [];
    const creates = pending.filter(({ type }) => type === "creating");
    if (creates.length === 0) {
        return { names: [], state: exported };
    }
    stack.deployment.pending_operations = pending.filter((operation) => !creates.includes(operation));
    const names = creates.map(({ resource }) => nameInUrn(resource.urn));
    return { names, state: JSON.stringify(stack) };
}
